package sim;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import swarm.core.agent.AgentInput;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.engine.EngineEvent;
import swarm.core.model.HostSettings;
import swarm.core.model.Node;
import swarm.core.model.Placement;
import swarm.core.model.PortAddresses;
import swarm.core.model.PortConfig;
import swarm.core.model.Resources;

/// A container engine in virtual time: calls take effect and are answered later, and
/// containers start, fail, hang and disappear. The first word of a container's arguments
/// decides what it does: `run` (forever), `exit N MS`, `stubborn` (ignores the stop signal),
/// `sick MS` (becomes unhealthy), `well MS` (becomes healthy), `broken` (cannot be started).
/// With `polite` as its last word it exits with 0 when it is asked to stop. The image `missing`
/// cannot be pulled.
///
/// The engine survives the agent, and counts what oracles need. Owned by one thread.
public final class SimEngine {
    private static final int KILLED = 137;
    private static final int TERMINATED = 143;
    private static final long FIRST_PORT = 32_768;
    private static final long TIMEOUT_MS = 5_000;

    private final RandomGenerator random;
    private final SortedMap<String, SimContainer> containers = new TreeMap<>();
    /// Indexes of the containers: by name, those that may exit or change their health by
    /// themselves, and those whose networks are not applied yet.
    private final SortedMap<String, SimContainer> named = new TreeMap<>();
    private final SortedMap<String, SimContainer> timed = new TreeMap<>();
    private final List<SimContainer> unconnected = new ArrayList<>();
    /// The containers of users on the swarm's networks, by the id of their attachment.
    private final SortedMap<String, SimContainer> attached = new TreeMap<>();
    private final Agenda scheduled = new Agenda();
    private final SortedMap<String, Integer> starts = new TreeMap<>();
    private final List<EngineCall> calls = new ArrayList<>();
    private long lastContainer;

    /// The time until which the engine is unreachable. Calls then fail at
    /// once, or hang if `hanging`.
    private long downUntil;
    private boolean hanging;
    private boolean wasDown;

    /// How often the engine has stopped with its containers, and how often it has lost power.
    private int boots;
    int powerLosses;

    /// The current life of the agent. Answers to calls of an earlier life are dropped.
    private int life;

    /// The short calls for containers that are in progress, and their highest number since
    /// [#resetInProgressMax].
    private final List<Long> inProgress = new ArrayList<>();
    private int inProgressMax;

    /// Whether all events are lost without notice.
    private boolean eventsMuted;

    /// One call in `lossy` loses its answer, or fails without an effect; 0 for none.
    private int lossy;

    /// A container. Its fields are replaced when its state changes.
    private static final class SimContainer {
        private final String id;
        private final EngineCall.ContainerRequest request;
        private String name;
        /// Whether the networks were applied after the container was created.
        private boolean connected;
        private Container.State state = Container.State.CREATED;
        private long restarts;
        private long exitCode;
        private long startedAt;
        private long exitAt = Long.MAX_VALUE;
        private long exitWith;
        private int startBoot;
        /// Whether its program has ended by itself.
        private boolean finished;
        private Optional<Container.Health> health = Optional.empty();
        private long healthAt = Long.MAX_VALUE;

        SimContainer(String id, EngineCall.ContainerRequest request) {
            this.id = id;
            this.request = request;
            this.name = request.name();
        }

        boolean alive() {
            return state == Container.State.RUNNING || state == Container.State.PAUSED;
        }
    }

    private final List<AgentInput> inputs = new ArrayList<>();

    /// The services whose containers cannot be created here, as if a bind source were missing.
    final TreeSet<String> refused = new TreeSet<>();

    public SimEngine(RandomGenerator random) {
        this.random = random;
    }

    /// Begins a call. [#run] returns its answer later.
    public void call(long callId, EngineCall call, long now) {
        calls.add(call);
        int callerLife = life;
        if (call instanceof EngineCall.FindEnded) {
            scheduled.add(now + 1, () -> answer(callerLife, callId, effect(call, now + 1)));
            return;
        }
        if (call instanceof EngineCall.Inspect || call instanceof EngineCall.Create
                || call instanceof EngineCall.Start || call instanceof EngineCall.Remove) {
            inProgress.add(callId);
            inProgressMax = Math.max(inProgressMax, inProgress.size());
        }
        long delay = 1 + random.nextLong(20);
        int fate = lossy == 0 ? 2 : random.nextInt(lossy);
        if (now < downUntil) {
            scheduled.add(hanging ? Math.min(now + 2 * TIMEOUT_MS, downUntil) : now + 5,
                    () -> unavailable(callerLife, callId));
        } else if (fate == 0) {
            scheduled.add(now + delay, () -> unavailable(callerLife, callId));
        } else {
            scheduled.add(now + delay,
                    () -> execute(callerLife, callId, call, now + delay, fate == 1));
        }
    }

