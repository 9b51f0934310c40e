package swarm.core.slots;

import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import swarm.core.model.ServiceMode;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.WrittenData;

/// The tasks whose end a slot's next task may have to await. `next` is a sample of that task.
record Predecessors(SlotState slot, Task next) {
    /// Returns the slot's tasks, and these among the tasks that are being removed:
    /// - its own, as after a scale to 0 and back;
    /// - those with its data, also of an earlier service of the same name.
    Collection<Task> all() {
        TreeMap<TaskId, Task> all = new TreeMap<>();
        if (slot.storage(next).hasData()) {
            slot.view().tasksWithData(slot.record().key()).stream()
                    .filter(old -> old.desiredState() != TaskState.READY && hasSameData(old))
                    .forEach(old -> all.put(old.id(), old));
        }
        scaledAway().forEach(old -> all.put(old.id(), old));
        slot.tasks().forEach(task -> all.put(task.id(), task));
        return all.values();
    }

    /// Returns whether an old task may write to the data of the next one.
    boolean hasSameData(Task old) {
        return slot.storage(next).hasData() && slot.view().nodeOf(old)
                .filter(node -> WrittenData.mayBeSame(next, old, node)).isPresent();
    }

    /// Returns the removed tasks that a new replica follows. The only replica of a service may have
    /// had another number before.
    private List<Task> scaledAway() {
        if (slot.last().isPresent() || !(slot.service().spec().modeOrReplicated()
                instanceof ServiceMode.Replicated mode)) {
            return List.of();
        }
        boolean isOnlyReplica = mode.replicas().orElse(1L) == 1 && slot.candidate().isPresent();
        Collection<Task> tasks = isOnlyReplica ? slot.view().tasksOf(slot.service().id())
                : slot.view().tasksIn(slot.slot());
        return tasks.stream().filter(old -> old.desiredState() == TaskState.REMOVE).toList();
    }
}
