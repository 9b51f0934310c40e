package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import swarm.core.model.ServiceId;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.slots.NewTask;
import swarm.core.slots.SlotEvent;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Keeps the times of restarts: their delays and their windows. A replacement is created at once
/// with desired state READY, so that it is scheduled and prepared during the delay.
/// (swarmkit manager/orchestrator/restart)
///
/// All times are of this leader's monotonic clock. A new leader begins a short delay again, and
/// finds the rest of a long one in the slot's record. It counts the attempts that are still within
/// their window as just made.
public final class Restarter {
    private static final long NANOS_PER_MS = 1_000_000;
    /// The rest of a long delay is stored this often, but not in steps below [#STEP_MIN_MS].
    private static final long STEPS = 100;
    private static final long STEP_MIN_MS = 5_000;
    /// A task that ran for longer than this does not restart often enough to be limited.
    private static final long SOON_MS = 60_000;
    /// The longest time for which an update holds a start back, and the interval of its checks.
    private static final long HELD_MAX_MS = 60_000;
    private static final long HELD_MS = 250;

    /// The number of a slot's attempts under one spec version, and when each of the latest leaves
    /// the window.
    private record Window(Version spec, long attempts, Deque<Long> endsMs) { }

    /// A start that its slot allows since `sinceMs`, to be checked at `atMs`.
    private record Start(long atMs, TaskId task, long sinceMs) { }

    private final RestartRate rate = new RestartRate();
    /// When the delay of each replacement is over.
    private final TreeMap<TaskId, Long> delays = new TreeMap<>();
    private final TreeMap<Slot, Window> windows = new TreeMap<>();
    /// The same starts by slot and by time.
    private final TreeMap<Slot, Start> allowed = new TreeMap<>();
    private final TreeMap<Start, Slot> queue =
            new TreeMap<>(Comparator.comparingLong(Start::atMs).thenComparing(Start::task));

    /// Creates the replacement of a task. It has no delay if the task's node has caused the end.
    Change successor(SlotState slot, Task task, Moment moment) {
        Change.Create made =
                NewTask.create(slot.slot(), slot.service(), TaskState.READY, slot.view(), moment);
        boolean interrupted = task.state() == TaskState.FAILED && !task.endedByItself();
        boolean ownEnd = task.nodeId().isEmpty() || !interrupted && slot.view().nodeOf(task)
                .filter(node -> node.reports() && !node.drained()).isPresent();
        long dueAt = moment.nowMs() + (ownEnd ? delayMs(task) : 0);
        boolean soon = task.couldNotStart() || task.state().finished()
                && delays.getOrDefault(task.id(), Long.MIN_VALUE) > moment.nowMs() - SOON_MS;
        delays.put(new TaskId(made.object().key()),
                soon ? rate.startAt(task, dueAt, moment) : dueAt);
        return made;
    }

    /// Continues the delay of a replacement that a former leader created. Version 0.5 stored only
    /// the time of day at which a long one began.
    void resume(Task task, View view, Moment moment) {
        long leftMs = !task.spec().restart().hasLongDelay() ? delayMs(task)
                : view.slotRecord(SlotRecord.key(task)).flatMap(SlotRecord::restarts)
                        .map(SlotRecord.Restarts::delayLeftMs).orElseGet(() -> delayMs(task)
                        - Duration.between(task.createdAt(), moment.wallClock()).toMillis());
        long dueAt = moment.nowMs() + Math.clamp(leftMs, 0, delayMs(task));
        delays.put(task.id(), task.couldNotStart() ? rate.startAt(task, dueAt, moment) : dueAt);
    }

    private static long delayMs(Task task) {
        return Math.max(0, task.spec().restart().delayNs() / NANOS_PER_MS);
    }

    /// Returns when a task's delay is over.
    long startAtMs(Task task, Moment moment) {
        return delays.getOrDefault(task.id(), moment.nowMs());
    }

    /// Returns the slot with the time that has passed. Its start, if any, must be allowed again.
    SlotState observe(SlotState slot, TaskTimers timers, Moment moment) {
        Optional.ofNullable(allowed.remove(slot.slot())).ifPresent(queue::remove);
        if (slot.record().restarts().isEmpty() || slot.wanted().isEmpty()) {
            windows.remove(slot.slot());
            return slot;
        }
        return delayed(expired(slot, timers, moment.nowMs()), timers, moment);
    }

