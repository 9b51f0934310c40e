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
import swarm.core.model.UpdateConfig;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Replaces tasks that ended or lost their node. The replacement is created at once with desired
/// state READY, so that it is scheduled and prepared during the restart delay. It starts when the
/// delay is over and, unless the service's order is start-first, the old tasks of its slot have
/// stopped. If it fails before its start, it is replaced only after the delay, which prevents a
/// busy loop. (swarmkit manager/orchestrator/restart)
///
/// Departs: Docker waits one minute for the last old task, whatever its grace period.
public final class Restarter {
    private static final long NANOS_PER_MS = 1_000_000;
    /// Maximum time that a replacement waits for an old task beyond that task's grace period.
    private static final long OLD_TASK_MS = 60_000;
    /// Interval between the checks of a start that an update holds back.
    private static final long HELD_MS = 250;

    /// The time at which a start is checked.
    private record Due(long at, TaskId task) implements Comparable<Due> {
        @Override public int compareTo(Due other) {
            return at != other.at ? Long.compare(at, other.at) : task.compareTo(other.task);
        }
    }

    private final RestartHistory restartHistory = new RestartHistory();
    private final RestartRate rate = new RestartRate();
    /// When the delay of each start is over, in monotonic ms.
    private final TreeMap<TaskId, Long> starts = new TreeMap<>();
    private final TreeSet<Due> queue = new TreeSet<>();
    /// The tasks that should stop and have not ended, by slot.
    private final TreeMap<Slot, TreeSet<TaskId>> stopping = new TreeMap<>();
    /// The starts that wait for these, by slot. Only those whose delay is over.
    private final TreeMap<Slot, TreeSet<TaskId>> waiting = new TreeMap<>();

    RestartHistory restarts() {
        return restartHistory;
    }

    /// Schedules the start of a replacement that a former leader created. Its delay
    /// counts from its last status.
    void resume(Task task, Moment moment) {
        long passed = Duration.between(task.status().timestamp(), moment.wallClock()).toMillis();
        long delay = task.spec().restart().delayNs() / NANOS_PER_MS;
        long left = Math.clamp(delay - passed, 0, delay);
        put(task.id(), rate.startAt(task, moment.nowMs() + left, moment));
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
        put(new TaskId(made.object().key()), rate.startAt(task, moment.nowMs() + delay, moment));
        return made;
    }

    /// Starts a task that an update created, once its predecessors have stopped.
    void start(TaskId task, Moment moment) {
        put(task, moment.nowMs());
    }

    private void put(TaskId task, long at) {
        starts.put(task, at);
        queue.add(new Due(at, task));
    }

    /// Receives a task that has changed.
    void onTask(Task task) {
        if (task.shouldStop() && !task.state().terminal()) {
            stopping.computeIfAbsent(Slot.of(task), _ -> new TreeSet<>()).add(task.id());
        } else {
            onDeleted(task);
        }
    }

    void onDeleted(Task task) {
        Slot slot = Slot.of(task);
        if (stopping.containsKey(slot) && stopping.get(slot).remove(task.id())) {
            stopping.remove(slot, new TreeSet<TaskId>());
            wake(slot);
        }
    }

    /// Checks the starts that wait in a slot, because an old task or its node has changed.
    void wake(Slot slot) {
        Optional.ofNullable(waiting.remove(slot))
                .ifPresent(tasks -> tasks.forEach(task -> queue.add(new Due(0, task))));
    }

    /// Returns the starts that are due, at most one batch. A replacement that has already ended is
    /// started too: only then is it replaced in turn. A task that is `held` waits, but no longer
    /// than for an old task.
    List<Transaction> due(View view, Moment moment, Predicate<Task> held) {
        List<Transaction> due = new ArrayList<>();
        for (int i = 0; i < ControlLoop.BATCH_CHANGES && deadline() <= moment.nowMs(); i++) {
            TaskId id = queue.pollFirst().task();
            Optional<Task> task = view.task(id)
                    .filter(t -> starts.containsKey(id) && t.desiredState() == TaskState.READY);
            long dueAt = starts.getOrDefault(id, 0L);
            long startAt = task.map(ready -> dueAt + patienceMs(ready, view)).orElse(0L);
            if (moment.nowMs() < dueAt + OLD_TASK_MS && task.filter(held).isPresent()) {
                queue.add(new Due(moment.nowMs() + HELD_MS, id));
            } else if (moment.nowMs() >= startAt) {
                starts.remove(id);
                task.ifPresent(t -> due.add(Transaction.updateTask(t.withDesired(
                        t.jobIteration().isPresent() ? TaskState.COMPLETE : TaskState.RUNNING))));
            } else {
                waiting.computeIfAbsent(Slot.of(task.get()), _ -> new TreeSet<>()).add(id);
                queue.add(new Due(startAt, id));
            }
        }
        return due;
    }

    /// Returns the earliest time at which a start may be due.
    long deadline() {
        return queue.isEmpty() ? NEVER : queue.first().at();
    }

    /// Returns how long a start waits at most for the old tasks that are left. The end of a task
    /// will not be reported soon if its node is down or removed, or if it has none.
    private long patienceMs(Task task, View view) {
        boolean stopFirst = view.service(task.serviceId()).filter(service ->
                service.updateConfig().orderOrStopFirst() == UpdateConfig.Order.STOP_FIRST)
                .isPresent();
        return stopping.getOrDefault(Slot.of(task), new TreeSet<>()).stream()
                .flatMap(id -> view.task(id).stream())
                .filter(old -> stopFirst && !view.nodeOf(old).map(Node::down).orElse(true))
                .mapToLong(old -> Math.max(0, old.spec().container().graceNs()) / NANOS_PER_MS
                        + OLD_TASK_MS).max().orElse(0);
    }
}
