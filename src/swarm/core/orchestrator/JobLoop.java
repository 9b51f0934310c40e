package swarm.core.orchestrator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import swarm.core.model.DataLocation;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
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

    @Override List<Transaction> reconcile(Service job, View view, Moment moment) {
        Optional<Version> iteration = job.jobStatus().map(Service.JobStatus::jobIteration);
        List<Transaction> wanted = new ArrayList<>();
        List<Task> present = new ArrayList<>();
        for (Task task : view.tasksOf(job.id())) {
            if (task.jobIteration().equals(iteration) && task.desiredState() != TaskState.REMOVE) {
                present.add(task);
            } else if (wanted.size() < BATCH_CHANGES / 2 && !task.state().terminal()
                    && task.desiredState() != TaskState.REMOVE) {
                wanted.add(Transaction.updateTask(task.withDesired(TaskState.REMOVE)));
            }
        }
        TreeMap<Slot, List<Task>> places = Slot.group(present);
        List<Transaction> standIns = places.values().stream()
                .flatMap(slot -> standIn(job, slot, view, moment)).limit(BATCH_CHANGES).toList();
        if (!standIns.isEmpty()) {
            return standIns;
        }
        places.values().removeIf(tasks -> mayFollow(tasks.getLast()));
        List<Task> running = places.values().stream().map(List::getLast)
                .filter(JobLoop::runs).toList();
        for (Task task : running) {
            if (wanted.size() >= BATCH_CHANGES / 2 || restarter.waits(task.id())) {
                continue;
            }
            if (task.state().failure()) {
                wanted.add(restarter.replace(job, task, view, moment));
            } else if (task.state().terminal() || sentAway(task, view)) {
                wanted.add(Transaction.updateTask(task.withDesired(TaskState.SHUTDOWN)));
            }
        }
        if (wanted.isEmpty()) {
            places(job, view).filter(slot -> !places.containsKey(slot))
                    .limit(Math.clamp(atOnce(job) - running.size(), 0, BATCH_CHANGES / 2))
                    .forEach(slot -> wanted.add(Transaction.of(
                            NewTask.create(slot, job, TaskState.COMPLETE, view, moment))));
        }
        return wanted;
    }

    /// Returns the changes that keep a task with data while its node is down. Its replacement
    /// waits in the scheduler. The task is shut down only if that runs before the node returns.
    private static Stream<Transaction> standIn(Service job, List<Task> slot, View view,
            Moment moment) {
        List<Task> tasks = slot.stream().dropWhile(task -> !runs(task) || task.state().terminal()
                || !DataLocation.isKeptFor(task)).toList();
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
        TaskState last = tasks.getLast().state();
        if (last == TaskState.RUNNING || last == TaskState.COMPLETE
                || !awaited && sentAway(first, view)) {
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

    private static Stream<Slot> places(Service job, View view) {
        return job.spec().modeOrReplicated() instanceof ServiceMode.ReplicatedJob mode
                ? LongStream.rangeClosed(1, mode.totalCompletions().orElse(1L))
                        .mapToObj(slot -> Slot.numbered(job.id(), slot))
                : view.nodes().stream().filter(node -> node.schedulable()
                        && job.spec().taskTemplate().allows(node))
                        .map(node -> Slot.on(node.id(), job.id()));
    }

    private static long atOnce(Service job) {
        return job.spec().modeOrReplicated() instanceof ServiceMode.ReplicatedJob mode
                ? mode.maxConcurrent().orElse(1L) : Long.MAX_VALUE;
    }
}
