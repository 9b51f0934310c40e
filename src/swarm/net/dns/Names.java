package swarm.net.dns;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.ResolverSettings;
import swarm.core.routes.NetworkTable;

/// The names on the swarm's networks, one [Zone] for each. A container is known by its source
/// address, and finds only the names on its own networks. If its own stack has a name, those of
/// other stacks do not count. A stack has its services' [swarm.core.model.StackName]s at all times,
/// and further aliases while these have a task.
///
/// A service's name resolves while a task serves. If a client would get no address, it gets:
/// 1. its own, if the name is that of its service. A member of a cluster finds itself that way,
///    and must do so before it can be healthy;
/// 2. the virtual address of a service with the label of [swarm.core.model.NameResolution].
///
/// Departs: Docker has neither (moby issue 35451), and its names know no stacks.
public final class Names {
    /// The engine's resolver forwards queries of other types, also for names that it has.
    private static final List<Integer> TYPES =
            List.of(DnsMessage.A, DnsMessage.AAAA, DnsMessage.MX);

    /// By network id.
    private final TreeMap<String, Zone> zones = new TreeMap<>();
    /// How far the last reply for a list of addresses was rotated, by the first of that list.
    private final Map<String, Integer> turns = new ConcurrentHashMap<>();

    public Names(List<NetworkTable> tables) {
        this(tables, List.of(), new TreeMap<>());
    }

    private Names(List<NetworkTable> tables, List<NodeId> lost, TreeMap<String, Zone> before) {
        for (NetworkTable table : tables) {
            Zone zone = Optional.ofNullable(before.get(table.network().id()))
                    .orElseGet(() -> new Zone(table.network()));
            zones.put(table.network().id(), zone.with(table, lost));
        }
    }

    /// Returns the names of later tables. Only their differences to the present ones are read.
    public Names with(List<NetworkTable> tables, List<NodeId> lost) {
        return new Names(tables, lost, zones);
    }

    public Collection<Zone> zones() {
        return zones.values();
    }

    /// Returns the container with an address.
    private Optional<NetworkEndpoint> container(String address) {
        for (Zone zone : zones.reversed().values()) {
            Optional<NetworkEndpoint> found = zone.table().at(address);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /// Returns the networks of the container with an address, in the order of their names. One that
    /// the managers do not know is on the network of that address.
    private List<Zone> zones(String client) {
        return zones(client, container(client));
    }

    private List<Zone> zones(String client, Optional<NetworkEndpoint> task) {
        List<Zone> reached = new ArrayList<>();
        for (Zone zone : zones.values()) {
            if (task.isPresent() ? zone.table().endpoints().find(task.get().task()).isPresent()
                    : zone.table().network().subnet().hasHost(client)) {
                reached.add(zone);
            }
        }
        reached.sort(Comparator.comparing(zone -> zone.table().network().name()));
        return reached;
    }

    /// Returns whether an address is on one of the networks. Others get no reply.
    boolean serves(String client) {
        return !zones(client).isEmpty();
    }

    /// Returns the reply to a client's query; empty if the name is unknown here.
    Optional<byte[]> reply(DnsMessage question, String client, int bytesMax,
            RandomGenerator random) {
        if (question.type() == DnsMessage.PTR) {
            return name(client, question.reversed()).map(name -> question.reply(
                    DnsMessage.NO_ERROR, List.of(DnsMessage.encoded(name)), bytesMax));
        }
        List<String> addresses = addresses(client, question.name());
        if (addresses.isEmpty() || !TYPES.contains(question.type())) {
            return Optional.empty();
        }
        List<byte[]> records =
                question.type() == DnsMessage.A ? inTurn(addresses, random) : List.of();
        return Optional.of(question.reply(DnsMessage.NO_ERROR, records, bytesMax));
    }

    /// Returns the addresses as records. They take turns at coming first, because many clients use
    /// only that one.
    private List<byte[]> inTurn(List<String> addresses, RandomGenerator random) {
        List<byte[]> records = new ArrayList<>();
        addresses.forEach(address -> records.add(InetAddress.ofLiteral(address).getAddress()));
        if (records.size() > 1) {
            int turn = turns.merge(addresses.getFirst(), random.nextInt(records.size()),
                    (last, _) -> (last + 1) % records.size());
            Collections.rotate(records, -turn);
        }
        return records;
    }

    /// Returns the addresses of a name in lower case; empty if it is unknown here.
    private List<String> addresses(String client, String name) {
        Optional<NetworkEndpoint> task = container(client);
        String own = task.map(Zone::stack).orElse(Zone.ANY_STACK);
        List<Zone> reached = zones(client, task);
        Optional<List<String>> inOwnStack = find(reached, own, name);
        if (inOwnStack.isPresent() && !inOwnStack.get().isEmpty()) {
            return inOwnStack.get();
        }
        boolean reserved = reached.stream().anyMatch(zone -> zone.isReserved(own, name));
        String others = reserved ? Zone.NO_STACK : Zone.ANY_STACK;
        List<String> found = inOwnStack.or(() -> find(reached, others, name)).orElse(List.of());
        if (!found.isEmpty()) {
            return found;
        }
        String widest = inOwnStack.isPresent() ? own : others;
        return ownAddress(client, reached, name)
                .or(() -> first(reached, zone -> zone.labelled(own, name)))
                .or(() -> first(reached, zone -> zone.labelled(widest, name))).orElse(List.of());
    }

    /// Returns the client's address if the name is that of its service.
    private Optional<List<String>> ownAddress(String client, List<Zone> zones, String name) {
        return container(client)
                .flatMap(task -> first(zones, zone -> zone.ownAddress(task.task(), name)));
    }

    private static Optional<List<String>> first(List<Zone> zones,
            Function<Zone, List<String>> lookup) {
        return zones.stream().map(lookup).filter(found -> !found.isEmpty()).findFirst();
    }

    /// Like [Zone#find], in the first zone that has addresses for the name.
    private static Optional<List<String>> find(List<Zone> zones, String stack, String name) {
        boolean known = false;
        for (Zone zone : zones) {
            Optional<List<String>> addresses = zone.find(stack, name);
            if (addresses.isPresent() && !addresses.get().isEmpty()) {
                return addresses;
            }
            known |= addresses.isPresent();
        }
        return known ? Optional.of(List.of()) : Optional.empty();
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
        boolean outside = networks.stream().anyMatch(network -> !network.spec().internal())
                || container(client).filter(NetworkEndpoint::routedOut).isPresent();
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

    /// Returns the container's own servers. A gateway is this server, and so does not count.
    private List<String> nameservers(String client) {
        return container(client).map(NetworkEndpoint::nameservers).orElse(List.of()).stream()
                .filter(server -> !isGateway(server)).toList();
    }

    private boolean isGateway(String address) {
        return zones.values().stream()
                .anyMatch(zone -> zone.table().network().gateway().equals(address));
    }
}
