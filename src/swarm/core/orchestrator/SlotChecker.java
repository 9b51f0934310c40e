package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.ServiceId;
import swarm.core.model.Slot;
import swarm.core.slots.SlotReconciler;
import swarm.core.slots.SlotState;
import swarm.core.slots.SlotTimers;
import swarm.core.store.Change;
import swarm.core.store.Moment;

/// Checks slots. The planner has no clock, so each check first turns the waits that have ended into
/// facts of the slot, such as the end of a restart delay. Then it lets the planner act. This class
/// keeps the slots' timers, and tells when a slot must be checked again.
final class SlotChecker {
    private record Due(long atMs, Slot slot) { }

    private final RestartRate rate;
    /// The timers that ran at the last check of each slot.
    private final TreeMap<Slot, SlotTimers> running = new TreeMap<>();
    private final TreeSet<Due> due =
            new TreeSet<>(Comparator.comparingLong(Due::atMs).thenComparing(Due::slot));

    SlotChecker(RestartRate rate) {
        this.rate = rate;
    }

    /// Returns the changes that a slot needs now. It must be checked again after them.
    List<Change> check(SlotState stored, boolean wanted, Moment moment) {
        SlotTimers timers = forget(stored.slot()).at(moment.nowMs());
        SlotState slot = new RestartTimes(timers, rate, moment).apply(stored);
        slot = HomeWaiter.apply(slot, timers);
        slot = new UpdateMonitor(slot, timers).apply();
        slot = UpdateMonitor.yieldTurn(VersionProof.apply(slot, timers), timers);
        List<Change> changes = new SlotReconciler(slot, timers, moment).decide(wanted);
        if (wanted && !timers.isEmpty()) {
            running.put(slot.slot(), timers);
            due.add(new Due(timers.deadline(), slot.slot()));
        }
        return changes;
    }

    /// Removes and returns the timers of a slot.
    SlotTimers forget(Slot slot) {
        SlotTimers timers = Optional.ofNullable(running.remove(slot)).orElseGet(SlotTimers::new);
        due.remove(new Due(timers.deadline(), slot));
        return timers;
    }

    /// Drops the timers of a deleted service.
    void forget(ServiceId service) {
        List.copyOf(running.subMap(Slot.numbered(service, -1),
                Slot.numbered(service, Long.MAX_VALUE)).keySet()).forEach(this::forget);
    }

    /// Removes and returns the slots in which a wait has ended.
    List<Slot> takeDue(long now) {
        List<Slot> slots = new ArrayList<>();
        while (deadline() <= now) {
            slots.add(due.removeFirst().slot());
        }
        return slots;
    }

    long deadline() {
        return due.isEmpty() ? NEVER : due.first().atMs();
    }
}
