package swarm.core.scheduler;

import static swarm.runtime.Deadline.NEVER;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import swarm.core.model.Cluster;
import swarm.core.model.ClusterSpec;
import swarm.core.model.DataPath;
import swarm.core.model.Epoch;
import swarm.core.model.FetchOrder;
import swarm.core.model.ImageVolume;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Placement;
import swarm.core.model.Resources;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.TlsInfo;
import swarm.core.model.Version;
import swarm.core.slots.Fences;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.Outcome;
import swarm.core.store.Reachability;
import swarm.core.store.Store;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;
import swarm.json.Since;

/// A simulated leader for tests of control loops. It runs the loops until none has anything to do,
/// applies their decisions, moves a virtual clock from deadline to deadline, and acts as the nodes'
/// agents when a test asks for it.
public final class LeaderFixture {
    private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");
    /// Maximum number of decisions at one instant. More means that loops undo each other's changes.
    private static final int DECISIONS_MAX = 1_000;

    private final Random random = new Random(11);
    private final Supplier<List<ControlLoop>> newLoops;
    /// The loops of the current leader.
    private List<ControlLoop> loops = List.of();
    /// The latest view; replaced by each command.
    public View view = View.empty();
    /// Whether all hosts have the same files in their paths.
    public boolean hasSameFiles;
    /// What the agents report about the image of each task.
    public List<ImageVolume> imageVolumes = List.of();
    public String volumeImage = "";
    /// The release whose records all managers can read. The log gets nothing of a later one.
    public int release = Since.RELEASE;
    /// Log index of the last command.
    private long index = 9;
    /// The virtual clock, in ms.
    public long now = 1_000;
    /// How far the current leader's wall clock is behind the virtual one, in ms.
    public long clockBehindMs;
    /// The nodes whose agents reject every new task.
    public final TreeSet<NodeId> rejecting = new TreeSet<>();
    /// All events so far, for checks.
    public final List<StoreEvent> events = new ArrayList<>();

    /// Creates a store with a cluster, and a first leader, whose loops come from the supplier.
    public LeaderFixture(Supplier<List<ControlLoop>> newLoops) {
        this.newLoops = newLoops;
        ClusterSpec spec = ClusterSpec.initial();
        apply(new Change.Create(new Cluster("c", Version.NONE, BEGIN, BEGIN, spec, TlsInfo.NONE,
                false, List.of(), 24, 4789, new Cluster.JoinTokens("w", "m"),
                Cluster.Signer.of("key"), "", new Epoch(1, "l", "n", Instant.EPOCH), false)));
        elect();
    }

    /// Elects a new leader: its loops start from the view alone.
    public void elect() {
        loops = newLoops.get();
        for (ControlLoop loop : loops) {
            loop.onStart(view, moment());
            view.services().forEach(service -> loop.onStart(service, view, moment()));
            view.tasks().forEach(task -> loop.onStart(task, view, moment()));
        }
        settle();
    }

    /// Applies changes as a client's or an agent's write, then runs the loops.
    public void write(Change... changes) {
        apply(changes);
        settle();
    }

    /// Applies changes and notifies the loops, but does not run them.
    public void apply(Change... changes) {
        perform(List.of(Transaction.of(List.of(changes))));
    }

    private void perform(List<Transaction> transactions) {
        if (transactions.isEmpty()) {
            return;
        }
        Store.Applied applied = Store.apply(view, ++index, new Command(wallClock(), transactions));
        view = applied.view();
        for (Outcome outcome : applied.outcomes()) {
            if (outcome instanceof Outcome.Refused refused) {
                throw new AssertionError("refused: " + refused);
            }
        }
        for (StoreEvent event : applied.events()) {
            events.add(event);
            for (ControlLoop loop : loops) {
                loop.onEvent(event, view);
            }
        }
    }

    /// Runs the loops until none has anything to do.
    public void settle() {
        List<Transaction> wanted;
        int decisions = 0;
        do {
            wanted = decide();
            long changes = wanted.stream().mapToLong(t -> t.changes().size()).sum();
            if (++decisions > DECISIONS_MAX || changes > ControlLoop.BATCH_CHANGES) {
                throw new AssertionError("no end, or too much at once: " + wanted);
            }
            perform(release == Since.RELEASE ? wanted
                    : wanted.stream().map(this::readable).toList());
        } while (!wanted.isEmpty() || deadline() <= now);
    }

    private Transaction readable(Transaction whole) {
        try {
            return RecordCodec.fromBytes(Transaction.class,
                    RecordCodec.toBytes(Transaction.class, whole, JsonView.node(release)));
        } catch (JsonException e) {
            throw new AssertionError(whole.toString(), e);
        }
    }

