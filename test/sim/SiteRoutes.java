package sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import swarm.core.model.Backend;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.PortConfig;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;
import swarm.core.routes.SavedRoutes;

/// The messages that tell the first of 200 nodes the routes of a site. Services have three tasks
/// and are in stacks of ten, each with a network. Every fifth is also on a shared /16, and every
/// tenth publishes a port.
public final class SiteRoutes {
    public static final int NODES = 200;
    public static final NodeId NODE = new NodeId("n1");
    private static final int REPLICAS = 3;
    private static final int STACK_TASKS = 10 * REPLICAS;
    private static final long PORT = 4_789;

    private final int tasks;
    private final Network shared = network(0);

    public SiteRoutes(int services) {
        tasks = services * REPLICAS;
    }

    /// Returns the networks of the node: the shared one, and those of the stacks of its tasks.
    public List<Network> networks() {
        return Stream.concat(Stream.of(shared),
                stacks().mapToObj(stack -> network(1 + stack))).toList();
    }

    private IntStream stacks() {
        return IntStream.iterate(0, task -> task < tasks, task -> task + NODES)
                .map(task -> task / STACK_TASKS);
    }

    /// Returns the complete state.
    public SavedRoutes all() {
        List<AgentMessage.NetworkUpdate> networks = new ArrayList<>(List.of(whole(shared,
                IntStream.range(0, tasks).filter(task -> task / REPLICAS % 5 == 0))));
        stacks().forEach(stack -> networks.add(whole(network(1 + stack),
                IntStream.range(stack * STACK_TASKS, (stack + 1) * STACK_TASKS))));
        return new SavedRoutes(new AgentMessage.Peers(true, IntStream.rangeClosed(1, NODES)
                        .mapToObj(number -> TestObjects.peer(number, false)).toList(), List.of(),
                        true),
                new AgentMessage.PortBackends(true, IntStream.range(0, tasks)
                        .filter(task -> task / REPLICAS % 10 == 0)
                        .mapToObj(task -> backend(task, 0)).toList(), List.of()),
                new AgentMessage.Networks(true, PORT, networks), List.of(),
                IntStream.rangeClosed(2, NODES).mapToObj(number -> new NodeId("n" + number))
                        .toList());
    }

    /// Returns the three changes in which a task on another node is replaced for the nth time: it
    /// is withdrawn, its successor is assigned, and that runs. The task has a port, and is on the
    /// shared network and on one more of this node.
    public List<SavedRoutes> replacement(int nth) {
        return List.of(change(List.of(), List.of(id(1, nth - 1)), nth - 1, false, List.of()),
                change(List.of(), List.of(), nth, false, List.of(id(1, nth - 1))),
                change(List.of(backend(1, nth)), List.of(), nth, true, List.of()));
    }

    private SavedRoutes change(List<Backend> serving, List<TaskId> withdrawn, int version,
            boolean running, List<TaskId> gone) {
        return new SavedRoutes(new AgentMessage.Peers(false, List.of(), List.of(), true),
                new AgentMessage.PortBackends(false, serving, withdrawn),
                new AgentMessage.Networks(false, PORT, Stream.of(shared, network(1)).map(network ->
                        new AgentMessage.NetworkUpdate(network.id(), Optional.empty(),
                                List.of(endpoint(network, 1, version, running)), gone)).toList()),
                List.of(), List.of());
    }

    private AgentMessage.NetworkUpdate whole(Network network, IntStream numbers) {
        return new AgentMessage.NetworkUpdate(network.id(), Optional.of(network),
                numbers.mapToObj(task -> endpoint(network, task, 0, true)).toList(), List.of());
    }

    private static Network network(int number) {
        Network plain = TestObjects.network("net" + number, number, false);
        String prefix = "10." + (number == 0 ? 9 : 10 + number / 256) + "." + number % 256 + ".";
        return new Network(plain.id(), plain.version(), plain.createdAt(), plain.updatedAt(),
                plain.spec(), plain.driverState(), new Network.AddressRanges(
                        plain.ipamOptions().driver(), List.of(new Network.AddressRange(
                                prefix + (number == 0 ? "0/16" : "0/24"), "", prefix + "1"))),
                List.of());
    }

    private NetworkEndpoint endpoint(Network network, int task, int version, boolean running) {
        int service = task / REPLICAS;
        int first = 4 + (REPLICAS + 1) * (network == shared ? service / 5 : service % 10);
        String name = "stack" + service / 10 + "_web" + service % 10;
        return new NetworkEndpoint(id(task, version), network.subnet().address(
                version == 0 ? first + 1 + task % REPLICAS : 2 + version % 2),
                node(task, version).node(), node(task, version).address(),
                List.of(name + "." + (1 + task % REPLICAS) + "." + id(task, version),
                        id(task, version).text().substring(13)),
                List.of(name, "web" + service % 10), network.subnet().address(first), List.of(),
                running, false, false);
    }

    private static Backend backend(int task, int version) {
        return new Backend(id(task, version), "web." + id(task, version),
                node(task, version).address(), List.of(new PortConfig("", "tcp",
                        32_768 + task / NODES, 20_000 + task / STACK_TASKS, Optional.empty())))
                .on(Optional.of(node(task, version).node()), Optional.empty());
    }

    private static Peer node(int task, int version) {
        return TestObjects.peer(1 + (task + version % 100) % NODES, false);
    }

    private static TaskId id(int task, int version) {
        return new TaskId(String.format(Locale.ROOT, "%012d%013d", version, task));
    }
}