    /// Attempts that were never stored are those of version 0.5, and may be of any age.
    private SlotState expired(SlotState slot, TaskTimers timers, long now) {
        SlotRecord.Restarts restarts = slot.record().restarts().orElseThrow();
        long windowMs = slot.last().spec().restart().windowNs() / NANOS_PER_MS;
        if (windowMs <= 0 || restarts.attempts() == 0) {
            return slot;
        }
        long before = slot.view().slotRecord(slot.record().key()).flatMap(SlotRecord::restarts)
                .isPresent() ? restarts.expired() : restarts.attempts() - 1;
        Window window = Optional.ofNullable(windows.get(slot.slot()))
                .filter(known -> known.spec.equals(restarts.specVersion()))
                .orElseGet(() -> new Window(restarts.specVersion(), before, new ArrayDeque<>()));
        Deque<Long> endsMs = window.endsMs;
        for (long seen = window.attempts; seen < restarts.attempts(); seen++) {
            endsMs.addLast(now + windowMs);
        }
        while (!endsMs.isEmpty() && timers.reached(endsMs.getFirst(), slot.slot(), now)) {
            endsMs.removeFirst();
        }
        windows.put(slot.slot(), new Window(window.spec, restarts.attempts(), endsMs));
        return slot.after(new SlotEvent.Expired(restarts.attempts() - endsMs.size()));
    }

    /// The whole delay is left if the task has just ended, and is replaced in the same change.
    private SlotState delayed(SlotState slot, TaskTimers timers, Moment moment) {
        Task last = slot.wanted().getLast();
        if (!last.spec().restart().hasLongDelay()) {
            return slot;
        }
        long stepMs = Math.max(STEP_MIN_MS, delayMs(last) / STEPS);
        long startAtMs = startAtMs(last, moment);
        long steps = Math.ceilDiv(startAtMs - moment.nowMs(), stepMs);
        if (steps <= 0) {
            return slot.after(new SlotEvent.Delayed(last.state().terminal() ? delayMs(last) : 0));
        }
        timers.reached(startAtMs - (steps - 1) * stepMs, slot.slot(), moment.nowMs());
        return slot.after(new SlotEvent.Delayed(steps * stepMs));
    }

    void onDeleted(Task task) {
        delays.remove(task.id());
    }

    /// Drops the windows of a deleted service.
    void forget(ServiceId service) {
        windows.subMap(Slot.numbered(service, -1), Slot.numbered(service, Long.MAX_VALUE)).clear();
    }

    void allowStart(Task task, Moment moment) {
        enqueue(Slot.of(task), new Start(moment.nowMs(), task.id(), startAtMs(task, moment)));
    }

    private void enqueue(Slot slot, Start start) {
        allowed.put(slot, start);
        queue.put(start, slot);
    }

    /// Returns the starts that are allowed and not `held`, at most one batch.
    List<Transaction> due(View view, Moment moment, Predicate<Task> held) {
        List<Transaction> due = new ArrayList<>();
        long now = moment.nowMs();
        for (int i = 0; i < ControlLoop.BATCH_CHANGES && deadline() <= now; i++) {
            Slot slot = queue.pollFirstEntry().getValue();
            Start start = allowed.remove(slot);
            Optional<Task> task = view.tasksIn(slot).reversed().stream().filter(Task::wanted)
                    .findFirst().filter(last -> last.id().equals(start.task));
            if (now < start.sinceMs + HELD_MAX_MS && task.filter(held).isPresent()) {
                enqueue(slot, new Start(now + HELD_MS, start.task, start.sinceMs));
            } else {
                task.ifPresent(t -> due.add(Transaction.updateTask(t.withDesired(
                        t.jobIteration().isPresent() ? TaskState.COMPLETE : TaskState.RUNNING))));
            }
        }
        return due;
    }

    /// Returns the earliest time at which a start may be due.
    long deadline() {
        return queue.isEmpty() ? NEVER : queue.firstKey().atMs;
    }
}
