package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Slot;

/// The phase of each slot that takes part in a [RollingUpdate].
final class SlotPhases {
    /// The phases, in the order in which a slot passes them.
    enum Phase {
        /// The slot has only outdated tasks, and waits for its turn.
        WAITING,
        /// Its new task does not run yet.
        STARTING,
        /// Its new task runs or has failed, and the update's delay is not over.
        DELAYED,
        /// An outdated task remains beside the new one.
        REMAINING,
        /// An outdated task stays, because the new one has failed and is not restarted.
        FAILED,
        DONE
    }

    private final TreeMap<Slot, Phase> phases = new TreeMap<>();
    private final TreeMap<Phase, SortedSet<Slot>> byPhase = new TreeMap<>();
    /// When the delay of each DELAYED slot is over, earliest first.
    private final SequencedMap<Slot, Long> delays = new LinkedHashMap<>();

    Phase of(Slot slot) {
        return phases.getOrDefault(slot, Phase.DONE);
    }

    SortedSet<Slot> in(Phase phase) {
        return byPhase.computeIfAbsent(phase, _ -> new TreeSet<>());
    }

    int size() {
        return phases.size();
    }

    boolean allEnded() {
        return in(Phase.DONE).size() + in(Phase.FAILED).size() == size();
    }

    void set(Slot slot, Phase phase) {
        in(of(slot)).remove(slot);
        delays.remove(slot);
        phases.put(slot, phase);
        in(phase).add(slot);
    }

    void delay(Slot slot, long untilMs) {
        set(slot, Phase.DELAYED);
        delays.put(slot, untilMs);
    }

    /// Ends the delays that are over, and returns their slots, which must be checked again.
    List<Slot> endDelays(long now) {
        List<Slot> slots = new ArrayList<>();
        while (deadline() <= now) {
            slots.add(delays.firstEntry().getKey());
            set(slots.getLast(), Phase.REMAINING);
        }
        return slots;
    }

    long deadline() {
        return delays.isEmpty() ? NEVER : delays.firstEntry().getValue();
    }
}
