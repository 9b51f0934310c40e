package swarm.node;

import java.io.IOException;
import java.util.Optional;
import java.util.function.BiConsumer;
import swarm.core.model.Problem;
import swarm.io.engine.docker.DockerApi;
import swarm.io.engine.docker.EngineBridge;
import swarm.net.kernel.EngineRules;
import swarm.runtime.Time;

/// Reports when the engine's firewall rules are gone. It has a thread of its own, because the
/// engine may hang while the networks have to be configured.
final class EngineRulesMonitor implements AutoCloseable {
    private static final long CHECK_MS = 4_000;
    /// The interval for an engine that writes no rules, or has not answered yet.
    private static final long UNUSED_MS = 20_000;
    /// A problem counts if it is still there after this time. An engine writes its rules again
    /// when firewalld reloads.
    private static final long CONFIRM_MS = 1_000;

    private final DockerApi engine;
    private final BiConsumer<Problem.Kind, String> problems;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("engine-rules").unstarted(this::run);
    /// The engine's last answer, which is used for as long as nothing seems wrong.
    private Optional<EngineBridge> bridge = Optional.empty();

    EngineRulesMonitor(DockerApi engine, BiConsumer<Problem.Kind, String> problems) {
        this.engine = engine;
        this.problems = problems;
    }

    /// Begins the checks, unless they have begun.
    void start() {
        if (thread.getState() == Thread.State.NEW) {
            thread.start();
        }
    }

    private void run() {
        Optional<Problem.Kind> reported = Optional.empty();
        Optional<Problem.Kind> last = Optional.empty();
        for (Optional<Problem.Kind> found = check(); !thread.isInterrupted(); found = check()) {
            if (!found.equals(reported) && (found.isEmpty() || found.equals(last))) {
                found.ifPresent(kind -> problems.accept(kind, cause(kind)));
                reported.ifPresent(kind -> problems.accept(kind, ""));
                reported = found;
            }
            last = found;
            if (bridge.isEmpty()) {
                Time.pause(UNUSED_MS);
            } else {
                Time.pause(found.equals(reported) ? CHECK_MS : CONFIRM_MS);
            }
        }
    }

    private static String cause(Problem.Kind kind) {
        return kind == Problem.Kind.FIREWALLD
                ? "firewalld has started after the engine, and rejects the traffic of containers"
                : "another program has removed the engine's firewall rules, so containers may not "
                        + "start or reach other machines";
    }

    private Optional<Problem.Kind> check() {
        try {
            if (bridge.isPresent() && diagnose(bridge.get()).isEmpty()) {
                return Optional.empty();
            }
            bridge = EngineBridge.of(engine);
            return bridge.isPresent() ? diagnose(bridge.get()) : Optional.empty();
        } catch (IOException unknown) {
            // An engine or a program that fails is reported by those who need it.
            return Optional.empty();
        }
    }

    private static Optional<Problem.Kind> diagnose(EngineBridge bridge) throws IOException {
        if (EngineRules.gone(bridge.device(), bridge.nftables())) {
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
