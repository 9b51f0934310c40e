package swarm.core.model;

import java.util.function.BooleanSupplier;

/// Whether a task gets new clients. Published ports, virtual addresses, names and the list of tasks
/// all follow this rule; swarm-net(7) has it as a table.
///
/// A task is RUNNING only once it is healthy. If it becomes unhealthy, it stays RUNNING until its
/// container has stopped, but no longer serves.
///
/// Departs: Docker withdraws all tasks of a node that is down. Often just the node's daemon is
/// away, and a client that has no other task loses nothing by trying.
public enum Serving {
    /// The task runs and should, as its node has reported.
    YES,
    /// The task ran when its node fell silent. It serves while no task of its service is `YES`.
    LAST_RESORT,
    /// The task has not started, is to stop, or has ended.
    NO;

    public static Serving of(Task task, Node node) {
        if (!task.serves() || task.status().isUnhealthy() || node.left()) {
            return NO;
        }
        return node.hasReportedTasks() ? YES : LAST_RESORT;
    }

    /// `anotherServes` returns whether a task of the same service is `YES`.
    public boolean takesClients(BooleanSupplier anotherServes) {
        return this == YES || this == LAST_RESORT && !anotherServes.getAsBoolean();
    }
}
