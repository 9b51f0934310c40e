package sim.oracles;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import sim.SimHost;
import swarm.core.engine.Container;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.Node;
import swarm.core.model.Peer;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskState;
import swarm.core.routes.RouteTables;
import swarm.core.store.View;

/// Checks the addresses on the swarm's networks, and where each host leads traffic.
final class NetworkOracle {
    private NetworkOracle() { }

    /// Checks that no address is in use twice: by tasks that have not ended, by users' containers,
    /// by services, and by the gateways. The tasks of a slot on one node count as one user, and
    /// [AddressOracle] checks that their containers take turns.
    static void checkAddresses(View view) {
        HashMap<String, String> users = new HashMap<>();
        view.networks().forEach(network -> use(users, network.gateway(), network.name()));
        view.networks().forEach(network -> view.attachments(network)
                .forEach(container -> use(users, container.address(), container.id())));
        view.services().forEach(service -> service.endpoint().virtualIps().forEach(address ->
                use(users, address.addr().split("/")[0], service.spec().name())));
        for (Task task : view.tasks()) {
            if (!task.state().terminal()) {
                String user = task.slotPrefix() + " on " + task.nodeId().orElse(null);
                task.networks().forEach(its -> use(users, its.address(), user));
            }
        }
    }

    private static void use(HashMap<String, String> users, String address, String user) {
        String other = users.putIfAbsent(address, user);
        Violation.unless(other == null || other.equals(user),
                () -> address + " is the address of " + other + " and " + user);
    }

    /// Returns the hosts that lead a published port elsewhere than to exactly the containers that
    /// run.
    private static List<String> checkPorts(List<SimHost> hosts, View view) {
        TreeSet<String> running = new TreeSet<>();
        for (SimHost host : hosts) {
            for (Container container : host.engine.containers()) {
                view.serviceNamed(container.name().replaceFirst("[.].*", ""))
                        .filter(_ -> container.alive()).stream()
                        .flatMap(service -> service.endpoint().ports().stream())
                        .forEach(port -> running.add(port.publishedPort() + " to " + container.id()
                                + " on " + host.node + " at " + port.targetPort()));
            }
        }
        List<String> reasons = new ArrayList<>();
        for (SimHost host : hosts) {
            TreeSet<String> kernel = new TreeSet<>();
            forwarding(host).stream().flatMap(its -> its.ports().stream()).forEach(port ->
                    port.destinations().forEach(to ->
                            kernel.add(port.number() + " to " + end(hosts, to))));
            TreeSet<String> proxy = new TreeSet<>();
            host.agent().ifPresent(agent -> agent.backends.forEach(backend -> backend.ports()
                    .forEach(port -> proxy.add(port.publishedPort() + " to "
                            + end(hosts, host, backend.address(), port.targetPort())))));
            if (!kernel.equals(running) || !proxy.equals(running)) {
                reasons.add("host " + host.number + " leads " + kernel + " in its kernel and "
                        + proxy + " in its proxy, and not " + running);
            }
        }
        return reasons;
    }

    private static Optional<RouteTables.Forwarding> forwarding(SimHost host) {
        return host.agent().flatMap(agent -> agent.tables).flatMap(RouteTables::forwarding);
    }

    /// Returns where the kernel of a task's node leads a connection from the tunnel.
    private static String end(List<SimHost> hosts, RouteTables.Destination to) {
        return hosts.stream().filter(host -> host.node.equals(to.node()))
                .flatMap(host -> forwarding(host).stream()).flatMap(its -> its.tasks().stream())
                .flatMap(task -> task.ports().stream()
                        .filter(port -> port.publishedPort() == to.port())
                        .map(port -> task.addresses().container() + " on " + to.node() + " at "
                                + port.targetPort())).findFirst().orElse("nothing");
    }

    /// Returns where a connection of a host's proxy ends: on another node, by the number in an
    /// address of the tunnel, or in a container of its own.
    private static String end(List<SimHost> hosts, SimHost from, String address, long port) {
        if (!address.startsWith("240.")) {
            return address + " on " + from.node + " at " + port;
        }
        long number = Peer.PAIRS.offset(address) >> 12;
        return hosts.stream().filter(host -> host.agent().flatMap(agent -> agent.tables)
                        .flatMap(RouteTables::self).filter(its -> its.number() == number)
                        .isPresent())
                .map(host -> end(hosts, new RouteTables.Destination(host.node, port,
                        Optional.empty())))
                .collect(Collectors.joining(" or "));
    }

    /// Returns the hosts that know another task on their ports and networks than there is, or lack
    /// one.
    static List<String> checkHosts(List<SimHost> hosts, View view) {
        List<String> reasons = checkPorts(hosts, view);
        reasons.addAll(hosts.getFirst().world.users.attaching.check(view));
        for (SimHost host : hosts) {
            TreeSet<String> used = new TreeSet<>();
            view.tasksOn(host.node).stream().filter(task -> !task.state().terminal())
                    .forEach(task -> task.networks().forEach(its -> used.add(its.network().id())));
            TreeMap<String, TreeMap<TaskId, String>> wanted = new TreeMap<>();
            for (Network network : view.networks()) {
                List<Network.Attachment> attached = view.attachments(network);
                if (used.contains(network.id())
                        || attached.stream().anyMatch(its -> its.node().equals(host.node))) {
                    used.add(network.id());
                    attached.forEach(its -> wanted
                            .computeIfAbsent(network.id(), _ -> new TreeMap<>())
                            .put(new TaskId(its.id()), text(its.address(),
                                    view.node(its.node()).orElseThrow().status().addr(), true)));
                }
            }
            for (Task task : view.tasks()) {
                for (TaskNetwork its : task.networks()) {
                    if (!task.state().terminal() && used.contains(its.network().id())) {
                        wanted.computeIfAbsent(its.network().id(), _ -> new TreeMap<>())
                                .put(task.id(), text(its.address(), host(task, view),
                                        task.state() == TaskState.RUNNING
                                        && task.desiredState() == TaskState.RUNNING));
                    }
                }
            }
            TreeMap<String, TreeMap<TaskId, String>> known = new TreeMap<>();
            host.agent().flatMap(agent -> agent.tables).ifPresent(all -> all.networks()
                    .forEach(table ->
                    table.endpoints().forEach((task, endpoint) -> known.computeIfAbsent(
                            table.network().id(), _ -> new TreeMap<>())
                            .put(task, text(endpoint)))));
            if (!known.equals(wanted)) {
                reasons.add("host " + host.number + " knows " + known + " on its networks, and "
                        + "there is " + wanted);
            }
        }
        return reasons;
    }

    private static String host(Task task, View view) {
        return task.nodeId().flatMap(view::node).map(Node::status).map(Node.Status::addr)
                .orElse("");
    }

    private static String text(NetworkEndpoint endpoint) {
        return text(endpoint.address(), endpoint.host(), endpoint.running());
    }

    private static String text(String address, String host, boolean running) {
        return address + " on " + host + (running ? "" : ", not for clients");
    }
}
