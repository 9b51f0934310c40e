package sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import sim.oracles.Violation;
import swarm.core.agent.AgentInput;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.engine.EngineEvent;
import swarm.core.model.HostSettings;
import swarm.core.model.Node;
import swarm.core.model.Placement;
import swarm.core.model.PortConfig;
import swarm.core.model.Resources;

/// A container engine in virtual time: calls take effect and are answered later, and
/// containers start, fail, hang and disappear. The first word of a container's arguments
/// decides what it does: `run` (forever), `exit N MS`, `stubborn` (ignores the stop signal),
/// `sick MS` (becomes unhealthy), `well MS` (becomes healthy), `broken` (cannot be started).
/// With `polite` as its last word it exits with 0 when it is asked to stop. The image `missing`
/// cannot be pulled, and `…/private` needs a login. `greedy N MS` exits for lack of memory.
/// `stubborn` may follow the others.
///
/// The engine survives the agent, and counts what oracles need. Owned by one thread.
public final class SimEngine {
    private static final int KILLED = 137;
    private static final int TERMINATED = 143;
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
    private final SimVolumes volumes = new SimVolumes(() -> send(new EngineEvent.VolumesChanged()));
    private final TreeSet<String> images = new TreeSet<>();
    /// By id and by name, the containers whose exit is in the events since the engine started.
    private final SortedMap<String, SimContainer> exits = new TreeMap<>();
    private long lastContainer;

    /// The time of the last [#run].
    private long clock;

    /// The time until which the engine is unreachable. Calls then fail at
    /// once, or hang if `hanging`.
    public long downUntil;
    private boolean hanging;
    private boolean wasDown;

    /// Whether its containers have outlived its last stop.
    private boolean liveRestore;
    /// How often the engine has stopped with its containers, and how often it has lost power.
    private int boots;
    public int powerLosses;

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

    private final List<AgentInput> inputs = new ArrayList<>();

    /// The services whose containers cannot be created here, as if a bind source were missing.
    public final TreeSet<String> refused = new TreeSet<>();