    /// Returns the decision of the first loop that has one.
    private List<Transaction> decide() {
        for (ControlLoop loop : loops) {
            List<Transaction> wanted = loop.decide(view, moment());
            if (!wanted.isEmpty()) {
                return wanted;
            }
        }
        return List.of();
    }

    /// Lets time pass and runs the loops at every deadline.
    public void pass(long ms) {
        long end = now + ms;
        settle();
        for (long next = deadline(); next <= end; next = deadline()) {
            if (next <= now) {
                throw new AssertionError("a deadline stays in the past");
            }
            now = next;
            settle();
        }
        now = end;
    }

    private long deadline() {
        return loops.stream().mapToLong(ControlLoop::deadline).min().orElse(NEVER);
    }

    public Moment moment() {
        return new Moment(now, wallClock(), random, 0, _ -> Reachability.UNKNOWN,
                release == Since.RELEASE);
    }

    /// Returns the leader's wall clock.
    public Instant wallClock() {
        return BEGIN.plusMillis(now - clockBehindMs);
    }

    /// Adds a reachable node with 4 processors and 4 GiB.
    public NodeId node(String name) {
        return node(name, new TreeMap<>(), new Resources(4_000_000_000L, 4L << 30));
    }

    /// Adds a reachable node with labels and resources.
    public NodeId node(String name, TreeMap<String, String> labels, Resources resources) {
        NodeId id = new NodeId(name);
        write(new Change.Create(new Node(id, Version.NONE, BEGIN, BEGIN,
                new Node.Spec("", labels, Node.Role.WORKER, Node.Availability.ACTIVE),
                new Node.Description(name, new Placement.Platform("x86_64", "linux"), resources,
                        Node.Description.EMPTY.engine(), TlsInfo.NONE),
                new Node.Status(Node.State.READY, "", "10.0.0.1"), Optional.empty())));
        return id;
    }

    /// Gives each host a tunnel of its own, so that it can tell when it is cut off.
    public void openTunnels() {
        long number = 0;
        for (Node node : view.nodes()) {
            Node.Description own = node.description();
            DataPath path = new DataPath("10.0.0.1", false, List.of("10.0.0.1"), 1_500, true);
            write(new Change.Update(node.withNumber(++number).withDescription(
                    new Node.Description(own.hostname(), own.platform(), own.resources(),
                            own.engine(), own.tlsInfo(), List.of(), false, Optional.of(path)))));
        }
        view.tasks().stream().filter(this::getsFence).forEach(task ->
                write(new Change.Update(task.withStatus(task.status().withFence(true)))));
    }

    /// Changes the node's state.
    public void setStatus(NodeId id, Node.State state) {
        Node node = view.node(id).orElseThrow();
        write(new Change.Update(node.withStatus(new Node.Status(state, "", "10.0.0.1"))));
    }

    /// Changes a node's availability, as an operator does.
    public void setStatus(NodeId id, Node.Availability availability) {
        Node node = view.node(id).orElseThrow();
        write(new Change.Update(node.withSpec(new Node.Spec("", node.spec().labels(),
                node.spec().role(), availability))));
    }

    /// Changes the history limit, as an operator does.
    public void configure(long historyLimit) {
        ClusterSpec spec = view.settings();
        write(new Change.Update(view.cluster().orElseThrow().withSpec(new ClusterSpec(spec.name(),
                spec.labels(), new ClusterSpec.Orchestration(Optional.of(historyLimit),
                        Optional.empty()), spec.raft(), spec.dispatcher(), spec.caConfig(),
                spec.taskDefaults(), spec.encryptionConfig()))));
    }

    /// Adds a label to a node, as an operator does.
    public void label(NodeId id, String key, String value) {
        Node node = view.node(id).orElseThrow();
        TreeMap<String, String> labels = new TreeMap<>(node.spec().labels());
        labels.put(key, value);
        write(new Change.Update(node.withSpec(new Node.Spec("", labels, node.spec().role(),
                node.spec().availability()))));
    }

    /// Returns a spec from JSON, without braces and name. The image is `i`
    /// unless the JSON has another.
    public static ServiceSpec spec(String name, String json) {
        String template = json.contains("TaskTemplate") ? ""
                : ",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"i\"}}";
        String text = "{\"Name\":\"" + name + "\"" + template
                + (json.isEmpty() ? "" : ",") + json + "}";
        try {
            return RecordCodec.fromBytes(ServiceSpec.class,
                    text.replace("'", "\"").getBytes(StandardCharsets.UTF_8));
        } catch (JsonException e) {
            throw new AssertionError(text, e);
        }
    }

    /// Creates a service with this many replicas. `template` is the JSON of its task template.
    public ServiceId service(String name, long replicas, String template) {
        return service(name, replicated(name, replicas, template, ""));
    }

