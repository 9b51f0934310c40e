package swarm.core.api;

import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.SlotRoles;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.replies.TaskError;
import swarm.core.slots.NewTask;
import swarm.core.slots.SlotFacts;
import swarm.core.slots.SlotState;
import swarm.core.slots.VersionStep;
import swarm.core.store.View;

/// Translates a task's role in its slot into the terms of Docker's clients.
final class ShownTask {
    private ShownTask() { }

    /// Returns the desired state that clients see. Every task is stored as READY until it may
    /// start. Docker shows that only during a restart delay, and if an old task stops first.
    static TaskState desiredState(View view, Task task) {
        if (hasCompletedJobLate(view, task)) {
            return TaskState.COMPLETE;
        }
        if (task.desiredState() != TaskState.READY) {
            return task.desiredState();
        }
        Optional<SlotState> slot = slot(view, task);
        if (slot.isEmpty() || isHeldBack(slot.get())) {
            return TaskState.READY;
        }
        return task.jobIteration().isPresent() ? TaskState.COMPLETE : TaskState.RUNNING;
    }

    /// A client that waits for a job must also count a result that came after the order to stop.
    private static boolean hasCompletedJobLate(View view, Task task) {
        boolean late = task.jobIteration().isPresent() && task.state() == TaskState.COMPLETE
                && task.desiredState() == TaskState.SHUTDOWN;
        return late && slot(view, task).flatMap(SlotState::last).map(Task::id)
                .equals(Optional.of(task.id()));
    }

    private static boolean isHeldBack(SlotState slot) {
        SlotFacts facts = SlotFacts.untimed(slot);
        boolean keepsVersion = facts.next().specVersion().equals(slot.roles().own().version());
        if (keepsVersion && slot.roles().restarts().phase() == SlotRoles.Phase.DELAYED) {
            return true;
        }
        if (slot.current().isPresent()) {
            boolean lost = slot.view().nodeOf(slot.current().get()).map(Node::down).orElse(true);
            return !lost && facts.planner().currentStopsFirst();
        }
        boolean stopsFirst = !facts.startsFirst() || slot.storage(facts.next()).hasData();
        return stopsFirst && facts.stopping().stream()
                .anyMatch(old -> slot.view().nodeOf(old).filter(Node::reports).isPresent());
    }

    /// Returns whether the service's present spec needs no other task. A rollback also replaces a
    /// task that fits the spec, to return its slot to its data.
    static boolean isUpToDate(View view, Task task) {
        Optional<Service> service = view.service(task.serviceId());
        if (service.isEmpty() || NewTask.isOutdated(task, service.get(), view)) {
            return false;
        }
        if (task.shouldStop() || task.specVersion().equals(service.get().specVersion())) {
            return true;
        }
        SlotState slot =
                new VersionStep(SlotState.of(service.get(), Slot.of(task), view)).anticipated();
        boolean isCurrent = slot.roles().current().equals(Optional.of(task.id()));
        return !(isCurrent && slot.isOutdated());
    }

    /// Returns the members of a task that describe its error, with this status.
    static TaskError error(View view, Task task, TaskStatus status) {
        return new TaskError(task.key(), slotNumber(task), nodeId(task), desiredState(view, task),
                TaskError.Status.of(status));
    }

    /// The slots of jobs count from 0.
    static long slotNumber(Task task) {
        return Math.max(0, task.slot() - (task.jobIteration().isPresent() ? 1 : 0));
    }

    static String nodeId(Task task) {
        return task.nodeId().map(NodeId::text).orElse("");
    }

    /// Returns a task's slot; empty if its service was removed.
    static Optional<SlotState> slot(View view, Task task) {
        return view.service(task.serviceId())
                .map(service -> SlotState.of(service, Slot.of(task), view));
    }
}