    /// Does everything that is due, and returns the inputs for the agent.
    public List<AgentInput> run(long now) {
        while (next() <= now) {
            long at = next();
            if (wasDown && at >= downUntil) {
                wasDown = false;
                inputs.add(new AgentInput.FromEngine(new EngineEvent.Resync()));
            }
            scheduled.runOne(at);
            for (SimContainer container : timed.values()) {
                advance(container, at);
            }
        }
        List<AgentInput> out = List.copyOf(inputs);
        inputs.clear();
        return out;
    }

    /// Returns the time of the next event.
    public long next() {
        long next = Math.min(wasDown ? downUntil : Long.MAX_VALUE, scheduled.next());
        for (SimContainer container : timed.values()) {
            next = Math.min(next, container.alive() ? Math.min(container.exitAt, container.healthAt)
                    : Long.MAX_VALUE);
        }
        return next;
    }

    /// Drops all pending answers, because the agent's process has died. Effects
    /// in progress still happen.
    public void agentDied() {
        life++;
        inProgress.clear();
        inputs.clear();
    }

    public void lossy(int oneIn) {
        lossy = oneIn;
    }

    /// Stops or resumes the sending of events.
    public void muteEvents(boolean on) {
        eventsMuted = on;
    }

    /// Makes the engine unreachable for a while. Afterwards its containers
    /// are as before, or all dead.
    public void down(long now, long forMs, boolean hangs, boolean kills) {
        downUntil = now + forMs;
        hanging = hangs;
        wasDown = true;
        if (!hangs) {
            inputs.add(new AgentInput.FromEngine(new EngineEvent.Disconnected("refused")));
        }
        if (kills) {
            boots++;
            containers.values().stream().filter(SimContainer::alive)
                    .forEach(container -> exit(container, onSignal(container, KILLED)));
        }
    }

    /// Ends the engine with its machine. Pending calls have no effect.
    public void powerOff(long now) {
        scheduled.clear();
        powerLosses++;
        containers.values().stream().filter(SimContainer::alive)
                .forEach(container -> exit(container, KILLED));
        down(now, 1, false, true);
    }

    private static long onSignal(SimContainer container, long otherwise) {
        return container.request.spec().args().getLast().equals("polite") ? 0 : otherwise;
    }

    /// Whether the container's program was ended from outside.
    boolean wasStopped(String id) {
        return byNameOrId(id).filter(container -> !container.finished).isPresent();
    }

    /// Whether the container was started in the present boot.
    boolean isOfThisBoot(String id) {
        return byNameOrId(id).filter(container -> container.startBoot == boots).isPresent();
    }

    public boolean isDown(long now) {
        return now < downUntil;
    }

    public void kill(String name) {
        byName(name).filter(SimContainer::alive).ifPresent(container -> {
            exit(container, KILLED);
            sendEvent(container);
        });
    }

    public void removeByHand(String name) {
        byName(name).ifPresent(container -> {
            remove(container);
            sendEvent(container);
        });
    }

    /// Returns the effect of applying the networks to the bridges of the present containers.
    public Runnable connectBridges() {
        unconnected.removeIf(container -> container.connected);
        List<SimContainer> present = List.copyOf(unconnected);
        return () -> present.forEach(container -> container.connected = true);
    }

    public void rename(String name, String to) {
        byName(name).ifPresent(container -> {
            named.put(to, named.remove(name));
            container.name = to;
            sendEvent(container);
        });
    }

    public void pause(String name, boolean on) {
        byName(name).filter(SimContainer::alive).ifPresent(container -> {
            container.state = on ? Container.State.PAUSED : Container.State.RUNNING;
            sendEvent(container);
        });
    }

    public void startByHand(String name) {
        byName(name).filter(container -> !container.alive()).ifPresent(container -> {
            container.state = Container.State.RUNNING;
            sendEvent(container);
        });
    }

    /// Restarts a container so fast that no inspection sees it stopped. It gets other ports
    /// where it has asked for any.
    public void restartByHand(String name) {
        byName(name).ifPresent(container -> {
            container.restarts++;
            sendEvent(container);
        });
    }

    /// Creates a container and returns its id. Tests add those of other owners, and leftovers.
    public String addContainer(EngineCall.ContainerRequest request, boolean running) {
        SimContainer container = new SimContainer("box" + ++lastContainer, request);
        container.state = running ? Container.State.RUNNING : Container.State.CREATED;
        containers.put(container.id, container);
        named.putIfAbsent(container.name, container);
        unconnected.add(container);
        return container.id;
    }

    private void remove(SimContainer container) {
        containers.remove(container.id);
        named.remove(container.name, container);
        timed.remove(container.id);
        unconnected.remove(container);
    }