    /// Takes the next step of a move's copy. In most worlds there is nothing to copy.
    public Function<EngineCall.FetchVolumes, EngineAnswer> fetcher = SimVolumes::fetchNothing;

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
        long delay = 1 + random.nextLong(call instanceof EngineCall.FetchVolumes ? 2_000 : 20);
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
        clock = now;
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
        liveRestore = !kills;
        wasDown = true;
        if (!hangs) {
            inputs.add(new AgentInput.FromEngine(new EngineEvent.Disconnected("refused")));
        }
        if (kills) {
            boots++;
            containers.values().stream().filter(SimContainer::alive)
                    .forEach(container -> exit(container, container.onSignal(KILLED)));
            exits.clear();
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

    /// Whether the container was started in the present boot.
    public boolean isOfThisBoot(String id) {
        return byNameOrId(id).filter(container -> container.startBoot == boots).isPresent();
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

    /// Pauses a container, or lets it continue. As in Docker, a pause ends the health checks and
    /// sets the health to unhealthy, where it stays until a probe passes.
    public void pause(String name, boolean on) {
        byName(name).filter(SimContainer::alive).ifPresent(container -> {
            container.pause(on, clock);
            if (on) {
                timed.remove(container.id);
            } else {
                timed.put(container.id, container);
            }
            sendEvent(container);
        });
    }

    public void failProbes(String name) {
        named.get(name).sick = true;
    }

    /// Does what `docker system prune --all` does: removes the containers that do not run, and the
    /// networks and images that no other container uses.
    public void prune() {
        containers.values().stream().filter(container -> !container.alive()).toList()
                .forEach(container -> removeByHand(container.name));
        images.retainAll(containers.values().stream()
                .map(container -> container.request.spec().image()).toList());
    }

    /// Does what `docker network prune` does. Only a running container keeps a network.
    public void pruneNetworks() {
        List<String> used = containers.values().stream().filter(SimContainer::alive)
                .flatMap(container -> container.request.networks().stream())
                .map(endpoint -> endpoint.network().id()).toList();
        containers.values().forEach(container -> container.networkPruned |= container.request
                .networks().stream().anyMatch(endpoint -> !used.contains(endpoint.network().id())));
    }

    public SimVolumes volumes() {
        return volumes;
    }

    public void startByHand(String name) {
        byName(name).filter(container -> !container.alive()).ifPresent(container -> {
            begin(container, clock);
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
        if (running) {
            begin(container, clock);
        }
        volumes.onCreate(request);
        containers.put(container.id, container);
        named.putIfAbsent(container.name, container);
        unconnected.add(container);
        return container.id;
    }

    private void remove(SimContainer container) {
        if (container.alive()) {
            exit(container, KILLED);
        }
        containers.remove(container.id);
        named.remove(container.name, container);
        timed.remove(container.id);
        unconnected.remove(container);
    }

    /// Creates a user's container. As in Docker its id is not its name, so the agent reports it.
    public void attach(String id) {
        TreeMap<String, String> labels = new TreeMap<>();
        labels.put(Container.ATTACHMENT, id);
        attached.put(id, new SimContainer("c-" + id, new EngineCall.ContainerRequest(id,
                TestObjects.container("busybox"), labels, Optional.empty(), Optional.empty(),
                List.of(), "", "", List.of(), List.of(), HostSettings.NONE)));
    }

    public void removeAttached(String id) {
        attached.remove(id);
        send(new EngineEvent.AttachedRemoved(id));
    }

    public List<Container> containers() {
        return containers.values().stream().map(SimContainer::inspected).toList();
    }

    /// Returns the names of the running containers that begin with a text.
    public List<String> running(String prefix) {
        return containers.values().stream().filter(SimContainer::alive)
                .map(container -> container.name).filter(name -> name.startsWith(prefix))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    public Optional<Container> find(String name) {
        return byName(name).map(SimContainer::inspected);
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
                new EngineAnswer.Listed(attached.values().stream().map(SimContainer::inspected)
                        .toList());
            case EngineCall.ListContainers list ->
                new EngineAnswer.Listed(containers.values().stream()
                        .filter(container -> list.matches(container.request.labels()))
                        .map(SimContainer::listed).toList());
            case EngineCall.ListVolumes list -> new EngineAnswer.Volumes(volumes.listed(list));
            case EngineCall.FindEnded find -> new EngineAnswer.Ended(find.containerIds().stream()
                    .filter(id -> byNameOrId(id).filter(SimContainer::alive).isEmpty()).toList(),
                    liveRestore);
            case EngineCall.Inspect(String name, boolean orRemoved)
                    when orRemoved && byNameOrId(name).isEmpty() && exits.containsKey(name) ->
                new EngineAnswer.Inspected(exits.get(name).inspected());
            case EngineCall.Inspect inspect -> withContainer(inspect.container(),
                    container -> new EngineAnswer.Inspected(container.inspected()));
            case EngineCall.EnsureImage image -> pull(image.image());
            case EngineCall.FetchVolumes fetch -> fetcher.apply(fetch);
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

    private EngineAnswer pull(String image) {
        if (image.equals("missing") || image.endsWith("/private")) {
            String why = image.equals("missing") ? "" : " (no basic auth credentials)";
            return notFound("No such image: " + image + why);
        }
        images.add(image);
        return new EngineAnswer.Done();
    }

    private EngineAnswer create(EngineCall.ContainerRequest request) {
        if (!images.contains(request.spec().image())) {
            return notFound("No such image: " + request.spec().image());
        }
        if (byNameOrId(request.name()).isPresent()) {
            return new EngineAnswer.Failed(EngineAnswer.Cause.CONFLICT, "name in use");
        }
        if (refused.contains(request.name().split("\\.")[0])) {
            return new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED, "no bind source");
        }
        return new EngineAnswer.Created(addContainer(SimVolumes.withImageVolume(request), false),
                List.of(), SimVolumes.declared(request), List.of());
    }

    private EngineAnswer start(SimContainer container, long now) {
        if (container.alive()) {
            return new EngineAnswer.Done();
        }
        if (container.networkPruned) {
            return notFound("network not found");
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
        begin(container, now);
        container.startBoot = boots;
        container.planProgram(now);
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
        long graceNs = stop.graceNs().orElse(container.request.spec().graceNs());
        long durationMs = !container.alive() ? 0 : container.stubborn() ? graceNs / 1_000_000
                : 1 + random.nextLong(50);
        container.stopping = true;
        scheduled.add(now + durationMs, () -> {
            container.stopping = false;
            if (container.alive()) {
                exit(container, container.stubborn() ? KILLED : container.onSignal(TERMINATED));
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
        } else if (container.alive() && container.healthAt <= now && container.probe()) {
            sendEvent(container);
        }
    }

    private void begin(SimContainer container, long now) {
        container.state = Container.State.RUNNING;
        volumes.onStart(container.request, now);
    }

    private void exit(SimContainer container, long code) {
        exits.put(container.id, container);
        exits.put(container.name, container);
        volumes.onExit(container.request);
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
        return notFound("No such container: " + name);
    }

    private static EngineAnswer notFound(String message) {
        return new EngineAnswer.Failed(EngineAnswer.Cause.NOT_FOUND, message);
    }

    private Optional<SimContainer> byName(String name) {
        return Optional.ofNullable(named.get(name));
    }

    public Optional<SimContainer> byNameOrId(String nameOrId) {
        return Optional.ofNullable(containers.get(nameOrId)).or(() -> byName(nameOrId));
    }
}
