package swarm.core.migration;

import java.util.Optional;
import swarm.core.model.Problem;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;

/// Finds the kind of a task's error by its text. Releases before 0.5.0 stored no kind.
final class StoredErrors {
    private static final String DATA_AWAITED = "waiting for data on ";
    private static final String DATA_LEFT = "old data is on ";
    private static final String START_FAILED = "starting container failed";

    private StoredErrors() { }

    /// Returns the task's error as a problem; empty if it is of no kind.
    static Optional<Problem> problem(Task task) {
        String err = task.status().err();
        if (err.startsWith(DATA_AWAITED)) {
            return Optional.of(aboutHost(Problem.Kind.DATA_AWAITED, DATA_AWAITED, task));
        }
        if (err.startsWith(DATA_LEFT)) {
            return Optional.of(aboutHost(Problem.Kind.DATA_LEFT, DATA_LEFT, task));
        }
        return Optional.of(err).filter(text -> text.startsWith(START_FAILED))
                .map(Problem.Kind.START_FAILED::of);
    }

    /// The host's name follows the beginning: `old data is on node2 (volume rows)`.
    private static Problem aboutHost(Problem.Kind kind, String beginning, Task task) {
        String err = task.status().err();
        String host = err.substring(beginning.length()).split(" \\(", -1)[0];
        return kind.about(host, err, SlotRecord.name(task));
    }
}