    /// Creates a user's container. As in Docker its id is not its name, so the agent reports it.
    void attach(String id) {
        TreeMap<String, String> labels = new TreeMap<>();
        labels.put(Container.ATTACHMENT, id);
        attached.put(id, new SimContainer("c-" + id, new EngineCall.ContainerRequest(id,
                TestObjects.container("busybox"), labels, Optional.empty(), Optional.empty(),
                List.of(), "", "", List.of(), List.of(), HostSettings.NONE)));
    }

    void removeAttached(String id) {
        attached.remove(id);
        send(new EngineEvent.AttachedRemoved(id));
    }

    public List<Container> containers() {
        return containers.values().stream().map(SimEngine::inspected).toList();
    }

    /// Returns the names of the running containers that begin with a text.
    public List<String> running(String prefix) {
        List<String> names = new ArrayList<>();
        for (SimContainer container : containers.values()) {
            if (container.alive() && container.name.startsWith(prefix)) {
                names.add(container.name);
            }
        }
        return names;
    }

    public Optional<Container> find(String name) {
        return byName(name).map(SimEngine::inspected);
    }

    /// Returns how often containers with this name were started.
    public int starts(String name) {
        return starts.getOrDefault(name, 0);
    }

    public void resetInProgressMax() {
        inProgressMax = inProgress.size();
    }

    /// Returns the highest number of short calls for containers in progress at once.
    public int inProgressMax() {
        return inProgressMax;
    }

    public List<EngineCall> calls() {
        return calls;
    }

    private void answer(int callerLife, long callId, EngineAnswer answer) {
        inProgress.remove(callId);
        if (callerLife == life) {
            inputs.add(new AgentInput.CallFinished(callId, answer));
        }
    }

    private void unavailable(int callerLife, long callId) {
        answer(callerLife, callId,
                new EngineAnswer.Failed(EngineAnswer.Cause.UNAVAILABLE, "no answer"));
    }

    private void execute(int callerLife, long callId, EngineCall call, long now,
            boolean lost) {
        if (call instanceof EngineCall.Stop stop && byNameOrId(stop.container()).isPresent()) {
            stop(callerLife, callId, stop, now);
            return;
        }
        EngineAnswer answer = effect(call, now);
        if (lost) {
            scheduled.add(now + TIMEOUT_MS, () -> unavailable(callerLife, callId));
        } else {
            answer(callerLife, callId, answer);
        }
    }

    private EngineAnswer effect(EngineCall call, long now) {
        return switch (call) {
            case EngineCall.Describe _ -> new EngineAnswer.Described(
                    new Placement.Platform("x86_64", "linux"),
                    new Resources(4_000_000_000L, 1L << 33),
                    new Node.Engine("sim", new TreeMap<>(), List.of()), "boot" + boots);
            case EngineCall.ListContainers list when list.label().equals(Container.ATTACHMENT) ->
                new EngineAnswer.Listed(attached.values().stream().map(SimEngine::inspected)
                        .toList());
            case EngineCall.ListContainers list ->
                new EngineAnswer.Listed(containers.values().stream()
                        .filter(container -> list.value()
                        .equals(container.request.labels().get(list.label())))
                        .map(SimEngine::inspected).toList());
            case EngineCall.FindEnded find -> new EngineAnswer.Ended(find.containerIds().stream()
                    .filter(id -> byNameOrId(id).filter(SimContainer::alive).isEmpty()).toList());
            case EngineCall.Inspect inspect -> withContainer(inspect.container(),
                    container -> new EngineAnswer.Inspected(inspected(container)));
            case EngineCall.EnsureImage image -> image.image().equals("missing")
                    ? new EngineAnswer.Failed(EngineAnswer.Cause.NOT_FOUND,
                            "No such image: missing") : new EngineAnswer.Done();
            case EngineCall.Create create -> create(create.request());
            case EngineCall.Start start ->
                withContainer(start.container(), container -> start(container, now));
            case EngineCall.Stop stop -> noSuchContainer(stop.container());
            case EngineCall.Remove remove -> withContainer(remove.container(), container -> {
                remove(container);
                return new EngineAnswer.Done();
            });
        };
    }

    private EngineAnswer withContainer(String name, Function<SimContainer, EngineAnswer> effect) {
        return byNameOrId(name).map(effect).orElseGet(() -> noSuchContainer(name));
    }

