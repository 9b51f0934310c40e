package swarm.core.model;

/// A task that may have local data, and that its node has not been told to stop. `slot` is the key
/// of its [SlotRecord]. After a restore the node knows this better than the leader.
public record WantedTask(String slot, TaskId id, boolean mayStart) {
    /// Returns whether a node names this task when it registers.
    public static boolean concerns(Task task) {
        return task.wanted() && task.jobIteration().isEmpty() && Storage.concerns(task);
    }

    public static WantedTask of(Task task) {
        return new WantedTask(SlotRecord.key(task), task.id(), task.mayStart());
    }
}
