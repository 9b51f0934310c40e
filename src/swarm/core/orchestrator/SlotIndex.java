package swarm.core.orchestrator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.store.View;

/// The tasks of one service by slot, and the slots that have to be checked. It makes the cost of
/// one changed task independent of the size of the service. Everything is derived from the view. At
/// first all slots have to be checked.
class SlotIndex {
    private final TreeMap<Slot, List<TaskId>> places = new TreeMap<>();
    private final TreeSet<Slot> dirty = new TreeSet<>();

    void add(Task task) {
        places.computeIfAbsent(Slot.of(task), _ -> new ArrayList<>(1)).add(task.id());
        touch(Slot.of(task));
    }

    void remove(Task task) {
        Slot slot = Slot.of(task);
        List<TaskId> tasks = places.getOrDefault(slot, new ArrayList<>());
        tasks.remove(task.id());
        if (tasks.isEmpty()) {
            places.remove(slot);
        }
        touch(slot);
    }

    void touch(Slot slot) {
        dirty.add(slot);
    }

    void touchAll() {
        dirty.addAll(places.keySet());
    }

    boolean hasDirty() {
        return !dirty.isEmpty();
    }

    /// Removes and returns a slot that has to be checked.
    Slot takeDirty() {
        return dirty.removeFirst();
    }

    /// Returns the tasks of a slot, oldest first.
    List<Task> tasks(Slot slot, View view) {
        return places.getOrDefault(slot, List.of()).stream().map(view::task)
                .flatMap(Optional::stream).sorted(SlotOrder.BY_AGE).toList();
    }
}
