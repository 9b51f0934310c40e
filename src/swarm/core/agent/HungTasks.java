package swarm.core.agent;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.agent.PendingCalls.Lane;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;

/// The tasks whose calls hang although the engine works, as behind a file share, a volume plugin or
/// a log driver that does not respond. A task counts from its first overdue call until a call for
/// its container gets a result. While other slow calls succeed, the engine is only busy, and no
/// task is reported.
///
/// The tasks of one version of a service have the same mounts and log driver. So if one of them
/// hangs, all use a lane of their own, and their calls and retries delay no other service.
final class HungTasks {
    /// How long a call may take before it is reported. A first copy into a volume can be slow.
    private static final long REPORT_MS = 60_000;
    /// A call is reported after this time even then, or a service that often starts slowly would
    /// hide it for ever.
    private static final long REPORT_MAX_MS = 900_000;
    private static final int NAMES_MAX = 5;
    private static final long NANOS_PER_MS = 1_000_000;

    /// `call` is the last one that was overdue, and was made at `startedAt`. The first was due at
    /// `since`. Both are in monotonic ms.
    private record Entry(Task task, EngineCall call, long startedAt, long since) {
        /// A stop is not a reason, because it is usually overdue during its grace period.
        boolean makesSuspect(Task other) {
            return !(call instanceof EngineCall.Stop) && task.serviceId().equals(other.serviceId())
                    && task.specVersion().equals(other.specVersion());
        }

        /// Returns the state that the call would end; empty if it is needed in any state.
        Optional<TaskState> state() {
            return switch (call) {
                case EngineCall.Create _ -> Optional.of(TaskState.PREPARING);
                case EngineCall.Start _ -> Optional.of(TaskState.STARTING);
                case EngineCall _ -> Optional.empty();
            };
        }

        /// Returns whether the answer to this or a later call shows no progress.
        boolean stillHangsAfter(EngineAnswer answer) {
            return switch (answer) {
                case EngineAnswer.InProgress _ -> true;
                case EngineAnswer.Inspected(Container shown) ->
                    call instanceof EngineCall.Start && shown.state() == Container.State.CREATED;
                case EngineAnswer.Failed failed -> switch (failed.cause()) {
                    case UNAVAILABLE -> true;
                    // An engine that creates a container has its name, but does not show it yet.
                    case CONFLICT, NOT_FOUND -> call instanceof EngineCall.Create;
                    case REFUSED, FILES_UNSEEN -> false;
                };
                case EngineAnswer _ -> false;
            };
        }
    }

    private final SortedMap<TaskId, Entry> hung = new TreeMap<>();
    /// When the whole engine was last known to be lost, in monotonic ms; MIN_VALUE if never.
    private long engineLostAt = Long.MIN_VALUE;
    /// When a task that seemed to hang last got its result, in monotonic ms; MIN_VALUE if none has.
    private long recoveredAt = Long.MIN_VALUE;

    /// Returns when a task's last overdue call was made; MIN_VALUE if the task does not hang.
    long lastTriedAt(TaskId task) {
        return find(task).map(Entry::startedAt).orElse(Long.MIN_VALUE);
    }

    /// Returns the lane for a task's call.
    Lane lane(Task task, EngineCall call) {
        Lane usual = PendingCalls.lane(call);
        return usual == Lane.WORKING && isSuspect(task) ? Lane.SUSPECT : usual;
    }

    private boolean isSuspect(Task task) {
        return hung.values().stream().anyMatch(entry -> entry.makesSuspect(task));
    }

    /// Takes a call that has given up its place. A pull or a copy reports its own progress.
    void onOverdue(Task task, EngineCall call, long startedAt) {
        if (PendingCalls.isPull(call)) {
            return;
        }
        long graceNs = call instanceof EngineCall.Stop stop ? stop.graceNs().orElse(0L) : 0;
        long since = find(task.id()).map(Entry::since).orElse(startedAt + graceNs / NANOS_PER_MS);
        hung.put(task.id(), new Entry(task, call, startedAt, since));
    }

    /// Takes the answer to any call of a task.
    void onAnswer(TaskId task, EngineAnswer answer, long now) {
        find(task).filter(entry -> !entry.stillHangsAfter(answer)).ifPresent(entry -> {
            hung.remove(task);
            boolean wasLate = now - entry.since() >= PendingCalls.OVERDUE_MS;
            if (wasLate && !(answer instanceof EngineAnswer.Failed)) {
                recoveredAt = now;
            }
        });
    }

    /// Follows a task, which may end without the call. Called after each change of a machine.
    void observe(TaskMachine machine) {
        boolean hasMovedOn = find(machine.id()).flatMap(Entry::state)
                .filter(state -> state != machine.status().state()).isPresent();
        if (hasMovedOn || machine.finished()) {
            hung.remove(machine.id());
        }
    }

    /// Notes that the whole engine is lost, which is the reason for all that has hung until now.
    void onEngineLost(long now) {
        engineLostAt = now;
    }

    /// Returns one problem that names the services whose tasks have hung for long. `busyAt` is the
    /// time at which a slow call last succeeded.
    List<Problem> problems(long now, long busyAt) {
        boolean isBusy = Math.max(busyAt, recoveredAt) > now - REPORT_MS;
        long patienceMs = isBusy ? REPORT_MAX_MS : REPORT_MS;
        TreeSet<String> services = new TreeSet<>();
        hung.values().stream()
                .filter(entry -> now - Math.max(entry.since(), engineLostAt) >= patienceMs)
                .forEach(entry -> services.add(entry.task().serviceName()));
        if (services.isEmpty()) {
            return List.of();
        }
        String names = String.join(", ", services.stream().limit(NAMES_MAX).toList())
                + (services.size() > NAMES_MAX ? " and others" : "");
        return List.of(Problem.Kind.TASKS_FAIL.of("containers of " + names + " hang there.")
                .withRemedy("Check their file shares, volume plugins and log drivers. The tasks "
                        + "continue once these respond."));
    }

    private Optional<Entry> find(TaskId task) {
        return Optional.ofNullable(hung.get(task));
    }
}
