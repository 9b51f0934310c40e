package swarm.core.orchestrator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.store.Moment;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Runs jobs to completion: a limited number of slots at a time, or one task on each node that
/// satisfies the constraints. A slot is done when one of its tasks completed. It is given up when a
/// task failed and may not be restarted. Any change of the spec starts a new iteration; tasks of
/// the previous one are removed. (swarmkit manager/orchestrator/jobs)
public final class JobLoop extends ServiceLoop {
    /// Creates a loop whose replacement tasks are started by this restarter.
    public JobLoop(Restarter restarter) {
        super(restarter);
    }

    @Override boolean mine(Service service) {
        return service.jobStatus().isPresent();
    }

    /// A slot is live if it needs no further task for now.
    @Override List<Transaction> reconcile(Service job, Slot slot, ReplicaSlots slots, View view,
            Moment moment) {
        Optional<Version> iteration = job.jobStatus().map(Service.JobStatus::jobIteration);
        List<Task> tasks = slots.tasks(slot, view);
        List<Task> present = tasks.stream().filter(task -> task.jobIteration().equals(iteration)
                && task.desiredState() != TaskState.REMOVE).toList();
        boolean live = !present.isEmpty() && !mayFollow(present.getLast());
        slots.settle(slot, live, true);
        slots.running.remove(slot);
        List<Transaction> wanted = new ArrayList<>(standIn(job, present, view, moment).toList());
        if (live && runs(present.getLast())) {
            slots.running.add(slot);
            if (wanted.isEmpty()) {
                end(job, present.getLast(), view, moment).ifPresent(wanted::add);
            }
        }
        wanted.addAll(remove(tasks.stream().filter(task -> !task.state().terminal()
                && !task.jobIteration().equals(iteration)).toList()));
        boolean open = slot.node().flatMap(view::node).filter(node -> node.schedulable()
                && job.spec().taskTemplate().allows(node)).isPresent();
        return wanted.isEmpty() && open && !live ? List.of(create(job, slot, view, moment))
                : wanted;
    }

    @Override List<Transaction> scale(Service job, ReplicaSlots slots, int room, View view,
            Moment moment) {
        if (!(job.spec().modeOrReplicated() instanceof ServiceMode.ReplicatedJob mode)) {
            return List.of();
        }
        long more = Math.clamp(mode.maxConcurrent().orElse(1L) - slots.running.size(), 0, room);
        return slots.free(more).stream()
                .filter(slot -> slot.slot() <= mode.totalCompletions().orElse(1L))
                .map(slot -> create(job, slot, view, moment)).toList();
    }

    private static Transaction create(Service job, Slot slot, View view, Moment moment) {
        return Transaction.of(NewTask.create(slot, job, TaskState.COMPLETE, view, moment));
    }

    /// Returns the change for a task that is expected to complete, if it no longer can.
    private Optional<Transaction> end(Service job, Task task, View view, Moment moment) {
        if (restarter.waits(task.id())) {
            return Optional.empty();
        }
        if (task.state().failure()) {
            return Optional.of(restarter.replace(job, task, view, moment));
        }
        if (task.state().terminal() || sentAway(task, view)) {
            return Optional.of(Transaction.updateTask(task.withDesired(TaskState.SHUTDOWN)));
        }
        return Optional.empty();
    }

    /// Returns the changes that keep a task with data while its node is down. Its replacement
    /// waits in the scheduler. The task is shut down only if that completes before the node
    /// returns, or proves itself; see [Handover].
    private static Stream<Transaction> standIn(Service job, List<Task> slot, View view,
            Moment moment) {
        List<Task> tasks = slot.stream().dropWhile(task -> !runs(task) || task.state().terminal()
                || !Storage.of(task, job).hasData()).toList();
        if (tasks.isEmpty()) {
            return Stream.empty();
        }
        Task first = tasks.getFirst();
        boolean awaited = view.nodeOf(first).filter(node -> node.down() && !node.drained())
                .isPresent();
        if (tasks.size() == 1) {
            return !awaited ? Stream.empty() : Stream.of(Transaction.of(
                    NewTask.create(Slot.of(first), job, TaskState.COMPLETE, view, moment)));
        }
        if (tasks.getLast().state() == TaskState.COMPLETE || !awaited && sentAway(first, view)) {
            return Stream.of(Transaction.updateTask(first.withDesired(TaskState.SHUTDOWN)));
        }
        return awaited ? Stream.empty() : tasks.stream().skip(1)
                .map(task -> Transaction.updateTask(task.withDesired(TaskState.REMOVE)));
    }

    /// Returns whether the task is still expected to complete.
    private static boolean runs(Task task) {
        return task.state() != TaskState.COMPLETE && !task.shouldStop();
    }

    /// Returns whether the slot needs another task because its newest one was shut down before it
    /// completed. If that task failed in the meantime, the restart policy must allow another one.
    private boolean mayFollow(Task task) {
        return !runs(task) && task.state() != TaskState.COMPLETE
                && (!task.state().failure() || restarter.restarts().shouldRestart(task));
    }

    /// Returns whether the task has lost its node. A global job's task
    /// stays on an unreachable node.
    private static boolean sentAway(Task task, View view) {
        return task.nodeId().isPresent() && view.nodeOf(task)
                .map(node -> task.slot() > 0 ? node.invalid() : node.drained()).orElse(true);
    }
}
