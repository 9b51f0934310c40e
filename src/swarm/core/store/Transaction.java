package swarm.core.store;

import java.util.List;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;

/// Changes that are made together or not at all. A client's write has a request id, which comes
/// from the manager that received it, and the body of the answer. A write that is sent again
/// after a change of leader is thus done once and gets the same answer. The control loops'
/// transactions have no id.
public record Transaction(String requestId, List<Change> changes, String answer) {
    /// A control loop's transaction.
    public static Transaction of(List<Change> changes) {
        return new Transaction("", changes, "");
    }

    /// A control loop's transaction of one change.
    public static Transaction of(Change change) {
        return of(List.of(change));
    }

    /// A control loop's transaction that replaces one object.
    public static Transaction update(StoredObject object) {
        return of(new Change.Update(object));
    }

    /// A control loop's transaction that changes the node, status and desired state of one task.
    public static Transaction updateTask(Task task) {
        return of(new Change.TaskUpdate(task));
    }
}
