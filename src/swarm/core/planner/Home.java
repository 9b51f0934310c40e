package swarm.core.planner;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import swarm.core.model.NodeId;
import swarm.core.model.TaskId;

/// The node with a slot's local data. It is stored before a task may start there.
///
/// - `moved`: the operator has chosen the node, and no task has taken over since.
/// - `claimant`: the slot's first task, while it is current or candidate and no other task was
///   started. If the node rejects that task, nothing was written, and the home is deleted.
/// - `visited`: the other nodes on which the slot may have written since the operator's last move.
/// - `beforeUpdate`: the home that the slot's last update has excluded. A rollback leads there.
///
/// An example, with the tasks t1 to t3 and the nodes A to C:
///
/// ```text
/// event                              node  claimant  visited  beforeUpdate
/// t1 may start on A                  A     t1
/// A rejects t1: the home is deleted
/// t2 may start on B                  B     t2
/// an update excludes B, t3 is on C   B               C        B
/// t3 is stable                       C               B        B
/// a rollback begins                  B               C        B
/// ```
public record Home(NodeId node, boolean moved, Optional<TaskId> claimant, List<NodeId> visited,
        Optional<NodeId> beforeUpdate) {

    static Home at(NodeId node) {
        return new Home(node, false, Optional.empty(), List.of(), Optional.empty());
    }

    Home withMoved(boolean next) {
        return new Home(node, next, claimant, visited, beforeUpdate);
    }

    public Home withClaimant(Optional<TaskId> task) {
        return new Home(node, moved, task, visited, beforeUpdate);
    }

    Home withBeforeUpdate(Optional<NodeId> former) {
        return new Home(node, moved, claimant, visited, former);
    }

    /// Returns the home after a further task has started on a node.
    Home afterVisit(NodeId other) {
        TreeSet<NodeId> nodes = new TreeSet<>(visited);
        nodes.add(other);
        nodes.remove(node);
        return new Home(node, moved, Optional.empty(), List.copyOf(nodes), beforeUpdate);
    }

    /// Returns a home on another node, which names the data that is left on this one.
    Home leftFor(NodeId next) {
        return new Home(next, false, claimant, visited, beforeUpdate).afterVisit(node);
    }
}
