package swarm.net.dns;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.ResolverSettings;
import swarm.core.routes.EndpointIndex;
import swarm.core.routes.NetworkTable;

/// The names on the swarm's networks. A container is known by its source address, and finds only
/// the names on its own networks:
///
/// - a service's name and its aliases resolve to its virtual address, or without one to its running
///   tasks;
/// - `tasks.` and such a name resolve to the running tasks;
/// - a container's name, its short id and its host name resolve to the container; if several have
///   the name, to those that run. A user's container that is stopped has no name.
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

    /// A network with its containers: by stack and name in lower case (see `keys`), by those names
    /// that have a dot and are not a task's, and by place if they have name servers of their own.
    /// `found` keeps the addresses of the known names that were asked for, because a service may
    /// have thousands of tasks. Several threads use it.
    public record Zone(NetworkTable table, EndpointIndex names, EndpointIndex dotted,
            EndpointIndex withServers, Map<String, TreeSet<String>> found) {
        private static Zone empty(Network network) {
            return new Zone(NetworkTable.of(network, List.of()), new EndpointIndex(Names::keys),
                    new EndpointIndex(its -> Stream.concat(
                            its.names().stream().skip(its.attached() ? 0 : 1),
                            its.serviceNames().stream()).filter(name -> name.contains("."))
                            .toList()),
                    new EndpointIndex(its -> its.nameservers().isEmpty() ? List.of()
                            : List.of(NetworkTable.place(its))), new ConcurrentHashMap<>());
        }

        private Zone with(NetworkTable now) {
            var changes = now.endpoints().since(table.endpoints());
            return new Zone(now, names.with(changes), dotted.with(changes),
                    withServers.with(changes), new ConcurrentHashMap<>());
        }
    }

    /// By network id.
    private final TreeMap<String, Zone> zones = new TreeMap<>();
    /// How far the last reply for a list of addresses was rotated, by the first of that list.
    private final Map<String, Integer> turns = new ConcurrentHashMap<>();

    public Names(List<NetworkTable> tables) {
        this(tables, new TreeMap<>());
    }

    private Names(List<NetworkTable> tables, TreeMap<String, Zone> before) {
        for (NetworkTable table : tables) {
            Zone zone = Optional.ofNullable(before.get(table.network().id()))
                    .orElseGet(() -> Zone.empty(table.network()));
            zones.put(table.network().id(), zone.table() == table ? zone : zone.with(table));
        }
    }

    /// Returns the names of later tables. Only their differences to the present ones are read.
    public Names with(List<NetworkTable> tables) {
        return new Names(tables, zones);
    }

    public Collection<Zone> zones() {
        return zones.values();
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

    /// Returns a key for each name of a container and its service, in its stack and in any.
    private static List<String> keys(NetworkEndpoint endpoint) {
        return Stream.of(ANY_STACK, stack(endpoint)).distinct().flatMap(stack ->
                Stream.concat(endpoint.names().stream(), endpoint.serviceNames().stream())
                        .map(name -> key(stack, name.toLowerCase(Locale.ROOT)))).toList();
    }

    private static String key(String stack, String name) {
        return stack.length() + ":" + stack + name;
    }

    /// Returns the container with an address.
    private Optional<NetworkEndpoint> container(String address) {
        return zones.reversed().values().stream()
                .flatMap(zone -> zone.table().at(address).stream()).findFirst();
    }

    /// Returns the networks of the container with an address, in the order of their names. One that
    /// the managers do not know is on the network of that address.
    private List<Zone> zones(String client) {
        Optional<NetworkEndpoint> task = container(client);
        return zones.values().stream().filter(zone -> task.isPresent()
                ? zone.table().endpoints().find(task.get().task()).isPresent()
                : zone.table().network().subnet().hasHost(client))
                .sorted(Comparator.comparing(zone -> zone.table().network().name())).toList();
    }

    /// Returns whether an address is on one of the networks. Others get no reply.
    boolean serves(String client) {
        return !zones(client).isEmpty();
    }

    /// Returns the reply to a client's query; empty if the name is unknown here. The addresses take
    /// turns at coming first, because many clients use only that one.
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
        List<String> addresses = addresses(client, question.name());
        for (String address : addresses) {
            records.add(InetAddress.ofLiteral(address).getAddress());
        }
        if (records.size() > 1 && question.type() == DnsMessage.A) {
            Collections.rotate(records, -turns.compute(addresses.getFirst(), (_, last) ->
                    last == null ? random.nextInt(records.size()) : (last + 1) % records.size()));
        }
        return records.isEmpty() ? Optional.empty() : Optional.of(question.reply(
                DnsMessage.NO_ERROR, question.type() == DnsMessage.A ? records : List.of(),
                bytesMax));
    }

    /// Returns the addresses of a name in lower case; empty if it is unknown here.
    private List<String> addresses(String client, String name) {
        String own = container(client).map(Names::stack).orElse(ANY_STACK);
        List<Zone> reached = zones(client);
        for (String stack : List.of(own, ANY_STACK)) {
            List<TreeSet<String>> found = reached.stream()
                    .flatMap(zone -> find(zone, stack, name).stream()).toList();
            if (!found.isEmpty()) {
                return found.stream().filter(addresses -> !addresses.isEmpty()).findFirst()
                        .map(List::copyOf).orElse(List.of());
            }
        }
        return List.of();
    }

    private static Optional<TreeSet<String>> find(Zone zone, String stack, String name) {
        String suffix = "." + zone.table().network().name().toLowerCase(Locale.ROOT);
        // A service may have the name of its network: `tasks.web` is then a whole name.
        return findWhole(zone, stack, name).or(() -> name.endsWith(suffix)
                ? findWhole(zone, stack, name.substring(0, name.length() - suffix.length()))
                : Optional.empty());
    }

    /// Returns the addresses of a name on one network; empty if the name is unknown. A service
    /// without a running task has its names, but no address.
    private static Optional<TreeSet<String>> findWhole(Zone zone, String stack, String name) {
        String key = key(stack, name);
        Optional<TreeSet<String>> addresses = Optional.ofNullable(zone.found().get(key))
                .or(() -> collect(zone, stack, name));
        addresses.ifPresent(known -> zone.found().putIfAbsent(key, known));
        return addresses;
    }

    private static Optional<TreeSet<String>> collect(Zone zone, String stack, String name) {
        List<NetworkEndpoint> named = named(zone, stack, name);
        List<NetworkEndpoint> own = named.stream().filter(its -> has(its.names(), name)).toList();
        boolean anyRuns = !own.isEmpty() && named(zone, ANY_STACK, name).stream()
                .anyMatch(its -> its.running() && has(its.names(), name));
        TreeSet<String> addresses = new TreeSet<>();
        own.stream().filter(its -> its.running() || !its.attached() && !anyRuns)
                .forEach(its -> addresses.add(its.address()));
        List<NetworkEndpoint> service =
                named.stream().filter(its -> has(its.serviceNames(), name)).toList();
        service.stream().filter(NetworkEndpoint::running).forEach(its ->
                addresses.add(its.virtualIp().isEmpty() ? its.address() : its.virtualIp()));
        String rest = name.startsWith(TASKS) ? name.substring(TASKS.length()) : "";
        List<NetworkEndpoint> tasks = named(zone, stack, rest).stream()
                .filter(its -> has(its.serviceNames(), rest)).toList();
        tasks.stream().filter(NetworkEndpoint::running)
                .forEach(its -> addresses.add(its.address()));
        return Optional.of(addresses)
                .filter(_ -> !addresses.isEmpty() || !service.isEmpty() || !tasks.isEmpty());
    }

    private static List<NetworkEndpoint> named(Zone zone, String stack, String name) {
        return zone.names().find(key(stack, name)).stream().filter(zone.table()::holdsAddress)
                .toList();
    }

    private static boolean has(List<String> names, String name) {
        return names.stream().anyMatch(name::equalsIgnoreCase);
    }

    /// Returns the name of the container at an address, with the network's name.
    private Optional<String> name(String client, String address) {
        return zones(client).stream().flatMap(zone -> zone.table().at(address)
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
    /// node can reply to the gateway's address, which every node has. The engine's resolver is
    /// inside the container.
    boolean asksItself(String client) {
        return nameservers(client).contains(ResolverSettings.ENGINE)
                || inside(client).stream().anyMatch(server -> !container(server)
                .map(NetworkEndpoint::node).equals(container(client).map(NetworkEndpoint::node)));
    }

    private List<Network> networks(String client) {
        return zones(client).stream().map(zone -> zone.table().network()).toList();
    }

    private List<String> nameservers(String client) {
        return container(client).map(NetworkEndpoint::nameservers).orElse(List.of());
    }
}
