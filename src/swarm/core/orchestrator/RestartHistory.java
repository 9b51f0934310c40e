package swarm.core.orchestrator;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskSpec;
import swarm.core.model.TaskState;
import swarm.core.model.Version;

/// Counts the restarts of each slot, separately for each spec version, and decides whether the
/// restart policy allows another one. Times are wall-clock times of the leaders as stored, so that
/// a new leader gets the same count.
final class RestartHistory {
    /// The restarts of one slot under one spec version, oldest first.
    private record Past(Version spec, Deque<Instant> times) { }

    private final TreeMap<Slot, Past> pasts = new TreeMap<>();

    /// Rebuilds the count of a slot from its stored tasks, oldest first: every task of the newest
    /// spec except the first was a restart.
    void rebuild(Service service, Supplier<List<Task>> slot) {
        if (!limited(service.spec().taskTemplate())) {
            return;
        }
        List<Task> tasks = slot.get();
        pasts.remove(Slot.of(tasks.getFirst()));
        tasks.stream().filter(task -> task.specVersion().equals(service.specVersion())).skip(1)
                .forEach(task -> add(task, task.createdAt()));
    }

    /// Counts a restart that replaces this task. Nothing is kept if the policy has no limit.
    void add(Task task, Instant at) {
        if (!limited(task.spec())) {
            return;
        }
        Past past = pasts.get(Slot.of(task));
        if (past == null || !past.spec().equals(task.specVersion())) {
            past = new Past(task.specVersion(), new ArrayDeque<>());
            pasts.put(Slot.of(task), past);
        }
        past.times().addLast(at);
    }

    private static boolean limited(TaskSpec spec) {
        return spec.restart().attempts() > 0;
    }

    /// Drops the history of a deleted service.
    void forget(ServiceId service) {
        pasts.subMap(Slot.numbered(service, -1), Slot.numbered(service, Long.MAX_VALUE)).clear();
    }

    /// Returns whether the restart policy allows another restart. A job's task that
    /// completed is never restarted.
    boolean shouldRestart(Task task) {
        RestartPolicy policy = task.spec().restart();
        boolean wanted = switch (policy.conditionOrAny()) {
            case NONE -> false;
            case ON_FAILURE -> task.state() != TaskState.COMPLETE;
            case ANY -> true;
        };
        return wanted && (policy.attempts() == 0 || recent(task, policy) < policy.attempts());
    }

    /// Returns the newest task of a slot without wanted tasks, if it finished and may not be
    /// restarted. Empty during a rollback, which starts such slots again.
    Optional<Task> finished(Service service, List<Task> slot) {
        boolean done = !slot.isEmpty() && SlotOrder.wanted(slot).isEmpty() && !service.rollingBack()
                && slot.getLast().desiredState() == TaskState.SHUTDOWN;
        return done && !shouldRestart(slot.getLast()) ? Optional.of(slot.getLast())
                : Optional.empty();
    }

    /// Returns the number of restarts within the policy's window, which ends at the task's last
    /// status. Without a window all restarts count.
    private long recent(Task task, RestartPolicy policy) {
        Past past = pasts.get(Slot.of(task));
        if (past == null || !past.spec().equals(task.specVersion())) {
            return 0;
        }
        if (policy.windowNs() == 0) {
            return past.times().size();
        }
        Instant end = task.status().appliedAt().orElse(task.status().timestamp());
        Instant begin = end.minusNanos(policy.windowNs());
        while (!past.times().isEmpty() && !past.times().getFirst().isAfter(begin)) {
            past.times().removeFirst();
        }
        return past.times().stream().filter(time -> !time.isAfter(end)).count();
    }
}
