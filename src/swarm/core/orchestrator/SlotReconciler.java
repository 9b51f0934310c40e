package swarm.core.orchestrator;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import swarm.core.model.DataWait;
import swarm.core.model.Node;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.slots.NewTask;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.Moment;

/// Decides the next change in one slot, of a service of any mode. The first step that applies is
/// taken, and the slot is then checked again:
///
/// 1. A task that has ended or is evicted is replaced, as its restart policy allows.
/// 2. A task on a node that is down gets a replacement, and stays wanted.
/// 3. The tasks that are no longer needed stop; see [Handover].
/// 4. A task that has to leave its node gets a replacement.
/// 5. A replacement starts once its delay is over and the old tasks allow it.
///
/// Departs: Docker shuts down the tasks of an unreachable node at once. Here the task that is first
/// reported running is kept, so a node that was only disconnected for a while loses nothing.
final class SlotReconciler {
    private final SlotState slot;
    private final List<Task> wanted;
    private final Handover handover;
    private final Restarter restarter;
    private final Moment moment;

    SlotReconciler(SlotState slot, TaskTimers timers, Restarter restarter, Moment moment) {
        this.slot = slot;
        this.wanted = slot.wanted();
        this.handover = new Handover(slot, timers, moment.nowMs());
        this.restarter = restarter;
        this.moment = moment;
    }

    /// Returns the changes that the slot needs now. A slot on a node that takes no tasks gets none.
    List<Change> decide() {
        if (wanted.isEmpty()) {
            return List.of();
        }
        boolean open = slot.slot().node().flatMap(slot.view()::node).map(Node::schedulableAsHome)
                .orElse(true);
        List<Supplier<List<Change>>> steps = !open ? List.of(this::stopSuperfluous)
                : List.of(this::restart, this::replaceLost, this::stopSuperfluous, this::relocate);
        for (Supplier<List<Change>> step : steps) {
            List<Change> changes = step.get();
            if (!changes.isEmpty()) {
                return changes;
            }
        }
        Task last = wanted.getLast();
        if (last.desiredState() == TaskState.READY && !isDelayed(last) && handover.mayStart(last)) {
            restarter.allowStart(last, moment);
        }
        return List.of();
    }

    /// A task that already has a successor is only shut down. One that ends before its start is
    /// replaced after its delay, which prevents a busy loop. If the oldest task has done the
    /// slot's work, its replacements are not needed. To replace a prepared task is no restart.
    private List<Change> restart() {
        List<Change> changes = new ArrayList<>();
        for (Task task : wanted) {
            if ((task.state().terminal() || handover.isEvicted(task) || handover.isOutlived(task))
                    && !isDelayed(task)) {
                changes.add(new Change.TaskUpdate(task.withDesired(TaskState.SHUTDOWN)));
                boolean unused = task.desiredState() == TaskState.READY && !task.state().terminal();
                if (task == wanted.getLast() && (unused || slot.mayRestart(task))) {
                    changes.add(restarter.successor(slot, task, moment));
                } else if (task.state() == TaskState.COMPLETE && !slot.mayRestart(task)
                        && task == wanted.getFirst() && !handover.isOutdated(task)) {
                    wanted.stream().skip(1).map(SlotReconciler::remove).forEach(changes::add);
                    break;
                }
            }
        }
        return changes;
    }

    private boolean isDelayed(Task task) {
        return task.desiredState() == TaskState.READY && !handover.timers()
                .reached(restarter.startAtMs(task, moment), slot.slot(), moment.nowMs());
    }

    /// Creates another replacement if all current tasks are unreachable, and removes the earlier
    /// replacements. An outdated task beside them is ignored. With data, the scheduler makes the
    /// replacement wait. A job waits here, because its work would be done twice.
    private List<Change> replaceLost() {
        Task last = wanted.getLast();
        if (!handover.isUnreachable(last) || !slot.mayRestart(last) || hasGivenUp()) {
            return List.of();
        }
        List<Task> current = wanted.stream().filter(task -> !handover.isOutdated(task)).toList();
        List<Task> lost = current.isEmpty() ? wanted : current;
        if (!lost.stream().allMatch(task -> handover.isUnreachable(task)
                || handover.outlastsDrain(task) || handover.isMisplaced(task))
                || last.jobIteration().isPresent() && !slot.storage(last).hasData() && !handover
                        .passed(last, DataWait.of(slot.service().spec(), Storage.SHARED).ms())) {
            return List.of();
        }
        List<Change> changes = new ArrayList<>(List.of(create(last.desiredState())));
        lost.stream().skip(1).forEach(task -> changes.add(remove(task)));
        return changes;
    }

    /// A replacement that was not needed after all is removed, and leaves no history.
    private List<Change> stopSuperfluous() {
        List<Task> superfluous = handover.superfluous();
        return superfluous.stream().map(task -> !handover.isOutdated(task) && superfluous
                .containsAll(wanted.subList(wanted.indexOf(task), wanted.size())) ? remove(task)
                : new Change.TaskUpdate(task.withDesired(TaskState.SHUTDOWN))).toList();
    }

    /// A replacement that is to start at once cannot have the room of a task that stops first. So
    /// it is replaced in turn, by one that is only prepared.
    private List<Change> relocate() {
        Task last = wanted.getLast();
        if (handover.outlastsDrain(last)) {
            return List.of(create(TaskState.RUNNING));
        }
        if (handover.isMisplaced(last) && !handover.awaitsRollback(last) && !hasGivenUp()) {
            return List.of(create(TaskState.READY));
        }
        boolean blocked = last.state() == TaskState.PENDING && !handover.isOutdated(last)
                && last.desiredState() != TaskState.READY
                && wanted.stream().anyMatch(handover::stopsFirst);
        return blocked ? List.of(remove(last), create(TaskState.READY)) : List.of();
    }

    /// Returns whether the replacements of the wanted task have used up their attempts.
    private boolean hasGivenUp() {
        Task newest = slot.last();
        return newest.shouldStop() && slot.record().isOnProbation(newest)
                && !slot.mayRestart(newest) && !handover.isOutdated(newest);
    }

    private Change create(TaskState desired) {
        return NewTask.create(slot.slot(), slot.service(), desired, slot.view(), moment);
    }

    private static Change remove(Task task) {
        return new Change.TaskUpdate(task.withDesired(TaskState.REMOVE));
    }
}
