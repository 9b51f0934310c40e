package swarm.core.scheduler;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import swarm.core.model.Cluster;
import swarm.core.model.EndpointSpec;
import swarm.core.model.Network;
import swarm.core.model.NetworkAttachment;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Subnet;
import swarm.core.model.Task;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskSpec;
import swarm.core.model.VirtualIp;
import swarm.core.slots.SlotAddresses;
import swarm.core.slots.SlotState;
import swarm.core.store.Allocations;
import swarm.core.store.View;

/// Chooses what the swarm's networks need: a subnet and a tunnel number for each network, an
/// address on it for each service and task. An allocator serves one decision on the leader's tip,
/// which has all that was chosen before, so nothing is in use twice.
///
/// An address belongs to its task until the task has ended for good, also on a node that is lost. A
/// search begins at the tip's log index, which only grows, so that what has just become free is not
/// chosen again at once: clients may still have it in mind. (swarmkit manager/allocator/network.go)
///
/// The [SlotAddresses] of a home are reserved while its slot has a task with a role. Those of other
/// homes are chosen last, so that their slots can have them again.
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

    /// Stands for the key of a slot if the address is not for a task.
    private static final String NO_SLOT = "";

    private final View latestView;
    private final Allocations allocations;
    /// By network id; added when first needed.
    private final TreeMap<String, Search> searches = new TreeMap<>();

    public AddressAllocator(View latestView) {
        this.latestView = latestView;
        this.allocations = latestView.allocations();
    }

    /// A subnet from the swarm's address pool that no network uses and no node can reach otherwise;
    /// empty if there is none. Subnets of the nodes' sites are chosen last.
    public Optional<Subnet> subnet() {
        List<Subnet> avoided = new ArrayList<>(Subnet.RESERVED);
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
        for (Subnet pool : pools()) {
            int bits = (int) Math.max(size, pool.bits());
            long step = new Subnet(0, bits).size();
            long start = latestView.index() % (pool.size() / step) * step;
            Optional<Subnet> free = firstFree(start, pool.size(),
                    offset -> usedFrom(pool.part(offset, bits), avoided))
                    .map(offset -> pool.part(offset, bits));
            if (free.isPresent()) {
                return free;
            }
        }
        return Optional.empty();
    }

    private List<Subnet> pools() {
        List<Subnet> pools = latestView.cluster().stream().flatMap(cluster ->
                cluster.defaultAddrPool().stream()).flatMap(text -> Subnet.parse(text).stream())
                .toList();
        return pools.isEmpty() ? List.of(POOL, SPARE_POOL) : pools;
    }

    /// Returns the number of addresses to skip from the first of a subnet; 0 if it is free.
    private long usedFrom(Subnet subnet, List<Subnet> avoided) {
        return avoided.stream().filter(subnet::overlaps).findFirst()
                .map(used -> Math.max(subnet.size(), used.first() + used.size() - subnet.first()))
                .orElseGet(() -> allocations.usedFrom(subnet));
    }

    /// Returns the first free number below `count`, from `start` on and then from 0. `used` returns
    /// how many numbers to skip from a number on; 0 if that one is free.
    private static Optional<Long> firstFree(long start, long count, LongUnaryOperator used) {
        long at = start;
        while (at < start + count) {
            long skip = used.applyAsLong(at % count);
            if (skip == 0) {
                return Optional.of(at % count);
            }
            at += Math.min(skip, count - at % count);
        }
        return Optional.empty();
    }

    /// The subnets that the nodes reach by their interfaces and routes.
    public List<Subnet> nodeSubnets() {
        return latestView.nodes().stream()
                .flatMap(node -> node.description().engine().subnets().stream()).distinct()
                .flatMap(text -> Subnet.parse(text).stream()).toList();
    }

    /// A tunnel number that no network uses. It is part of the bridge's name, so swarms that share
    /// an engine need different ones. The search therefore begins at an offset from their pool.
    public long vxlanId() {
        long start = latestView.index() + pools().getFirst().first() % POOL.size();
        return VXLAN_ID_MIN + firstFree(start % (VXLAN_ID_MAX - VXLAN_ID_MIN),
                VXLAN_ID_MAX - VXLAN_ID_MIN + 1,
                number -> allocations.toUnusedVxlanId(VXLAN_ID_MIN + number)).orElseThrow();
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

    /// An address on each network that a task is to be attached to on a node; empty if one is full.
    Optional<List<TaskNetwork>> attach(Task task, NodeId node) {
        TaskSpec spec = task.spec();
        List<String> kept = kept(task, node);
        List<TaskNetwork> attached = new ArrayList<>();
        for (Network network : networks(spec)) {
            Search search = search(network);
            Optional<String> address =
                    search.reclaim(kept, task, node).or(() -> search.next(SlotRecord.key(task)));
            if (address.isEmpty()) {
                return Optional.empty();
            }
            attached.add(new TaskNetwork(network.withAttachments(List.of()),
                    List.of(address.get())));
        }
        return Optional.of(attached);
    }

    /// The addresses that a task's slot has kept on a node.
    private List<String> kept(Task task, NodeId node) {
        if (latestView.slotRecord(SlotRecord.key(task)).flatMap(SlotRecord::home).isEmpty()) {
            return List.of();
        }
        return latestView.service(task.serviceId())
                .map(service -> SlotState.of(service, Slot.of(task), latestView))
                .map(slot -> new SlotAddresses(slot).forNextTask(node)).orElse(List.of());
    }

    /// Whether an address is reserved for any slot but the one with this key.
    private boolean isReserved(Subnet subnet, long offset, String slotKey) {
        return allocations.slotsWith(subnet, offset).stream()
                .filter(slot -> !slot.key().equals(slotKey)).flatMap(slot -> slot.roles().stream())
                .filter(roles -> roles.current().isPresent() || roles.candidate().isPresent())
                .anyMatch(roles -> latestView.service(roles.service()).isPresent());
    }

    /// The overlay networks among those that a spec names.
    private List<Network> networks(TaskSpec spec) {
        return spec.networks().stream().map(NetworkAttachment::target).distinct()
                .flatMap(target -> latestView.network(target).stream()).filter(Network::isOverlay)
                .toList();
    }

    /// The next free address of the range, with the prefix length; it is in use from now on.
    public Optional<String> address(Network network) {
        return search(network).next(NO_SLOT);
    }

    /// An address that a user has chosen, with the prefix length; empty if it is in use.
    public Optional<String> chosen(Network network, String address) {
        Subnet subnet = network.subnet();
        long offset = subnet.offset(address);
        boolean free = allocations.toUnheldAddress(subnet, offset) == 0
                && !isReserved(subnet, offset, NO_SLOT) && search(network).taken.add(offset);
        return free ? Optional.of(address + "/" + subnet.bits()) : Optional.empty();
    }

    private Search search(Network network) {
        return searches.computeIfAbsent(network.id(), _ -> new Search(network));
    }

    /// The search for addresses on one network. Tasks of a network that was removed count as well:
    /// the user may have made another one with the same subnet.
    private final class Search {
        private final Subnet subnet;
        /// The offset of the range in the subnet, and its number of addresses.
        private final long begin;
        private final long count;
        /// The offsets that are in use although no task or service of the view has them: those of
        /// the gateway, of containers that are not tasks, and those chosen by this search.
        private final TreeSet<Long> taken = new TreeSet<>();
        /// The position in the range at which the search continues.
        private long position;
        /// Whether only addresses of homes and replaced tasks are left. A node that is cut off may
        /// start such a task again before it learns of the replacement.
        private boolean lastResort;

        Search(Network network) {
            subnet = network.subnet();
            Subnet range = network.range();
            begin = Math.max(1, range.first() - subnet.first());
            long end = network.engineRange().filter(range::overlaps).map(Subnet::first)
                    .orElse(range.first() + range.size()) - subnet.first();
            count = Math.max(0, Math.min(end, subnet.size() - 1) - begin);
            position = latestView.index() % Math.max(1, count);
            taken.add(subnet.offset(network.gateway()));
            latestView.attachments(network)
                    .forEach(attachment -> taken.add(subnet.offset(attachment.address())));
        }

        /// Returns the kept address on this network, if the task may have it on the node.
        Optional<String> reclaim(List<String> kept, Task task, NodeId node) {
            Optional<String> found = kept.stream()
                    .filter(address -> Subnet.parse(address).equals(Optional.of(subnet)))
                    .filter(address -> isFreeFor(task, node, subnet.offset(address))).findFirst();
            found.ifPresent(address -> taken.add(subnet.offset(address)));
            return found;
        }

        /// Earlier tasks of the slot on that node may hold the address: they end before it starts.
        /// So may those of a removed node, whose home this host has taken over in a restore.
        ///
        /// Two homes have one address if a slot has taken it while the other was scaled away. It
        /// stays with the slot that still has a task with it.
        private boolean isFreeFor(Task task, NodeId node, long offset) {
            String slotKey = SlotRecord.key(task);
            if (offset < begin || offset >= begin + count || taken.contains(offset)) {
                return false;
            }
            if (allocations.toUnheldAddress(subnet, offset) == 0) {
                return !isReserved(subnet, offset, slotKey) || latestView.tasksIn(Slot.of(task))
                        .stream().flatMap(old -> old.networks().stream())
                        .anyMatch(its -> its.address().equals(subnet.address(offset)));
            }
            return allocations.isHeldOnlyBy(subnet, offset, old ->
                    SlotRecord.key(old).equals(slotKey)
                            && latestView.nodeOf(old).map(Node::id).orElse(node).equals(node));
        }

        /// Returns the next free address. On a full network, a slot that leaves its home takes the
        /// address along once no task holds it.
        Optional<String> next(String slotKey) {
            Optional<Long> free = firstFree(position, count, at -> usedFrom(begin + at, slotKey));
            if (free.isEmpty() && !lastResort) {
                lastResort = true;
                return next(slotKey);
            }
            free.ifPresent(at -> {
                position = at;
                taken.add(begin + at);
            });
            return free.map(at -> subnet.address(begin + at) + "/" + subnet.bits());
        }

        private long usedFrom(long offset, String slotKey) {
            if (taken.contains(offset)) {
                return 1;
            }
            if (!lastResort) {
                return allocations.toUnusedAddress(subnet, offset);
            }
            long held = allocations.toUnheldAddress(subnet, offset);
            return held == 0 && isReserved(subnet, offset, slotKey) ? 1 : held;
        }
    }
}
