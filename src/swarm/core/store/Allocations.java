package swarm.core.store;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import swarm.core.model.Network;
import swarm.core.model.PortConfig;
import swarm.core.model.Service;
import swarm.core.model.SlotRecord;
import swarm.core.model.StoredObject;
import swarm.core.model.Subnet;
import swarm.core.model.Task;
import swarm.core.store.IndexTree.Key;

/// The addresses, subnets, tunnel numbers and ports that the objects of a view use. A search for
/// a free number skips a run of used ones in logarithmic time. The allocators decide where to
/// search; a result may lie beyond the end of their range.
///
/// A task that holds its addresses also uses its networks' subnets and tunnel numbers, even after
/// the removal of a network.
public final class Allocations {
    private final Tables tables;

    Allocations(Tables tables) {
        this.tables = tables;
    }

    /// Returns the distance from an offset in a subnet to the next address that no service, task
    /// or slot has; 0 for that address itself.
    public long toUnusedAddress(Subnet subnet, long offset) {
        return tables.of(Index.ADDRESSES).distanceToGap(Index.address(subnet, offset));
    }

    /// The same for an address that no service has and no task holds.
    public long toUnheldAddress(Subnet subnet, long offset) {
        return tables.of(Index.HELD_ADDRESSES).distanceToGap(Index.address(subnet, offset));
    }

    /// Returns whether no service has an address, and only tasks that pass a test hold it.
    public boolean isHeldOnlyBy(Subnet subnet, long offset, Predicate<Task> test) {
        Table<Task> tasks = new Table<>(tables, StoredObject.Kind.TASK, Task.class);
        return tables.of(Index.HELD_ADDRESSES).find(Index.address(subnet, offset), tasks::find)
                .stream().allMatch(holder -> holder.filter(test).isPresent());
    }

    /// Returns the records of the slots that have an address at their home, wanted or not.
    public List<SlotRecord> slotsWith(Subnet subnet, long offset) {
        Table<SlotRecord> slots = new Table<>(tables, StoredObject.Kind.SLOT, SlotRecord.class);
        return tables.of(Index.ADDRESSES).find(Index.address(subnet, offset), slots::find).stream()
                .flatMap(Optional::stream).toList();
    }

    /// Returns the distance from a tunnel number to the next unused one.
    public long toUnusedVxlanId(long id) {
        return tables.of(Index.VXLAN_IDS).distanceToGap(Key.of(id));
    }

    /// Returns the distance from a published port to the next unused one of its protocol.
    public long toUnusedPort(PortConfig port) {
        return tables.of(Index.SERVICES_BY_PORT).distanceToGap(key(port));
    }

    /// Returns the services that publish the same number and protocol as a port.
    public List<Service> publishers(PortConfig port) {
        return new Table<>(tables, StoredObject.Kind.SERVICE, Service.class)
                .find(Index.SERVICES_BY_PORT, key(port));
    }

    /// Returns a number of addresses from a subnet's first on in which every subnet of its size
    /// overlaps a used one; 0 if the subnet is free.
    public long usedFrom(Subnet subnet) {
        IndexTree used = tables.of(Index.SUBNETS);
        for (int bits = 0; bits <= Integer.SIZE; bits++) {
            Subnet first = new Subnet(subnet.first(), bits);
            if (used.count(Index.subnet(first), end(subnet, bits)) > 0) {
                return bits > subnet.bits() ? subnet.size() : first.first() - subnet.first()
                        + used.distanceToGap(Index.subnet(first)) * first.size();
            }
        }
        return 0;
    }

    /// Returns a network whose subnet overlaps this one.
    public Optional<Network> networkIn(Subnet subnet) {
        Table<Network> networks = new Table<>(tables, StoredObject.Kind.NETWORK, Network.class);
        return IntStream.rangeClosed(0, Integer.SIZE).boxed().flatMap(bits -> networks.between(
                Index.NETWORKS_BY_SUBNET, Index.subnet(new Subnet(subnet.first(), bits)),
                end(subnet, bits))).findFirst();
    }

    /// Returns the key after the last subnet with this prefix length that overlaps a subnet.
    private static Key end(Subnet subnet, int bits) {
        return Index.subnet(subnet.part(subnet.size() - 1, bits)).plus(1);
    }

    private static Key key(PortConfig port) {
        return new Key(port.protocolOrTcp(), port.publishedPort());
    }
}
