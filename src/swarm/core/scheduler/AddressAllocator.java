package swarm.core.scheduler;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import swarm.core.model.Cluster;
import swarm.core.model.EndpointSpec;
import swarm.core.model.Network;
import swarm.core.model.NetworkAttachment;
import swarm.core.model.Service;
import swarm.core.model.Subnet;
import swarm.core.model.Task;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskSpec;
import swarm.core.model.TaskState;
import swarm.core.model.VirtualIp;
import swarm.core.store.View;

/// Chooses what the swarm's networks need: a subnet and a tunnel number for each network, an
/// address on it for each service and task. An allocator serves one decision on the leader's tip,
/// which has all that was chosen before, so nothing is in use twice.
///
/// An address belongs to its task until the task has ended for good, also on a node that is lost. A
/// search begins at the tip's log index, which only grows, so that what has just become free is not
/// chosen again at once: clients may still have it in mind. (swarmkit manager/allocator/network.go)
public final class AddressAllocator {
    /// The largest number of a tunnel. (RFC 7348, section 5: 24 bits)
    public static final long VXLAN_ID_MAX = (1 << 24) - 1;
    /// Docker's own numbers begin here.
    private static final long VXLAN_ID_MIN = 4_097;
    /// Docker's pool, and one for sites that route all of it. Engines begin at 172.17.0.0.
    private static final Subnet POOL = Subnet.parse("10.0.0.0/8").orElseThrow();
    private static final Subnet SPARE_POOL = Subnet.parse("172.16.0.0/16").orElseThrow();
    private static final long SUBNET_BITS = 24;
    /// The machines of a site are often in several subnets of one such network, which are reached
    /// by a router and so are unknown to each other.
    private static final int SITE_BITS = 16;

    private final View latestView;
    /// By subnet, the offsets of the addresses that are in use; filled when first needed.
    private final TreeMap<String, TreeSet<Long>> used = new TreeMap<>();
    /// By subnet, those among them that only replaced tasks have, and that are chosen last. A node
    /// that is cut off may start such a task again before it learns of the replacement.
    private final TreeMap<String, TreeSet<Long>> lastResort = new TreeMap<>();

    public AddressAllocator(View latestView) {
        this.latestView = latestView;
    }

    /// A subnet from the swarm's address pool that no network uses and no node can reach otherwise;
    /// empty if there is none. Subnets of the nodes' sites are chosen last.
    public Optional<Subnet> subnet() {
        List<Subnet> avoided = new ArrayList<>(latestView.networks().stream().map(Network::subnet)
                .toList());
        holders().flatMap(task -> task.networks().stream())
                .forEach(network -> avoided.add(network.network().subnet()));
        avoided.addAll(Subnet.RESERVED);
        List<Subnet> nodes = nodeSubnets();
        List<Subnet> sites = new ArrayList<>(avoided);
        nodes.forEach(subnet -> sites.add(
                new Subnet(subnet.first(), Math.min(subnet.bits(), SITE_BITS))));
        avoided.addAll(nodes);
        return free(sites).or(() -> free(avoided));
    }

    private Optional<Subnet> free(List<Subnet> avoided) {
        long size = latestView.cluster().map(Cluster::subnetSize).filter(bits -> bits > 0)
                .orElse(SUBNET_BITS);
        List<Subnet> pools = latestView.cluster().stream().flatMap(cluster ->
                cluster.defaultAddrPool().stream()).flatMap(text -> Subnet.parse(text).stream())
                .toList();
        for (Subnet pool : pools.isEmpty() ? List.of(POOL, SPARE_POOL) : pools) {
            int bits = (int) Math.max(size, pool.bits());
            boolean covered = avoided.stream()
                    .anyMatch(its -> its.bits() <= pool.bits() && its.overlaps(pool));
            long count = covered ? 0 : 1L << bits - pool.bits();
            for (long i = 0; i < count; i++) {
                Subnet subnet = pool.part((latestView.index() + i) % count << 32 - bits, bits);
                if (avoided.stream().noneMatch(subnet::overlaps)) {
                    return Optional.of(subnet);
                }
            }
        }
        return Optional.empty();
    }

    /// The subnets that the nodes reach by their interfaces and routes.
    public List<Subnet> nodeSubnets() {
        return latestView.nodes().stream()
                .flatMap(node -> node.description().engine().subnets().stream())
                        .flatMap(text -> Subnet.parse(text).stream()).distinct().toList();
    }

    /// The tunnel numbers that are in use.
    public TreeSet<Long> vxlanIds() {
        TreeSet<Long> taken = new TreeSet<>();
        latestView.networks().forEach(network -> taken.add(network.vxlanId()));
        holders().flatMap(task -> task.networks().stream())
                .forEach(network -> taken.add(network.network().vxlanId()));
        return taken;
    }