    /// Returns the spec of a replicated service. `more` is added to the spec's JSON.
    public static ServiceSpec replicated(String name, long replicas, String template, String more) {
        return spec(name, "'Mode':{'Replicated':{'Replicas':" + replicas + "}},'TaskTemplate':{"
                + template + "}" + (more.isEmpty() ? "" : "," + more));
    }

    /// Creates a service.
    public ServiceId service(String name, ServiceSpec spec) {
        ServiceId id = new ServiceId(name);
        write(new Change.Create(new Service(id, Version.NONE, BEGIN, BEGIN, spec,
                Optional.empty(), Service.Endpoint.NONE, Optional.empty(), Optional.empty(),
                Version.NONE)));
        return id;
    }

    /// Updates a service, as a client does.
    public void update(ServiceId id, ServiceSpec spec) {
        Service service = view.service(id).orElseThrow();
        write(new Change.Update(service.withSpec(spec, Optional.empty())));
    }

    /// Removes a service, as a client does.
    public void remove(ServiceId id) {
        write(Change.Delete.of(view.service(id).orElseThrow()));
    }

    /// Returns a service's tasks, oldest first.
    public List<Task> tasks(ServiceId id) {
        return view.tasksOf(id).stream()
                .sorted((a, b) -> a.createdAt().compareTo(b.createdAt())).toList();
    }

    /// Returns the service's tasks that should still run.
    public List<Task> desired(ServiceId id) {
        return tasks(id).stream()
                .filter(task -> !task.desiredState().after(TaskState.RUNNING)).toList();
    }

    /// Returns the current version of the task.
    public Task current(Task task) {
        return view.task(task.id()).orElseThrow();
    }

    /// Reports a task's state, as an agent does.
    public void report(Task task, TaskState state) {
        now++;
        Task current = current(task);
        TaskStatus status = state != TaskState.RUNNING ? current.status()
                : current.status().withContainer(new TaskStatus.ContainerStatus("c", 1, 0));
        status = status.withState(wallClock(), state, "").withAppliedAt(wallClock());
        write(new Change.Update(current.withStatus(state.terminal() ? status
                : status.withImageVolumes(imageVolumes, volumeImage)
                        .withFence(getsFence(current)))));
    }

    private boolean getsFence(Task task) {
        return task.nodeId().stream().flatMap(node -> new Fences(view).on(node).stream())
                .anyMatch(fence -> fence.task().equals(task.id()));
    }

    /// Lets the agents of all reachable nodes bring their tasks to the desired state.
    public void runAgents() {
        runAgents("");
    }

    /// Like `runAgents()`, but tasks of the image `failingImage` fail when they start.
    public void runAgents(String failingImage) {
        boolean changed = true;
        while (changed) {
            changed = false;
            view.tasks().stream().filter(task -> task.occupiesNode() && !hasSameFiles)
                    .filter(task -> task.copy().filter(FetchOrder::onlyCompares).isPresent())
                    .forEach(task -> report(task, TaskState.REJECTED));
            for (Task task : view.tasks()) {
                Optional<TaskState> next = view.task(task.id()).filter(this::isReachable)
                        .flatMap(LeaderFixture::nextState);
                if (next.isPresent() && rejecting.contains(current(task).nodeId().orElseThrow())) {
                    write(new Change.Update(current(task).withStatus(TaskStatus
                            .of(wallClock(), TaskState.REJECTED, "").withErr("no bind source"))));
                } else if (next.isPresent()) {
                    boolean fails = next.get() == TaskState.RUNNING
                            && task.spec().container().image().equals(failingImage);
                    report(task, fails ? TaskState.FAILED : next.get());
                    changed = true;
                }
            }
        }
    }

    private boolean isReachable(Task task) {
        return task.nodeId().flatMap(view::node)
                .filter(node -> node.status().state() != Node.State.DOWN).isPresent();
    }

    private static Optional<TaskState> nextState(Task task) {
        boolean current = !task.state().before(TaskState.ASSIGNED) && !task.state().terminal();
        boolean ready = task.state().before(TaskState.READY);
        return switch (task.desiredState()) {
            case READY -> current && ready ? Optional.of(TaskState.READY) : Optional.empty();
            case RUNNING, COMPLETE -> current && task.state() != TaskState.RUNNING
                    ? Optional.of(TaskState.RUNNING) : Optional.empty();
            case SHUTDOWN, REMOVE -> current ? Optional.of(TaskState.SHUTDOWN) : Optional.empty();
            case NEW, PENDING, ASSIGNED, ACCEPTED, PREPARING, STARTING, FAILED, REJECTED,
                    ORPHANED -> Optional.empty();
        };
    }
}
