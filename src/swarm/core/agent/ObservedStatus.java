package swarm.core.agent;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.runtime.Invariant;

/// The status of a task on its node, and the changes that have yet to be reported.
///
/// Invariant: (run, state) only increases.
final class ObservedStatus {
    /// Replaced by each change.
    private TaskStatus current;

    /// The statuses that the agent has not taken yet, in order.
    private final List<TaskStatus> moves = new ArrayList<>();

    /// The time of the last [#move], in monotonic ms; at first that of the creation.
    private long movedAt;

    ObservedStatus(TaskStatus first, long now) {
        this.current = first;
        this.movedAt = now;
    }

    TaskStatus current() {
        return current;
    }

    long movedAt() {
        return movedAt;
    }

    /// Takes a later run from a manager, which needs no report of it.
    void adopt(TaskStatus stored) {
        current = stored;
    }

    void move(TaskStatus next, long now) {
        movedAt = now;
        set(next);
    }

    void beginRun(long run, Instant wallClock) {
        set(TaskStatus.of(wallClock, TaskState.PREPARING, "preparing").withRun(run));
    }

    /// Says what the task waits for.
    void explain(String err) {
        TaskStatus next = current.withErr(err);
        if (next.explains(current)) {
            current = next;
            moves.add(next);
        }
    }

    /// Returns the statuses since the last call, in order.
    List<TaskStatus> takeMoves() {
        List<TaskStatus> taken = List.copyOf(moves);
        moves.clear();
        return taken;
    }

    private void set(TaskStatus next) {
        Invariant.check(next.newerThan(current), "a task's (run, state) only goes forward");
        current = next;
        moves.add(next);
    }
}
