package swarm.core.agent;

import java.util.ArrayList;
import java.util.List;
import swarm.core.model.TaskId;
import swarm.core.model.TaskStatus;
import swarm.runtime.Invariant;

/// The status of a task on its node, and the changes that are yet to be saved and reported.
///
/// Invariant: (run, state) only increases.
final class LocalStatus {
    private final TaskId task;
    /// The statuses that the agent has not taken yet, in order.
    private final List<TaskStatus> moves = new ArrayList<>();
    /// The present status.
    private TaskStatus current;

    LocalStatus(TaskId task, TaskStatus saved) {
        this.task = task;
        this.current = saved;
    }

    TaskStatus current() {
        return current;
    }

    /// Changes to a later state or run.
    void move(TaskStatus next) {
        Invariant.check(next.newerThan(current),
                "a task's (run, state) only goes forward: task {} from ({}, {}) to ({}, {})",
                task, current.run(), current.state(), next.run(), next.state());
        current = next;
        moves.add(next);
    }

    /// Changes to a status with the present state, if it adds to the last one.
    void explain(TaskStatus next) {
        if (next.explains(current)) {
            current = next;
            moves.add(next);
        }
    }

    /// Sets the number of attempts, which is reported with the next move.
    void setAttempts(long attempts) {
        current = current.withAttempts(attempts);
    }

    /// Takes the status that a manager has stored. Returns true if it is of a later run, and so
    /// replaces this one.
    boolean onStored(TaskStatus stored) {
        setAttempts(stored.attempts());
        boolean isLater = stored.run() > current.run();
        if (isLater) {
            current = stored;
        }
        return isLater;
    }

    /// Returns the statuses since the last call, in order.
    List<TaskStatus> takeMoves() {
        List<TaskStatus> taken = List.copyOf(moves);
        moves.clear();
        return taken;
    }
}
