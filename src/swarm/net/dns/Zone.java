package swarm.net.dns;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.routes.EndpointIndex;
import swarm.core.routes.NetworkTable;
import swarm.runtime.Cache;

/// The names on one network. They never change, and any thread may ask for them.
///
/// - A service's name and its aliases resolve to its virtual address, or without one to its running
///   tasks.
/// - `tasks.` and such a name resolve to the running tasks.
/// - A container's name, its short id and its host name resolve to the container; if several have
///   the name, to those that run. A user's container that is stopped has no name.
///
/// A service's tasks on lost nodes are left out, unless it has no others.
/// The network's name may follow, as in `web.front`.
public final class Zone {
    /// Stands for all stacks together.
    static final String ANY_STACK = "";

    private static final String TASKS = "tasks.";
    /// More names than the containers of one node use on a network.
    private static final int ANSWERS_MAX = 10_000;

    private final NetworkTable table;
    /// The nodes whose hosts have stopped answering.
    private final List<NodeId> lost;
    /// By each name of a container and of its service, in lower case.
    private final EndpointIndex names;
    private final EndpointIndex dotted;
    private final EndpointIndex withServers;
    /// Only for names in `names`. A service may have thousands of tasks.
    private final Cache<Query, Optional<List<String>>> answers = new Cache<>(ANSWERS_MAX);

    private record Query(String stack, String name) { }

    /// Creates the zone of a network without containers.
    Zone(Network network) {
        table = NetworkTable.of(network, List.of());
        lost = List.of();
        names = new EndpointIndex(
                its -> allNames(its).map(name -> name.toLowerCase(Locale.ROOT)).toList());
        dotted = new EndpointIndex(its -> allNames(its).skip(its.attached() ? 0 : 1)
                .filter(name -> name.contains(".")).toList());
        withServers = new EndpointIndex(
                its -> its.nameservers().isEmpty() ? List.of() : List.of(NetworkTable.place(its)));
    }

    private Zone(Zone before, NetworkTable now, List<NodeId> lostNow) {
        var changes = now.endpoints().since(before.table.endpoints());
        table = now;
        lost = lostNow;
        names = before.names.with(changes);
        dotted = before.dotted.with(changes);
        withServers = before.withServers.with(changes);
    }

    /// Returns the zone of a later table. Only the differences are read.
    Zone with(NetworkTable now, List<NodeId> lostNow) {
        return now == table && lostNow.equals(lost) ? this : new Zone(this, now, lostNow);
    }

    public NetworkTable table() {
        return table;
    }

    /// Returns the containers by their names with a dot, apart from those like `web.1.TASK`.
    public EndpointIndex dotted() {
        return dotted;
    }

    /// Returns the containers that have name servers of their own, by [NetworkTable#place].
    public EndpointIndex withServers() {
        return withServers;
    }

    /// Returns the addresses that a name in lower case has in a stack; empty if it is unknown. A
    /// service without a running task has its names, but no address.
    Optional<List<String>> find(String stack, String name) {
        String suffix = "." + table.network().name().toLowerCase(Locale.ROOT);
        // A service may have the name of its network: `tasks.web` is then a whole name.
        Optional<List<String>> whole = findWhole(stack, name);
        if (whole.isPresent() || !name.endsWith(suffix)) {
            return whole;
        }
        return findWhole(stack, name.substring(0, name.length() - suffix.length()));
    }

    private Optional<List<String>> findWhole(String stack, String name) {
        if (names.groups().find(name).isEmpty()
                && names.groups().find(afterTasks(name)).isEmpty()) {
            return Optional.empty();
        }
        Query query = new Query(stack, name);
        return answers.find(query).orElseGet(() -> answers.put(query, resolve(stack, name)));
    }

    private Optional<List<String>> resolve(String stack, String name) {
        TreeSet<String> addresses = new TreeSet<>(ofContainers(stack, name));
        List<NetworkEndpoint> ofService = tasks(stack, name);
        List<NetworkEndpoint> ofTasks = tasks(stack, afterTasks(name));
        boolean known = !addresses.isEmpty() || !ofService.isEmpty() || !ofTasks.isEmpty();
        for (NetworkEndpoint task : serving(ofService)) {
            addresses.add(task.virtualIp().isEmpty() ? task.address() : task.virtualIp());
        }
        serving(ofTasks).forEach(task -> addresses.add(task.address()));
        return known ? Optional.of(List.copyOf(addresses)) : Optional.empty();
    }

    private List<NetworkEndpoint> serving(List<NetworkEndpoint> tasks) {
        return NetworkTable.reachable(tasks.stream().filter(NetworkEndpoint::running).toList(),
                lost);
    }

    /// Returns the addresses of the containers that have a name themselves.
    private List<String> ofContainers(String stack, String name) {
        List<NetworkEndpoint> all = named(name).filter(its -> has(its.names(), name)).toList();
        boolean anyRuns = all.stream().anyMatch(NetworkEndpoint::running);
        List<String> addresses = new ArrayList<>();
        for (NetworkEndpoint container : all) {
            boolean counts = anyRuns ? container.running() : !container.attached();
            if (counts && isIn(stack, container)) {
                addresses.add(container.address());
            }
        }
        return addresses;
    }

    private List<NetworkEndpoint> tasks(String stack, String service) {
        return named(service).filter(its -> has(its.serviceNames(), service) && isIn(stack, its))
                .toList();
    }

    private Stream<NetworkEndpoint> named(String name) {
        return names.find(name).stream().filter(table::holdsAddress);
    }

    /// Returns `STACK_` for a task of a stack, otherwise [#ANY_STACK]. `docker stack deploy` names
    /// a service `STACK_NAME`, and gives it `NAME` as its last alias on each network.
    static String stack(NetworkEndpoint task) {
        for (String alias : task.serviceNames().reversed()) {
            String service = task.serviceNames().getFirst();
            if (service.endsWith("_" + alias)) {
                return service.substring(0, service.length() - alias.length());
            }
        }
        return ANY_STACK;
    }

    private static boolean isIn(String stack, NetworkEndpoint task) {
        return stack.equals(ANY_STACK) || stack.equals(stack(task));
    }

    /// Returns `web` for `tasks.web`; empty for other names.
    private static String afterTasks(String name) {
        return name.startsWith(TASKS) ? name.substring(TASKS.length()) : "";
    }

    private static Stream<String> allNames(NetworkEndpoint container) {
        return Stream.concat(container.names().stream(), container.serviceNames().stream());
    }

    private static boolean has(List<String> names, String name) {
        return names.stream().anyMatch(name::equalsIgnoreCase);
    }
}