    private EngineAnswer create(EngineCall.ContainerRequest request) {
        if (byNameOrId(request.name()).isPresent()) {
            return new EngineAnswer.Failed(EngineAnswer.Cause.CONFLICT, "name in use");
        }
        if (refused.contains(request.name().split("\\.")[0])) {
            return new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED, "no bind source");
        }
        return new EngineAnswer.Created(addContainer(request, false));
    }

    private EngineAnswer start(SimContainer container, long now) {
        if (container.alive()) {
            return new EngineAnswer.Done();
        }
        Violation.unless(container.connected || container.request.networks().isEmpty(),
                container.name + " starts before its network works");
        Violation.unless(container.request.files().size()
                >= container.request.spec().secrets().size(), container.name + " lacks a secret");
        List<String> words = container.request.spec().args();
        if (words.getFirst().equals("broken")) {
            container.exitCode = 127;
            return new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED, "no such file");
        }
        for (PortConfig port : container.request.hostPorts()) {
            if (!port.onHost() && port.publishedPort() > 0 && isBound(port)) {
                return new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED, "Bind for 10.0.0.1:"
                        + port.publishedPort() + " failed: port is already allocated");
            }
        }
        starts.merge(container.request.name(), 1, Integer::sum);
        container.state = Container.State.RUNNING;
        container.startedAt = now;
        container.startBoot = boots;
        switch (words.getFirst()) {
            case "exit" -> {
                container.exitWith = Long.parseLong(words.get(1));
                container.exitAt = now + Long.parseLong(words.get(2));
            }
            case "sick", "well" -> {
                container.health = Optional.of(Container.Health.STARTING);
                container.healthAt = now + Long.parseLong(words.get(1));
            }
            default -> { }
        }
        if (Math.min(container.exitAt, container.healthAt) < Long.MAX_VALUE) {
            timed.put(container.id, container);
        }
        sendEvent(container);
        return new EngineAnswer.Done();
    }

    private boolean isBound(PortConfig wanted) {
        return containers.values().stream().filter(SimContainer::alive)
                .flatMap(container -> container.request.hostPorts().stream())
                .anyMatch(port -> port.publishedKey().equals(wanted.publishedKey()));
    }

    private void stop(int callerLife, long callId, EngineCall.Stop stop, long now) {
        SimContainer container = byNameOrId(stop.container()).orElseThrow();
        boolean stubborn = container.request.spec().args().getFirst().equals("stubborn");
        long durationMs = !container.alive() ? 0 : stubborn ? stop.graceNs() / 1_000_000
                : 1 + random.nextLong(50);
        scheduled.add(now + durationMs, () -> {
            if (container.alive()) {
                exit(container, stubborn ? KILLED : onSignal(container, TERMINATED));
                sendEvent(container);
            }
            answer(callerLife, callId, new EngineAnswer.Done());
        });
    }

    private void advance(SimContainer container, long now) {
        if (container.alive() && container.exitAt <= now) {
            exit(container, container.exitWith);
            container.finished = true;
            sendEvent(container);
        } else if (container.alive() && container.healthAt <= now) {
            container.healthAt = Long.MAX_VALUE;
            container.health = Optional.of(container.request.spec().args().getFirst().equals("sick")
                    ? Container.Health.UNHEALTHY : Container.Health.HEALTHY);
            sendEvent(container);
        }
    }

    private static void exit(SimContainer container, long code) {
        container.state = Container.State.EXITED;
        container.exitCode = code;
        container.exitAt = Long.MAX_VALUE;
    }

    private void sendEvent(SimContainer container) {
        send(new EngineEvent.ContainerChanged(container.id, container.name));
    }

    private void send(EngineEvent event) {
        if (!eventsMuted && !wasDown && (lossy == 0 || random.nextInt(lossy) != 0)) {
            inputs.add(new AgentInput.FromEngine(event));
        }
    }

    private static EngineAnswer noSuchContainer(String name) {
        return new EngineAnswer.Failed(EngineAnswer.Cause.NOT_FOUND,
                "No such container: " + name);
    }

    private Optional<SimContainer> byName(String name) {
        return Optional.ofNullable(named.get(name));
    }

    private Optional<SimContainer> byNameOrId(String nameOrId) {
        return Optional.ofNullable(containers.get(nameOrId)).or(() -> byName(nameOrId));
    }

    private static Container inspected(SimContainer container) {
        return new Container(container.id, container.name, container.request.labels(),
                container.state,
                container.alive() ? 100 + container.restarts : 0, container.exitCode, false, "",
                Optional.of(Instant.EPOCH).filter(_ -> container.startedAt > 0), Optional.empty(),
                container.health, container.request.hostPorts().stream()
                        .map(port -> bound(port, container)).toList(),
                Optional.of(new PortAddresses(container.request.address(), container.id))
                        .filter(_ -> !container.request.hostPorts().stream()
                                .allMatch(PortConfig::onHost)));
    }

    /// Chooses the number of a port that was requested without one.
    private static PortConfig bound(PortConfig port, SimContainer container) {
        return port.publishedPort() != 0 ? port : new PortConfig("", port.protocolOrTcp(),
                port.targetPort(), FIRST_PORT + Long.parseLong(container.id.substring(3))
                        + 1_000 * container.restarts,
                port.publishMode());
    }
}
