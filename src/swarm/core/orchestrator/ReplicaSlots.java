package swarm.core.orchestrator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.slots.NewTask;
import swarm.core.store.ControlLoop;
import swarm.core.store.View;

/// The slots of one service, divided into those that count as replicas (live) and the others.
final class ReplicaSlots extends DirtySlots {
    /// Slots that count as replicas, as of their last check.
    private final TreeSet<Slot> live = new TreeSet<>();
    /// Slots that have tasks but do not count as replicas, as of their last check.
    private final TreeSet<Slot> dead = new TreeSet<>();
    /// The live slots of a job whose task is still expected to complete.
    final TreeSet<Slot> running = new TreeSet<>();
    /// The order in which the service gives up slots after it was scaled down. Dropped when the
    /// service changes.
    Optional<ScaleDownOrder> leaving = Optional.empty();
    /// Lower bound of the free slot numbers: every slot below it is live.
    private long free = 1;

    ReplicaSlots(ServiceId service) {
        super(service);
    }

    /// Stores the result of checking a slot. It is `empty` if all its tasks are being removed.
    void settle(Slot slot, boolean counts, boolean empty) {
        live.remove(slot);
        dead.remove(slot);
        if (counts) {
            live.add(slot);
            return;
        }
        free = Math.min(free, Math.max(slot.slot(), 1));
        if (!empty) {
            dead.add(slot);
        }
    }

    /// Has the live slot checked, if there is just one.
    void touchOnlyReplica() {
        if (live.size() == 1) {
            touch(live.first());
        }
    }

    int liveCount() {
        return live.size();
    }

    boolean isLive(Slot slot) {
        return live.contains(slot);
    }

    /// Returns the lowest live slot above this one.
    Optional<Slot> liveAfter(Slot slot) {
        return Optional.ofNullable(live.higher(slot));
    }

    /// Returns at most `most` slots that have tasks but do not count as replicas.
    List<Slot> dead(int most) {
        return dead.stream().limit(most).toList();
    }

    /// Returns the `count` lowest slots that are not live.
    List<Slot> free(long count) {
        while (isLive(Slot.numbered(service, free))) {
            free++;
        }
        List<Slot> found = new ArrayList<>();
        for (long number = free; found.size() < count; number++) {
            Slot slot = Slot.numbered(service, number);
            if (!isLive(slot)) {
                found.add(slot);
            }
        }
        return found;
    }

    /// Returns `count` slots that are not live, first those that have a home with the service's
    /// data. So a service with a gap in its slots gets the same ones again.
    List<Slot> freeWithDataFirst(long count, Service owner, View view) {
        return Stream.concat(withData(owner, view), free(count).stream()).distinct().limit(count)
                .toList();
    }

    /// Returns none for a service with more records than one step may read.
    private Stream<Slot> withData(Service owner, View view) {
        List<SlotRecord> records =
                view.slotRecordTable().withIdPrefix(SlotRecord.keyPrefix(owner.spec().name()));
        if (records.size() > ControlLoop.CHECKS_MAX) {
            return Stream.empty();
        }
        return records.stream().filter(record -> record.home().isPresent())
                .flatMap(record -> record.slotIn(owner).filter(slot -> !isLive(slot)
                        && record.isMountedBy(NewTask.sample(slot, owner, view))).stream())
                .sorted();
    }
}
