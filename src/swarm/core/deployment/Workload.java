package swarm.core.deployment;

import java.time.Duration;
import java.util.List;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Service;
import swarm.core.model.TaskState;

/// Whether the tasks of a service are meant to end. Few stack files have jobs, so the restart
/// policy must tell. Servers have `on-failure` as often as migrations do, and nothing stored tells
/// them apart. There the ports and the ends of earlier versions decide.
enum Workload {
    SERVER,
    /// A job, a migration, or a service that a cron tool updates.
    ONCE,
    /// The restart delay is its schedule.
    PERIODIC,
    /// It has the condition `on-failure`, and no sign of being a server.
    UNKNOWN;

    /// Longer than an attempt of a failing migration lasts, with its restart delay.
    private static final Duration SERVER_AGE_MIN = Duration.ofMinutes(5);

    static Workload of(Service service, List<ObservedTask> tasks) {
        if (service.isJob()) {
            return ONCE;
        }
        RestartPolicy restart = service.spec().taskTemplate().restart();
        return switch (restart.conditionOrAny()) {
            case NONE -> ONCE;
            case ANY -> restart.isPeriodic(service.spec().endpoint()) ? PERIODIC : SERVER;
            case ON_FAILURE -> service.endpoint().ports().isEmpty() ? byHistory(tasks) : SERVER;
        };
    }

    /// Most tasks of a server are stopped, and most tasks of a migration end by themselves.
    private static Workload byHistory(List<ObservedTask> tasks) {
        List<ObservedTask> earlier = tasks.stream().filter(task -> !task.upToDate()).toList();
        long ended = earlier.stream().filter(ObservedTask::endedByItself).count();
        long stopped = earlier.size() - ended;
        if (stopped > 0 && stopped >= ended) {
            return SERVER;
        }
        boolean hasResult = earlier.stream().anyMatch(task -> task.state() == TaskState.COMPLETE);
        if (hasResult) {
            return ONCE;
        }
        return earlier.stream().anyMatch(Workload::hasServedUntilStopped) ? SERVER : UNKNOWN;
    }

    /// Such a task shows a server even if crashes fill the rest of its history.
    private static boolean hasServedUntilStopped(ObservedTask task) {
        Duration age = Duration.between(task.createdAt(), task.reportedAt());
        return !task.endedByItself() && age.compareTo(SERVER_AGE_MIN) >= 0;
    }

    boolean mayEnd() {
        return this != SERVER;
    }
}
