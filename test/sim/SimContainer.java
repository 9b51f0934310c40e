package sim;

import java.util.List;
import java.util.Optional;
import swarm.core.engine.Container;
import swarm.core.engine.EngineCall;
import swarm.core.model.PortAddresses;
import swarm.core.model.PortConfig;

/// A container of [SimEngine]. Its fields are replaced when its state changes.
public final class SimContainer {
    private static final long FIRST_PORT = 32_768;
    /// The interval of health checks.
    private static final long PROBE_MS = 2_000;

    final String id;
    public final EngineCall.ContainerRequest request;
    String name;
    /// Whether the networks were applied after the container was created.
    boolean connected;
    /// Whether one of its networks was removed, so that it cannot start.
    boolean networkPruned;
    Container.State state = Container.State.CREATED;
    long restarts;
    long exitCode;
    long exitAt = Long.MAX_VALUE;
    long exitWith;
    int startBoot;
    /// Whether its program has ended by itself.
    public boolean finished;
    /// Whether it has got the stop signal, and its grace period is not over.
    public boolean stopping;
    /// Whether its health check fails.
    public boolean sick;
    public Optional<Container.Health> health = Optional.empty();
    long healthAt = Long.MAX_VALUE;

    SimContainer(String id, EngineCall.ContainerRequest request) {
        this.id = id;
        this.request = request;
        this.name = request.name();
    }

    boolean alive() {
        return state == Container.State.RUNNING || state == Container.State.PAUSED;
    }

    /// Takes the result of the probe that is due. Returns whether the engine has an event for it:
    /// after a pause its word is "unhealthy" already.
    boolean probe() {
        boolean news = !sick || health.orElseThrow() == Container.Health.STARTING;
        healthAt = Long.MAX_VALUE;
        health = Optional.of(sick ? Container.Health.UNHEALTHY : Container.Health.HEALTHY);
        return news;
    }

    /// Pauses the program and its probes, or lets them continue.
    void pause(boolean on, long now) {
        state = on ? Container.State.PAUSED : Container.State.RUNNING;
        exitAt = Math.max(exitAt, now);
        if (health.filter(its -> its != Container.Health.UNHEALTHY).isPresent()) {
            health = on ? Optional.of(Container.Health.UNKNOWN) : health;
            healthAt = Math.max(now + PROBE_MS, healthAt == Long.MAX_VALUE ? 0 : healthAt);
        }
    }

    /// Sets the times at which a program that starts now exits, or gets its health.
    void planProgram(long now) {
        List<String> words = request.spec().args();
        switch (words.getFirst()) {
            case "exit", "greedy" -> {
                exitWith = Long.parseLong(words.get(1));
                exitAt = now + Long.parseLong(words.get(2));
            }
            case "sick", "well" -> {
                sick = words.getFirst().equals("sick");
                health = Optional.of(Container.Health.STARTING);
                healthAt = now + Long.parseLong(words.get(1));
            }
            default -> { }
        }
    }

    /// Returns the exit code after the stop signal.
    long onSignal(long otherwise) {
        return request.spec().args().getLast().equals("polite") ? 0 : otherwise;
    }

    Container inspected() {
        return shown(health);
    }

    /// A list has only the engine's word for the health.
    Container listed() {
        return shown(health.map(
                its -> its == Container.Health.UNKNOWN ? Container.Health.UNHEALTHY : its));
    }

    private Container shown(Optional<Container.Health> health) {
        return new Container(id, name, request.labels(),
                state,
                alive() ? 100 + restarts : 0, exitCode,
                finished && request.spec().args().contains("greedy"), "",
                health, request.hostPorts().stream()
                        .map(this::bound).toList(),
                Optional.of(new PortAddresses(request.address(), id))
                        .filter(_ -> !request.hostPorts().stream()
                                .allMatch(PortConfig::onHost)),
                SimVolumes.writable(request), "");
    }

    /// Chooses the number of a port that was requested without one.
    private PortConfig bound(PortConfig port) {
        return port.publishedPort() != 0 ? port : new PortConfig("", port.protocolOrTcp(),
                port.targetPort(), FIRST_PORT + Long.parseLong(id.substring(3))
                        + 1_000 * restarts,
                port.publishMode());
    }

    /// Returns whether its program ignores the stop signal.
    boolean stubborn() {
        return request.spec().args().contains("stubborn");
    }
}
