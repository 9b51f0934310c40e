package swarm.net.dns;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.ResolverSettings;
import swarm.core.routes.NetworkTable;

/// The names on the swarm's networks. A container is known by its source address, and finds only
/// the names on its own networks:
///
/// - a service's name and its aliases lead to its virtual address, or without one to its running
///   tasks;
/// - `tasks.` and such a name lead to the running tasks;
/// - a container's name, its short id and its host name lead to the container; if several have the
///   name, to those that run. A user's container that is stopped has no name.
///
/// The network's name may follow, as in `web.front`. If the client's own stack has the name, those
/// of other stacks do not count.
public final class Names {
    private static final String TASKS = "tasks.";
    /// Stands for all stacks together.
    private static final String ANY_STACK = "";
    /// The engine's resolver forwards queries of other types, also for names that it has.
    private static final List<Integer> TYPES =
            List.of(DnsMessage.A, DnsMessage.AAAA, DnsMessage.MX);

    /// A network, its tasks by address, and its addresses by stack and name. The names are in lower
    /// case. A service without a running task has its names, but no address.
    private record Zone(NetworkTable table, SortedMap<String, NetworkEndpoint> tasks,
            TreeMap<String, TreeMap<String, TreeSet<String>>> names) { }

    /// In the order of the networks' names.
    private final List<Zone> zones = new ArrayList<>();
    /// Containers by address.
    private final TreeMap<String, NetworkEndpoint> clients = new TreeMap<>();

    public Names(List<NetworkTable> tables) {
        for (NetworkTable table : tables) {
            Zone zone = new Zone(table, table.byAddress(), new TreeMap<>());
            TreeSet<String> running = new TreeSet<>();
            zone.tasks().values().stream().filter(NetworkEndpoint::running)
                    .forEach(endpoint -> running.addAll(endpoint.names()));
            zone.tasks().values().forEach(endpoint -> List.of(ANY_STACK, stack(endpoint))
                    .forEach(stack -> add(zone.names().computeIfAbsent(stack, _ -> new TreeMap<>()),
                            endpoint, running)));
            clients.putAll(zone.tasks());
            zones.add(zone);
        }
        zones.sort(Comparator.comparing(zone -> zone.table().network().name()));
    }

    /// Returns the stack of a task, if it has one. `docker stack deploy` names a service
    /// `STACK_NAME`, and gives it `NAME` as its last alias on each network.
    private static String stack(NetworkEndpoint task) {
        String service = task.serviceNames().stream().findFirst().orElse("");
        return task.serviceNames().reversed().stream()
                .filter(alias -> service.endsWith("_" + alias)).findFirst()
                .map(alias -> service.substring(0, service.length() - alias.length()))
                .orElse(ANY_STACK);
    }

    /// Adds the names of a container. `running` has the names of all containers that run.
    private static void add(TreeMap<String, TreeSet<String>> names, NetworkEndpoint endpoint,
            TreeSet<String> running) {
        Function<String, TreeSet<String>> addresses = name ->
                names.computeIfAbsent(name.toLowerCase(Locale.ROOT), _ -> new TreeSet<>());
        for (String name : endpoint.names()) {
            if (endpoint.running() || !endpoint.attached() && !running.contains(name)) {
                addresses.apply(name).add(endpoint.address());
            }
        }
        List<String> task = endpoint.running() ? List.of(endpoint.address()) : List.of();
        for (String name : endpoint.serviceNames()) {
            addresses.apply(TASKS + name).addAll(task);
            addresses.apply(name).addAll(task.isEmpty() || endpoint.virtualIp().isEmpty() ? task
                    : List.of(endpoint.virtualIp()));
        }
    }

    /// Returns the networks of the container with an address. One that the managers do not know is
    /// on the network of that address.
    private List<Zone> zones(String client) {
        Optional<NetworkEndpoint> task = Optional.ofNullable(clients.get(client));
        return zones.stream().filter(zone -> task.isPresent()
                ? zone.table().endpoints().containsKey(task.get().task())
                : zone.table().network().subnet().hasHost(client)).toList();
    }

