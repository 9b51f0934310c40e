package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import swarm.core.model.Cluster;
import swarm.core.model.ClusterSpec;
import swarm.core.model.Dependency;
import swarm.core.model.EndpointSpec;
import swarm.core.model.Epoch;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Placement;
import swarm.core.model.Resources;
import swarm.core.model.Service;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.TlsInfo;
import swarm.core.model.Version;
import swarm.core.scheduler.AddressAllocator;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Moment;
import swarm.core.store.Outcome;
import swarm.core.store.Reachability;
import swarm.core.store.Store;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// A swarm in memory that answers requests: one manager that leads, one reachable worker,
/// and two unreachable ones with the same host name. Writes are applied at once, as entries
/// of a log that starts at 10.
final class TestSwarm {
    static final String TOKEN = "SWMTKN-1-" + "4".repeat(50) + "-";
    private static final Instant WALL = Instant.parse("2026-11-22T20:34:00.386084378Z");

    private final Random random = new Random(7);
    /// The events of the last entry.
    private List<SwarmEvent> events = List.of();
    /// The view after all writes so far.
    private View view = View.empty();
    /// The index of the last entry; each command takes the next.
    private long index = 9;
    /// The time at which writes are decided. Entries always have that of the beginning.
    private Instant now = WALL;

    TestSwarm() {
        apply(new Change.Create(new Cluster("n54mlbzifdh6xmskel9rl0epg", Version.NONE, WALL,
                        WALL, ClusterSpec.initial(), new TlsInfo("root", "subject", "key"), false,
                        List.of(), 24, 4789, new Cluster.JoinTokens(TOKEN + "1".repeat(25),
                        TOKEN + "2".repeat(25)), Cluster.Signer.of("PRIVATE"), "",
                new Epoch(1, "l", "n", Instant.EPOCH), false)),
                node("v0ye4qvxquyrb0qj97oy8rjgq", "node1", Node.Role.MANAGER, Node.State.READY),
                node("ih2hagonksxov2p84svgwv925", "node2", Node.Role.WORKER, Node.State.READY),
                node("xde2y4u9rlhgeddukuvk5fzk5", "node3", Node.Role.WORKER, Node.State.DOWN),
                node("xzz2y4u9rlhgeddukuvk5fzk5", "node3", Node.Role.WORKER, Node.State.DOWN));
    }

    private static Change node(String id, String hostname, Node.Role role, Node.State state) {
        TreeMap<String, String> engine = new TreeMap<>();
        engine.put("disk", "ssd");
        Optional<Node.Manager> manager = role == Node.Role.WORKER ? Optional.empty()
                : Optional.of(new Node.Manager(1, "10.78.0.11:2377"));
        return new Change.Create(new Node(new NodeId(id), Version.NONE, WALL, WALL,
                new Node.Spec("", new TreeMap<>(), role, Node.Availability.ACTIVE),
                new Node.Description(hostname, new Placement.Platform("x86_64", "linux"),
                        new Resources(2_000_000_000L, 25_276_510_208L),
                        new Node.Engine("20.10.24", hostname.equals("node2") ? engine
                                : new TreeMap<>(), List.of(new Node.Plugin("Log", "local"))),
                        TlsInfo.NONE),
                new Node.Status(state, "", "10.78.0.1" + hostname.charAt(4)), manager));
    }

    View view() {
        return view;
    }

    List<SwarmEvent> events() {
        return events;
    }

    QuorumStatus quorum() {
        TreeMap<NodeId, Boolean> reachable = new TreeMap<>();
        NodeId self = new NodeId("v0ye4qvxquyrb0qj97oy8rjgq");
        reachable.put(self, true);
        return new QuorumStatus(self, Optional.of(self), reachable, Optional.empty(), WALL);
    }

    Service service(String name) {
        return view.serviceNamed(name).orElseThrow();
    }

    void pass(Duration time) {
        now = now.plus(time);
    }

    /// Applies changes as one entry, which must succeed.
    void apply(Change... changes) {
        index++;
        Store.Applied applied = Store.apply(view, index,
                new Command(WALL, List.of(Transaction.of(List.of(changes)))));
        for (Outcome outcome : applied.outcomes()) {
            if (outcome instanceof Outcome.Refused refused) {
                throw new AssertionError(refused);
            }
        }
        view = applied.view();
        events = SwarmEvent.of(applied);
    }

    /// Creates a task of a service on a node, in a state.
    void task(String service, int slot, String node, TaskState state) {
        Service of = service(service);
        String id = service + "0".repeat(24 - service.length()) + slot;
        TaskState desired = state.terminal() ? TaskState.SHUTDOWN : TaskState.RUNNING;
        apply(new Change.Create(new Task(new TaskId(id), Version.NONE, WALL, WALL,
                new TreeMap<>(), of.spec().taskTemplate(), of.id(), slot,
                Optional.of(nodeNamed(node).id()),
                TaskStatus.of(WALL, state, "started"), desired, Optional.empty(), service,
                of.spec().labels(), Optional.of(EndpointSpec.DEFAULTS), of.specVersion(),
                Version.NONE).withNetworks(addresses(of))));
    }

    /// An address on each of the swarm's networks that a service is on.
    private List<TaskNetwork> addresses(Service service) {
        return service.spec().taskTemplate().networks().stream()
                .flatMap(its -> view.network(its.target()).stream())
                .map(network -> new TaskNetwork(network, List.of(
                        new AddressAllocator(view).address(network).orElseThrow()))).toList();
    }

    /// Returns the response to a request. If the node itself would answer, the response
    /// is the text of the route.
    ApiResponse ask(String method, String target, String auth, String body) {
        return api().ask(MemoryApi.route(method, target, auth, body));
    }

    ApiResponse write(WriteOperation operation) {
        return api().write(operation);
    }

    private MemoryApi api() {
        return new MemoryApi(view, quorum(),
                new Moment(0, now, random, 0, this::reachability, true),
                this::apply);
    }

    /// Raft reaches the managers whose nodes are not down.
    private Reachability reachability(long raftId) {
        boolean down = view.nodes().stream().filter(Node::down)
                .flatMap(node -> node.manager().stream()).anyMatch(its -> its.raftId() == raftId);
        return down ? Reachability.UNREACHABLE : Reachability.REACHABLE;
    }

    /// Finds `secret:name` or `config:name`.
    Dependency file(String name) {
        StoredObject.Kind kind = name.startsWith("s") ? StoredObject.Kind.SECRET
                : StoredObject.Kind.CONFIG;
        return assertDoesNotThrow(() ->
                Lookup.dependency(view, kind, name.substring(name.indexOf(':') + 1)));
    }

    Node nodeNamed(String name) {
        return assertDoesNotThrow(() -> Lookup.node(view, name));
    }

    /// Returns the current version of a service, node, secret, config or the swarm.
    long version(String name) {
        Optional<StoredObject> object = name.contains(":") ? Optional.of(file(name))
                : name.equals("swarm") ? view.cluster().map(c -> c)
                : view.serviceNamed(name).map(s -> s);
        return object.or(() -> view.nodes().stream()
                .filter(n -> n.description().hostname().equals(name)).findFirst())
                .orElseThrow().version().index();
    }
}
