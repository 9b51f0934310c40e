package swarm.node;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import swarm.core.model.Problem;
import swarm.core.roles.StartPlan;
import swarm.io.disk.StateDir;
import swarm.node.membership.LocalNode;
import swarm.node.membership.Origin;
import swarm.runtime.Time;

/// Reports a state directory from another machine, until the operator confirms that this machine
/// replaces that one. The confirmation is the removal of `origin.json`, which needs no restart.
///
/// [StartPlan#problem] chooses the problem. The only manager does not report it.
final class CopyMonitor implements AutoCloseable {
    private static final long PERIOD_MS = 500;

    private final LocalNode self;
    private final ExecutorService thread = Time.threads("copy-");

    CopyMonitor(LocalNode self) {
        this.self = self;
    }

    /// Returns the problem of the state directory; empty unless it is a copy.
    Optional<Problem> find() throws IOException {
        Optional<Problem.Kind> kind =
                StartPlan.problem(Origin.compare(self.host, self.state()), isOnlyManager());
        if (kind.isEmpty()) {
            return Optional.empty();
        }
        Problem problem = kind.get().of(kind.get() == Problem.Kind.COPY
                ? "the state directory is a copy of that of " + Origin.claimedBy(self.host) + " at "
                        + self.state().addr()
                : "the state directory is from another machine");
        String file = self.host.dir().path(StateDir.ORIGIN).toAbsolutePath().toString();
        String word = file.contains(" ") ? "'" + file + "'" : file;
        return Optional.of(problem.withRemedy("If this host replaces the original, run `rm " + word
                + "` on it. If it is a clone beside the original, run ``swarm leave --force`` on "
                + "it, and join again."));
    }

    /// Reports the problem, which must precede the agent's first registration, and awaits its end.
    void start(Problem problem) {
        boolean beganAlone = isOnlyManager();
        if (!beganAlone) {
            self.problems.accept(problem);
        }
        thread.execute(() -> {
            while (!isConfirmed(beganAlone)) {
                Time.pause(PERIOD_MS);
                if (thread.isShutdown()) {
                    return;
                }
            }
            Origin.claim(self.host);
            self.problems.accept(problem.withCause(""));
        });
    }

    /// The only manager is confirmed by a second one: the swarm has then gone on from this copy.
    private boolean isConfirmed(boolean beganAlone) {
        return !Origin.isSaved(self.host) || beganAlone && !isOnlyManager();
    }

    private boolean isOnlyManager() {
        return self.state().manager() && self.addresses.recorded().size() <= 1;
    }

    @Override public void close() {
        thread.close();
    }
}
