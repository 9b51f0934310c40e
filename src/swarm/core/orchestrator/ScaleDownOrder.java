package swarm.core.orchestrator;

import java.util.Comparator;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.slots.SlotState;

/// The order in which scaling down removes the slots of a service:
/// 1. Slots whose task has no node or a lost one.
/// 2. Slots on the nodes with most slots of this service.
/// 3. Among equals, slots that do not run yet, then higher numbers.
///
/// Slots with data of their own go by their number alone, highest first. Otherwise a scale to 0
/// and back would create other slots than those that were left, with other data. Slots are added
/// one at a time, so that a large service can be read in several steps.
/// (swarmkit manager/orchestrator/replicated: slot sorting)
final class ScaleDownOrder {
    private static final Comparator<Entry> BY_STATE =
            Comparator.comparing((Entry entry) -> !entry.runs()).thenComparing(Entry::slot);

    private record Entry(Slot slot, boolean runs) { }

    /// All slots added, lowest first.
    private final TreeSet<Slot> slots = new TreeSet<>();
    private final TreeSet<Entry> withoutNode = new TreeSet<>(BY_STATE);
    private final TreeMap<NodeId, TreeSet<Entry>> byNode = new TreeMap<>();
    /// The sets of `byNode` that are not empty. The last one has the next slot to remove.
    private final TreeSet<TreeSet<Entry>> fullest = new TreeSet<>(Comparator
            .<TreeSet<Entry>>comparingInt(TreeSet::size).thenComparing(TreeSet::last, BY_STATE));
    /// Whether one of the slots has data.
    private boolean withData;
    /// Whether a slot was taken.
    private boolean begun;

    /// Adds a slot that has tasks. No slot may have been taken yet.
    void add(SlotState slot) {
        Entry entry = new Entry(slot.slot(), slot.isServed());
        slots.add(entry.slot());
        withData |= hasOwnData(slot.view().tasksIn(slot.slot()).getLast(), slot.service());
        Optional<Node> node = slot.current().or(slot::candidate).flatMap(slot.view()::nodeOf);
        if (node.isEmpty() || node.get().down()) {
            withoutNode.add(entry);
            return;
        }
        TreeSet<Entry> here = byNode.computeIfAbsent(node.get().id(), _ -> new TreeSet<>(BY_STATE));
        if (!here.isEmpty()) {
            fullest.remove(here);
        }
        here.add(entry);
        fullest.add(here);
    }

    /// On shared storage, only a template can give each slot data of its own.
    private static boolean hasOwnData(Task task, Service service) {
        return switch (Storage.of(task, service)) {
            case NONE -> false;
            case SHARED -> task.spec().container().namesSlot();
            case LOCAL -> true;
        };
    }

    boolean begun() {
        return begun;
    }

    boolean isEmpty() {
        return slots.isEmpty();
    }

    /// Returns the highest slot that was added and not taken.
    Slot highest() {
        return slots.last();
    }

    /// Removes and returns the next slot to give up.
    Slot take() {
        Slot next;
        if (withData) {
            next = slots.last();
        } else if (withoutNode.isEmpty()) {
            next = takeFromFullest();
        } else {
            next = withoutNode.removeLast().slot();
        }
        slots.remove(next);
        begun = true;
        return next;
    }

    private Slot takeFromFullest() {
        TreeSet<Entry> most = fullest.removeLast();
        Slot slot = most.removeLast().slot();
        if (!most.isEmpty()) {
            fullest.add(most);
        }
        return slot;
    }
}
