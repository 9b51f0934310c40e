package swarm.core.model;

import java.util.Locale;
import java.util.regex.Pattern;

/// The words for a task in the daemon's log. The text of its error can quote a secret, so it is
/// logged only on the task's node, and only if it says why the task cannot start.
public final class LoggedTask {
    /// An option of a mount, such as one of CIFS. Older engines quote it.
    private static final Pattern PASSWORD = Pattern.compile("(?i)((?:pass|secret)\\w*=)[^,]*");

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

    /// Returns a status for the log of its node, with the kind of its error in place of a text that
    /// is not logged.
    public static TaskStatus status(TaskStatus status) {
        String err = status.err();
        boolean isLogged = err.isEmpty() || Phrases.saysOnlyExit(err, exitCode(status))
                || precedesStart(status) && !Phrases.saysExpansionFailed(err);
        TaskStatus plain = status.withErr(isLogged ? PASSWORD.matcher(err).replaceAll("$1***")
                : kind(status) + "; see `swarm service ps --no-trunc`");
        return status.problem().map(problem -> problem.withCause("").withRemedy(""))
                .map(plain::explainedBy).orElse(plain);
    }

    /// Returns whether neither the task's program nor its health check has run.
    private static boolean precedesStart(TaskStatus status) {
        return status.state().before(TaskState.STARTING) || status.state() == TaskState.REJECTED
                || status.problem().filter(why -> why.is(Problem.Kind.START_FAILED)).isPresent();
    }
}
