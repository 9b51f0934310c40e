package swarm.core.agent;

import java.util.Optional;

/// Tells whether a task's host or engine has stopped since the task last ran, by comparing boots
/// (see `EngineAnswer.Described`). A restart of the daemon alone changes nothing. Two rules follow:
///
/// - After a boot the task starts only once a manager has assigned it again. The node may have
///   been off for any time, and the task may be removed or run elsewhere on the same data.
/// - A container that ran in an earlier boot has not completed, whatever its exit code: many
///   programs exit with 0 when they are asked to stop.
///
/// The restart of an engine with `--bridge none` is not detected.
final class TaskBoot {
    /// The last boot in which the task ran or was allowed to start; empty if none is known. Saved
    /// with the task.
    private String last;
    private boolean changed;

    /// The present boot; empty while the engine has yet to name it.
    private Optional<String> present = Optional.empty();

    /// True once a manager has assigned the task to this process of the agent.
    private boolean assigned;

    TaskBoot(String last) {
        this.last = last;
    }

    String last() {
        return last;
    }

    void onAssigned() {
        assigned = true;
    }

    /// Takes the present boot. Returns true if it is news, so that the container must be inspected.
    boolean onEngine(Optional<String> boot) {
        boolean news = boot.isPresent() && !boot.equals(present) && !boot.get().equals(last);
        present = boot;
        return news;
    }

    boolean known() {
        return present.isPresent();
    }

    /// Whether a container may be started for the task.
    boolean confirmed() {
        return present.filter(boot -> assigned || boot.equals(last)).isPresent();
    }

    /// Whether the present boot is known, and is not the task's last one.
    boolean isNew() {
        return known() && !present.get().equals(last);
    }

    /// Returns the error of a task whose container has ended, if there was a boot since it ran.
    Optional<String> interruption() {
        return present.filter(boot -> !last.isEmpty() && !boot.equals(last))
                .map(_ -> "the container has ended, and its host or engine was stopped");
    }

    /// Records that the task runs in the present boot, or may start in it.
    void renew() {
        changed |= !present.orElse(last).equals(last);
        last = present.orElse(last);
    }

    /// Returns whether [#last] has changed since the previous call.
    boolean takeChange() {
        boolean taken = changed;
        changed = false;
        return taken;
    }
}