    /// Returns whether an address is on one of the networks. Others get no reply.
    boolean serves(String client) {
        return !zones(client).isEmpty();
    }

    /// Returns the reply to a client's query; empty if the name is unknown here. The addresses are
    /// in random order, because many clients use the first one.
    Optional<byte[]> reply(DnsMessage question, String client, int bytesMax,
            RandomGenerator random) {
        if (question.type() == DnsMessage.PTR) {
            return name(client, question.reversed()).map(name -> question.reply(
                    DnsMessage.NO_ERROR, List.of(DnsMessage.encoded(name)), bytesMax));
        }
        if (!TYPES.contains(question.type())) {
            return Optional.empty();
        }
        List<byte[]> records = new ArrayList<>();
        for (String address : addresses(client, question.name())) {
            records.add(InetAddress.ofLiteral(address).getAddress());
        }
        Collections.shuffle(records, random);
        return records.isEmpty() ? Optional.empty() : Optional.of(question.reply(
                DnsMessage.NO_ERROR, question.type() == DnsMessage.A ? records : List.of(),
                bytesMax));
    }

    /// Returns the addresses of a name in lower case; empty if it is unknown here.
    private List<String> addresses(String client, String name) {
        String own = Optional.ofNullable(clients.get(client)).map(Names::stack).orElse(ANY_STACK);
        for (String stack : List.of(own, ANY_STACK)) {
            List<TreeSet<String>> found = zones(client).stream()
                    .flatMap(zone -> find(zone, stack, name).stream()).toList();
            if (!found.isEmpty()) {
                return found.stream().filter(addresses -> !addresses.isEmpty()).findFirst()
                        .map(List::copyOf).orElse(List.of());
            }
        }
        return List.of();
    }

    private static Optional<TreeSet<String>> find(Zone zone, String stack, String name) {
        TreeMap<String, TreeSet<String>> names = zone.names().getOrDefault(stack, new TreeMap<>());
        String suffix = "." + zone.table().network().name().toLowerCase(Locale.ROOT);
        // A service may have the name of its network: `tasks.web` is then a whole name.
        return Optional.ofNullable(names.get(name.endsWith(suffix) && !names.containsKey(name)
                ? name.substring(0, name.length() - suffix.length()) : name));
    }

    /// Returns the name of the container at an address, with the network's name.
    private Optional<String> name(String client, String address) {
        return zones(client).stream().flatMap(zone -> Optional.ofNullable(zone.tasks().get(address))
                .filter(endpoint -> endpoint.running() || !endpoint.attached())
                .map(endpoint -> endpoint.names().getFirst() + "." + zone.table().network().name())
                .stream()).findFirst();
    }

    /// Returns the servers for a container's other names: its own, or else the host's. It has none
    /// if all of its networks are internal, but for servers on these.
    public List<String> upstream(String client, List<String> ofHost) {
        List<Network> networks = networks(client);
        boolean outside = networks.stream().anyMatch(network -> !network.spec().internal());
        return (nameservers(client).isEmpty() ? ofHost : nameservers(client)).stream()
                .filter(server -> outside || ResolverSettings.isInside(server, networks)).toList();
    }

    /// Returns the container's own servers that are on its networks. Its engine asks these, after
    /// the node has refused a query or has not answered.
    public List<String> inside(String client) {
        return nameservers(client).stream()
                .filter(server -> ResolverSettings.isInside(server, networks(client))).toList();
    }

    /// Returns whether this node cannot ask the container's servers. Only containers on the same
    /// node can reply to the gateway's address, which every node has.
    boolean asksItself(String client) {
        return inside(client).stream().anyMatch(server -> !clients.containsKey(server)
                || !clients.get(server).node().equals(clients.get(client).node()));
    }

    private List<Network> networks(String client) {
        return zones(client).stream().map(zone -> zone.table().network()).toList();
    }

    private List<String> nameservers(String client) {
        return Optional.ofNullable(clients.get(client)).map(NetworkEndpoint::nameservers)
                .orElse(List.of());
    }
}
