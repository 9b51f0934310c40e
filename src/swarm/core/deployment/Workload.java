package swarm.core.deployment;

import java.util.List;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Service;
import swarm.core.model.TaskState;

/// Whether the tasks of a service are meant to end. Few stack files have jobs, so the restart
/// policy must tell. Servers have `on-failure` as often as migrations do, and nothing stored tells
/// them apart. There the ports and the ends of earlier versions decide. In doubt it is a server:
/// a false alarm names its remedy, and a false success hides an outage.
enum Workload {
    SERVER,
    /// A job, a migration, or a service that a cron tool updates.
    ONCE,
    /// The restart delay is its schedule.
    PERIODIC;

    static Workload of(Service service, List<ObservedTask> tasks) {
        if (service.isJob()) {
            return ONCE;
        }
        RestartPolicy restart = service.spec().taskTemplate().restart();
        return switch (restart.conditionOrAny()) {
            case NONE -> ONCE;
            case ANY -> restart.isPeriodic(service.spec().endpoint()) ? PERIODIC : SERVER;
            case ON_FAILURE ->
                service.endpoint().ports().isEmpty() && hasOnlyEnded(tasks) ? ONCE : SERVER;
        };
    }

    /// Returns whether a task of an earlier version has completed, and none had to be stopped.
    private static boolean hasOnlyEnded(List<ObservedTask> tasks) {
        List<ObservedTask> earlier = tasks.stream().filter(task -> !task.upToDate()).toList();
        return earlier.stream().anyMatch(task -> task.state() == TaskState.COMPLETE)
                && earlier.stream().allMatch(ObservedTask::endedByItself);
    }

    boolean mayEnd() {
        return this != SERVER;
    }
}
