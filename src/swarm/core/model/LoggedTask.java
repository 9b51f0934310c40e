package swarm.core.model;

import java.util.Locale;

/// The words for a task in the daemon's log. The text of its error is never among them: an engine
/// or a health check can quote a secret, a login or the environment.
public final class LoggedTask {
    private LoggedTask() { }

    /// Returns the name of a task's slot: `web.1`, or `web.node2` in a global service.
    public static String slot(Task task, String hostname) {
        return task.slot() > 0 ? SlotRecord.name(task) : task.serviceName() + "." + hostname;
    }

    /// Returns the service in the name of a slot. The name of a service has no dot.
    public static String service(String slot) {
        return slot.substring(0, slot.indexOf('.'));
    }

    /// Returns the kind of a task's error, or else its state.
    public static String kind(TaskStatus status) {
        if (status.problem().isPresent()) {
            return status.problem().get().kind();
        }
        if (Phrases.saysNoImage(status.err())) {
            return "no_such_image";
        }
        return exitCode(status) != 0 ? "exit" : status.state().name().toLowerCase(Locale.ROOT);
    }

    /// Returns the exit code; 0 if there is none.
    public static long exitCode(TaskStatus status) {
        return status.containerStatus().map(TaskStatus.ContainerStatus::exitCode).orElse(0L);
    }

    /// Returns a status with the kind of its error in place of the text.
    public static TaskStatus status(TaskStatus status) {
        String err = status.err();
        boolean quotesNothing = err.isEmpty() || Phrases.saysOnlyExit(err, exitCode(status));
        TaskStatus plain = status.withErr(
                quotesNothing ? err : kind(status) + "; see `swarm service ps --no-trunc`");
        return status.problem().map(problem -> problem.withCause("").withRemedy(""))
                .map(plain::explainedBy).orElse(plain);
    }
}
