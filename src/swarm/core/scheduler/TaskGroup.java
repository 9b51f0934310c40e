package swarm.core.scheduler;

import java.util.Comparator;
import java.util.TreeSet;
import swarm.core.model.NodeId;
import swarm.core.model.Task;

/// Pending tasks that fit on the same nodes, lowest slots first. If one is refused, all are, so a
/// retry with the same result reads only one of them. The tasks are as they were when added.
final class TaskGroup {
    private static final Comparator<Task> BY_SLOT =
            Comparator.comparingLong(Task::slot).thenComparing(Task::id);

    /// The reason of the last refusal.
    private String err = "";
    /// The tasks whose status has that reason.
    private TreeSet<Task> explained = new TreeSet<>(BY_SLOT);
    /// The other tasks.
    private TreeSet<Task> unexplained = new TreeSet<>(BY_SLOT);

    /// Returns the key of a task's group: its service, spec version and preassigned node.
    static String key(Task task) {
        return task.serviceId().text() + "/" + task.specVersion().index() + "/"
                + task.nodeId().map(NodeId::text).orElse("");
    }

    void add(Task task) {
        unexplained.add(task);
    }

    void remove(Task task) {
        explained.remove(task);
        unexplained.remove(task);
    }

    boolean isEmpty() {
        return explained.isEmpty() && unexplained.isEmpty();
    }

    Task first() {
        return explained.isEmpty() || !unexplained.isEmpty()
                && BY_SLOT.compare(unexplained.first(), explained.first()) < 0
                ? unexplained.first() : explained.first();
    }

    /// Sets the reason why the tasks wait.
    void refuse(String reason) {
        if (!reason.equals(err)) {
            boolean most = explained.size() > unexplained.size();
            TreeSet<Task> larger = most ? explained : unexplained;
            larger.addAll(most ? unexplained : explained);
            unexplained = larger;
            explained = new TreeSet<>(BY_SLOT);
            err = reason;
        }
    }

    boolean anyUnexplained() {
        return !unexplained.isEmpty();
    }

    /// Returns a task whose status may lack the reason. The caller must store it.
    Task explainNext() {
        Task task = unexplained.removeFirst();
        explained.add(task);
        return task;
    }
}
