package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Replaces tasks that ended or lost their node. The replacement is created at once with desired
/// state READY, so that it is scheduled and prepared during the restart delay. It starts when the
/// delay is over and the old task has stopped, or after one minute. If it fails before its start,
/// it is replaced only after the delay, which prevents a busy loop.
/// (swarmkit manager/orchestrator/restart)
public final class Restarter {
    private static final long NANOS_PER_MS = 1_000_000;
    /// Maximum time that a replacement waits for the old task to stop.
    static final long OLD_TASK_MS = 60_000;
    /// Interval between the checks of a start that an update holds back.
    private static final long HELD_MS = 250;

    /// A delayed start. After the delay it also waits for the end of task
    /// `old`, until `latest` at most.
    private record Start(Optional<TaskId> old, long latest) { }

    /// The time at which a start is checked.
    private record Due(long at, TaskId task) implements Comparable<Due> {
        @Override public int compareTo(Due other) {
            return at != other.at ? Long.compare(at, other.at) : task.compareTo(other.task);
        }
    }

    private final RestartHistory restartHistory = new RestartHistory();
    private final RestartRate rate = new RestartRate();
    private final TreeMap<TaskId, Start> starts = new TreeMap<>();
    private final TreeSet<Due> queue = new TreeSet<>();
    /// Starts that wait for another task to end, by that task. Only those whose delay is over.
    private final TreeMap<TaskId, TaskId> waiting = new TreeMap<>();

    RestartHistory restarts() {
        return restartHistory;
    }

    /// Schedules the start of a replacement that a former leader created. Its delay
    /// counts from its last status.
    void resume(Task task, Moment moment) {
        long passed = Duration.between(task.status().timestamp(), moment.wallClock()).toMillis();
        long delay = task.spec().restart().delayNs() / NANOS_PER_MS;
        long left = Math.clamp(delay - passed, 0, delay);
        long dueAt = rate.startAt(task, moment.nowMs() + left, moment);
        put(task.id(), new Start(Optional.empty(), dueAt), dueAt);
    }

    /// Returns whether a task waits for its start. If it ends before, it is
    /// replaced only after that time.
    boolean waits(TaskId task) {
        return starts.containsKey(task);
    }

    /// Shuts a task down and creates its replacement if the policy allows one.
    Transaction replace(Service service, Task task, View view, Moment moment) {
        List<Change> changes = new ArrayList<>();
        changes.add(new Change.TaskUpdate(task.withDesired(TaskState.SHUTDOWN)));
        if (restartHistory.shouldRestart(task)) {
            changes.add(successor(service, task, view, moment));
            restartHistory.add(task, moment.wallClock());
        }
        return Transaction.of(changes);
    }

    private Change successor(Service service, Task task, View view, Moment moment) {
        Change.Create made = NewTask.create(Slot.of(task), service, TaskState.READY, view, moment);
        boolean ownEnd = task.nodeId().isEmpty() || view.nodeOf(task)
                .filter(node -> !node.invalid() && node.engineError().isEmpty()).isPresent();
        long delay = ownEnd ? task.spec().restart().delayNs() / NANOS_PER_MS : 0;
        long dueAt = rate.startAt(task, moment.nowMs() + delay, moment);
        put(new TaskId(made.object().key()),
                new Start(Optional.of(task.id()), dueAt + OLD_TASK_MS), dueAt);
        return made;
    }

    /// Delays the start of a task that an update created until its predecessor has stopped.
    void startAfter(TaskId task, TaskId old, Moment moment) {
        put(task, new Start(Optional.of(old), moment.nowMs() + OLD_TASK_MS), moment.nowMs());
    }

    private void put(TaskId task, Start start, long at) {
        starts.put(task, start);
        queue.add(new Due(at, task));
    }

    /// Checks the start that waits for this task, which has stopped or is on a node that changed.
    void stopped(TaskId old) {
        Optional.ofNullable(waiting.remove(old)).ifPresent(task -> queue.add(new Due(0, task)));
    }

    /// Returns the starts that are due, at most one batch. A replacement that has already ended is
    /// started too: only then is it replaced in turn. A task that is `held` waits, but no longer
    /// than for an old task.
    List<Transaction> due(View view, Moment moment, Predicate<Task> held) {
        List<Transaction> due = new ArrayList<>();
        while (!queue.isEmpty() && queue.first().at() <= moment.nowMs()
                && due.size() < ControlLoop.BATCH_CHANGES) {
            TaskId id = queue.pollFirst().task();
            Optional<Task> task = view.task(id).filter(t -> t.desiredState() == TaskState.READY);
            Start start = starts.getOrDefault(id, new Start(Optional.empty(), 0));
            if (moment.nowMs() < start.latest() && task.filter(held).isPresent()) {
                queue.add(new Due(moment.nowMs() + HELD_MS, id));
            } else if (task.isEmpty() || ready(start, view, moment)) {
                starts.remove(id);
                start.old().ifPresent(waiting::remove);
                task.ifPresent(t -> due.add(Transaction.updateTask(t.withDesired(
                        t.jobIteration().isPresent() ? TaskState.COMPLETE : TaskState.RUNNING))));
            } else {
                start.old().ifPresent(old -> waiting.put(old, id));
                queue.add(new Due(start.latest(), id));
            }
        }
        return due;
    }

    /// Returns the earliest time at which a start may be due.
    long deadline() {
        return queue.isEmpty() ? NEVER : queue.first().at();
    }

    /// Returns whether a start need not wait for its old task. The end of a task will not be
    /// reported soon if its node is down or removed, or if it has none.
    private static boolean ready(Start start, View view, Moment moment) {
        Optional<Task> old = start.old().flatMap(view::task);
        return moment.nowMs() >= start.latest() || old.isEmpty() || old.get().state().terminal()
                || view.nodeOf(old.get()).map(Node::down).orElse(true);
    }
}
