package swarm.core.model;

/// The states of a task, in the order in which it goes through them. A task goes back only if its
/// node begins a new run of it, at PREPARING. All states after RUNNING are terminal. REMOVE is only
/// a desired state and is never observed.
/// (swarmkit design/task_model.md)
public enum TaskState {
    NEW, PENDING, ASSIGNED, ACCEPTED, PREPARING, READY, STARTING, RUNNING,
    COMPLETE, SHUTDOWN, FAILED, REJECTED, REMOVE, ORPHANED;

    /// True if the task has stopped for good.
    public boolean terminal() {
        return after(RUNNING);
    }

    /// True if this state comes after the other.
    public boolean after(TaskState other) {
        return compareTo(other) > 0;
    }

    /// True if this state comes before the other.
    public boolean before(TaskState other) {
        return compareTo(other) < 0;
    }

    /// True if this state is a failure, which counts against the node and the restart policy.
    public boolean failure() {
        return this == FAILED || this == REJECTED;
    }

    /// True if the task has completed or failed, and was not shut down or given up.
    public boolean finished() {
        return this == COMPLETE || failure();
    }
}
