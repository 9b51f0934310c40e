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
    /// After [#touchAll], this slot and all later ones have to be checked too.
    private Optional<Slot> sweep = Optional.empty();

    void add(Task task) {
        put(task);
        touch(Slot.of(task));
    }

    void remove(Task task) {
        forget(task);
        touch(Slot.of(task));
    }

    /// Adds a task without touching its slot.
    void put(Task task) {
        places.computeIfAbsent(Slot.of(task), _ -> new ArrayList<>(1)).add(task.id());
    }

    /// Removes a task without touching its slot.
    void forget(Task task) {
        Slot slot = Slot.of(task);
        List<TaskId> tasks = places.getOrDefault(slot, new ArrayList<>());
        tasks.remove(task.id());
        if (tasks.isEmpty()) {
            places.remove(slot);
        }
    }

    void touch(Slot slot) {
        dirty.add(slot);
    }

    void touchAll() {
        sweep = places.isEmpty() ? Optional.empty() : Optional.of(places.firstKey());
    }

    boolean hasDirty() {
        return !dirty.isEmpty() || sweep.isPresent();
    }

    /// Removes and returns the lowest slot that has to be checked.
    Slot takeDirty() {
        sweep.filter(next -> dirty.isEmpty() || next.compareTo(dirty.first()) <= 0)
                .ifPresent(next -> {
                    dirty.add(next);
                    sweep = Optional.ofNullable(places.higherKey(next));
                });
        return dirty.removeFirst();
    }

    /// Returns the number of tasks in a slot.
    int size(Slot slot) {
        return places.getOrDefault(slot, List.of()).size();
    }

    /// Returns the tasks of a slot, oldest first.
    List<Task> tasks(Slot slot, View view) {
        return places.getOrDefault(slot, List.of()).stream().map(view::task)
                .flatMap(Optional::stream).sorted(SlotOrder.BY_AGE).toList();
    }
}