    /// A tunnel number that no network uses.
    public long vxlanId() {
        TreeSet<Long> taken = vxlanIds();
        long id = VXLAN_ID_MIN + latestView.index() % (VXLAN_ID_MAX - VXLAN_ID_MIN);
        while (taken.contains(id)) {
            id = id == VXLAN_ID_MAX ? VXLAN_ID_MIN : id + 1;
        }
        return id;
    }

    /// The service with an address on each of its networks: the one that it had, or a new one. It
    /// has none on a full network, and with round robin by DNS; clients then find its tasks.
    public Service withVirtualIps(Service service) {
        boolean none = service.spec().endpoint().mode()
                .equals(Optional.of(EndpointSpec.Mode.DNSRR));
        List<VirtualIp> former = latestView.service(service.id())
                .map(before -> before.endpoint().virtualIps()).orElse(List.of());
        List<VirtualIp> addresses = new ArrayList<>();
        for (Network network : none ? List.<Network>of() : networks(service.spec()
                .taskTemplate())) {
            former.stream().filter(address -> address.networkId().equals(network.id())).findFirst()
                    .or(() -> address(network).map(free -> new VirtualIp(network.id(), free)))
                    .ifPresent(addresses::add);
        }
        return service.withVirtualIps(addresses);
    }

    /// An address on each network that a task is to be attached to; empty if one is full.
    Optional<List<TaskNetwork>> attach(TaskSpec spec) {
        List<TaskNetwork> attached = new ArrayList<>();
        for (Network network : networks(spec)) {
            Optional<String> address = address(network);
            if (address.isEmpty()) {
                return Optional.empty();
            }
            attached.add(new TaskNetwork(network.withAttachments(List.of()),
                    List.of(address.get())));
        }
        return Optional.of(attached);
    }

    /// The swarm's networks among those that a spec names.
    private List<Network> networks(TaskSpec spec) {
        return spec.networks().stream().map(NetworkAttachment::target).distinct()
                .flatMap(target -> latestView.network(target).stream()).toList();
    }

    /// The next free address of the range, with the prefix length; it is in use from now on.
    public Optional<String> address(Network network) {
        Subnet subnet = network.subnet();
        Subnet range = network.range();
        long begin = Math.max(1, range.first() - subnet.first());
        long end = network.engineRange().filter(range::overlaps).map(Subnet::first)
                .orElse(range.first() + range.size()) - subnet.first();
        long count = Math.min(end, subnet.size() - 1) - begin;
        TreeSet<Long> taken = used.computeIfAbsent(subnet.toString(), _ -> used(network));
        for (long i = 0; i < count; i++) {
            long offset = begin + (latestView.index() + i) % count;
            if (taken.add(offset)) {
                return Optional.of(subnet.address(offset) + "/" + subnet.bits());
            }
        }
        TreeSet<Long> released = lastResort.put(subnet.toString(), new TreeSet<>());
        return taken.removeAll(released) ? address(network) : Optional.empty();
    }

    /// An address that a user has chosen, with the prefix length; empty if it is in use.
    public Optional<String> chosen(Network network, String address) {
        Subnet subnet = network.subnet();
        long offset = subnet.offset(address);
        boolean free = used.computeIfAbsent(subnet.toString(), _ -> used(network)).add(offset)
                || lastResort.get(subnet.toString()).remove(offset);
        return free ? Optional.of(address + "/" + subnet.bits()) : Optional.empty();
    }

    /// Tasks of a network that was removed hold their addresses as well: the user may have made
    /// another one with the same subnet.
    private TreeSet<Long> used(Network network) {
        Subnet subnet = network.subnet();
        TreeSet<Long> offsets = new TreeSet<>();
        offsets.add(subnet.offset(network.gateway()));
        latestView.services().stream().flatMap(service -> service.endpoint().virtualIps().stream())
                .filter(address -> address.networkId().equals(network.id()))
                .forEach(address -> offsets.add(subnet.offset(address.addr())));
        latestView.attachments(network).forEach(container ->
                offsets.add(subnet.offset(container.address())));
        offsets.addAll(offsets(holders(), subnet));
        TreeSet<Long> replaced = offsets(
                latestView.tasks().stream().filter(task -> task.state().terminal()), subnet);
        replaced.removeAll(offsets);
        lastResort.put(subnet.toString(), replaced);
        offsets.addAll(replaced);
        return offsets;
    }

    private static TreeSet<Long> offsets(Stream<Task> tasks, Subnet subnet) {
        return new TreeSet<>(tasks.flatMap(task -> task.networks().stream())
                .filter(attached -> attached.network().subnet().equals(subnet))
                .map(attached -> subnet.offset(attached.address())).toList());
    }

    /// The tasks whose addresses are in use. A node that is disconnected restarts a failed task by
    /// itself, with the same addresses, as long as the task is wanted.
    private Stream<Task> holders() {
        return latestView.tasks().stream().filter(task -> !task.state().terminal()
                || !task.desiredState().after(TaskState.RUNNING));
    }
}
