package swarm.core.agent;

import swarm.core.model.Problem;

/// The calls to stop or remove a container that have failed: their number, and the engine's
/// message for the last one.
record FailedRemoval(int failures, String error) {
    static final FailedRemoval NONE = new FailedRemoval(0, "");
    /// One failure is usual, for example if another client removes the container too.
    private static final int STUCK_FAILURES = 2;

    FailedRemoval after(String message) {
        return new FailedRemoval(failures + 1, message);
    }

    boolean stuck() {
        return failures >= STUCK_FAILURES;
    }

    Problem problem(String container) {
        return Problem.Kind.FORMER_TASKS.of(
                "containers of earlier tasks cannot be removed (" + container + ": " + error + ")");
    }
}
