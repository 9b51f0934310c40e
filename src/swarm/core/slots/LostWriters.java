package swarm.core.slots;

import java.util.stream.Stream;
import swarm.core.model.HostProbe;
import swarm.core.model.Node;
import swarm.core.model.SlotRecord;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.View;

/// Finds the tasks that may still write their data on a node that cannot report them. Often only
/// the daemon is away, or the engine, and the containers run on. Such a task gets no successor
/// while its host is up, unless the node is drained or removed.
///
/// Departs: Docker replaces the task as soon as its node is down.
public final class LostWriters {
    private LostWriters() { }

    /// Returns whether a task has data, may run, and has no successor that has run.
    public static boolean mayWrite(Task task, View view) {
        if (task.slot() == 0 || !mayRun(task)) {
            return false;
        }
        Storage storage = view.service(task.serviceId()).map(service -> Storage.of(task, service))
                .orElseGet(() -> Storage.of(task.spec(), task.serviceLabels()));
        return storage.hasData() && (task.wanted() || !hasSuccessor(task, view));
    }

    /// Returns whether a task must stay in the store, because a later one may have to wait for it.
    public static boolean isAwaited(Task task, View view) {
        return view.nodeOf(task).filter(node -> HostProbe.of(node) != HostProbe.SILENT)
                .filter(node -> !node.drained()).isPresent() && mayWrite(task, view);
    }

    /// Returns the state of a lost node's host, as far as it delays the slot's `next` task. A
    /// daemon that reports the loss of its engine shows that the host is up.
    public static HostProbe hostOf(Node lost, SlotState slot, Task next) {
        HostProbe host = lost.down() ? HostProbe.of(lost) : HostProbe.ANSWERS;
        if (host == HostProbe.SILENT || lost.drained()) {
            return HostProbe.SILENT;
        }
        return on(lost, slot, next).findAny().isPresent() ? host : HostProbe.SILENT;
    }

    /// Returns the tasks on a lost node that may write to the data of the slot's `next` task.
    static Stream<Task> on(Node lost, SlotState slot, Task next) {
        Predecessors predecessors = new Predecessors(slot, next);
        return predecessors.all().stream().filter(old ->
                old.isOn(lost) && predecessors.hasSameData(old) && mayWrite(old, slot.view()));
    }

    /// A candidate that was dropped before its start is removed too, and so the state decides.
    private static boolean mayRun(Task task) {
        boolean unended = task.occupiesNode() || task.state() == TaskState.ORPHANED;
        boolean wasAllowedToStart = task.desiredState() == TaskState.REMOVE
                ? task.state().after(TaskState.READY) : task.desiredState() != TaskState.READY;
        return unended && wasAllowedToStart;
    }

    private static boolean hasSuccessor(Task old, View view) {
        return view.tasksWithData(SlotRecord.key(old)).stream().anyMatch(other ->
                Task.BY_AGE.compare(old, other) < 0 && other.wanted() && other.hasRun());
    }
}
