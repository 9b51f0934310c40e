package swarm.node.agent;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import swarm.core.model.Problem;
import swarm.io.engine.docker.DockerApi;
import swarm.io.engine.docker.EngineBridge;
import swarm.net.kernel.EngineRules;
import swarm.runtime.Time;

/// Reports when the engine's firewall rules are gone. It looks after each check of the kernel,
/// whose listing usually shows them. It has a thread of its own, because the engine may hang while
/// the networks have to be configured.
final class EngineRulesMonitor implements AutoCloseable {
    /// The longest wait for a check of the kernel. A node without tunnels makes none.
    private static final long CHECK_MS = 12_000;
    /// The interval for an engine that writes no rules, or has not answered yet.
    private static final long UNUSED_MS = 20_000;
    /// A problem counts if it is still there after this time. An engine writes its rules again
    /// when firewalld reloads.
    private static final long CONFIRM_MS = 1_000;

    private final DockerApi engine;
    private final Consumer<Problem> problems;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("engine-rules").unstarted(this::run);
    /// The engine's last answer, which is used for as long as nothing seems wrong.
    private Optional<EngineBridge> bridge = Optional.empty();
    /// Whether the kernel was checked since the last wait, and whether the last check has listed
    /// the engine's rules. Guarded by this.
    private boolean checked;
    private boolean listed;

    EngineRulesMonitor(DockerApi engine, Consumer<Problem> problems) {
        this.engine = engine;
        this.problems = problems;
    }

    /// Begins the checks, unless they have begun.
    void start() {
        if (thread.getState() == Thread.State.NEW) {
            thread.start();
        }
    }

    /// Takes the output of `iptables-save` from a check of the kernel.
    synchronized void onKernelCheck(String saved) {
        checked = true;
        listed = EngineRules.areIn(saved);
        notifyAll();
    }

    /// Waits for a check of the kernel. Returns whether there was one that has listed the rules.
    private synchronized boolean awaitListed() {
        boolean found = Time.await(this, Time.now() + CHECK_MS, () -> checked) && listed;
        checked = false;
        return found;
    }

    private void run() {
        Optional<Problem.Kind> reported = Optional.empty();
        Optional<Problem.Kind> last = Optional.empty();
        Optional<Problem.Kind> found = check(false);
        while (!thread.isInterrupted()) {
            if (!found.equals(reported) && (found.isEmpty() || found.equals(last))) {
                found.ifPresent(kind -> problems.accept(kind.of(cause(kind))));
                reported.ifPresent(kind -> problems.accept(kind.of("")));
                reported = found;
            }
            last = found;
            if (bridge.isPresent() && found.equals(reported)) {
                found = check(awaitListed());
            } else {
                Time.pause(bridge.isEmpty() ? UNUSED_MS : CONFIRM_MS);
                found = check(false);
            }
        }
    }

    private static String cause(Problem.Kind kind) {
        return kind == Problem.Kind.FIREWALLD
                ? "firewalld has started after the engine, and rejects the traffic of containers"
                : "another program has removed the engine's firewall rules, so containers may not "
                        + "start or reach other machines";
    }

    private Optional<Problem.Kind> check(boolean rulesListed) {
        try {
            if (bridge.isPresent() && diagnose(bridge.get(), rulesListed).isEmpty()) {
                return Optional.empty();
            }
            bridge = EngineBridge.of(engine);
            return bridge.isPresent() ? diagnose(bridge.get(), rulesListed) : Optional.empty();
        } catch (IOException unknown) {
            // An engine or a program that fails is reported by those who need it.
            return Optional.empty();
        }
    }

    private static Optional<Problem.Kind> diagnose(EngineBridge bridge, boolean rulesListed)
            throws IOException {
        boolean present = rulesListed && !bridge.nftables();
        if (!present && EngineRules.gone(bridge.device(), bridge.nftables())) {
            return Optional.of(Problem.Kind.ENGINE_RULES);
        }
        if (EngineRules.unknownToFirewalld(bridge.device())) {
            return Optional.of(Problem.Kind.FIREWALLD);
        }
        return Optional.empty();
    }

    @Override public void close() {
        thread.interrupt();
    }
}
