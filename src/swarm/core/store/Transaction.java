package swarm.core.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Service;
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

    /// Returns transactions with the same effect on a view, in which new tasks do not repeat their
    /// service's spec. That would be most of the log.
    public static List<Transaction> shortened(List<Transaction> all, View view) {
        List<Transaction> shorter = new ArrayList<>();
        boolean allowed = true;
        for (Transaction whole : all) {
            List<Change> changes = new ArrayList<>();
            for (Change change : whole.changes) {
                allowed &= !changesService(change);
                Optional<Task> brief = allowed && change instanceof Change.Create(Task task)
                        ? SharedParts.brief(task, view) : Optional.empty();
                changes.add(brief.isPresent() ? new Change.CreateTask(brief.get()) : change);
            }
            shorter.add(new Transaction(whole.requestId, changes, whole.answer));
        }
        return shorter;
    }

    private static boolean changesService(Change change) {
        return switch (change) {
            case Change.Update update -> update.object() instanceof Service;
            case Change.Delete delete -> delete.objectKind() == StoredObject.Kind.SERVICE;
            case Change.Create _, Change.CreateTask _, Change.TaskUpdate _ -> false;
        };
    }
}
