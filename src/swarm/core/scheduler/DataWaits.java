package swarm.core.scheduler;

import static swarm.runtime.Deadline.NEVER;

import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.DataWait;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskState;

/// Measures how long slots have waited for their lost nodes. The further tasks of a slot do not
/// wait again. A new leader begins each wait again: a wait may become longer, but no clock can
/// shorten it.
final class DataWaits {
    /// The node that a slot waits for, how often it had returned, and the time in monotonic ms.
    private record Waiting(NodeId node, long returns, long sinceMs) { }

    /// By the key of the slot.
    private final TreeMap<String, Waiting> waits = new TreeMap<>();
    /// The last task of each slot, if its node could not start it.
    private final TreeMap<String, Task> unstarted = new TreeMap<>();
    /// How often each node has shown that it is coming back. Its waits then begin again.
    private final TreeMap<NodeId, Long> returns = new TreeMap<>();
    /// The earliest end of a wait, in monotonic ms. Reset by [#takeDue].
    private long deadline = NEVER;

    void onNode(Node before, Node node) {
        if (before.down() && !node.down() || !before.schedulable() && node.schedulable()
                || !before.engineError().isEmpty() && node.engineError().isEmpty()) {
            returns.merge(node.id(), 1L, Long::sum);
        }
    }

    /// Ends the wait of a slot that is removed, or whose node has started its task after all.
    void onTask(Task before, Task task) {
        String key = SlotRecord.key(task);
        boolean started = task.hasRun() && !before.hasRun();
        boolean removed = task.desiredState() == TaskState.REMOVE;
        if (started || removed) {
            unstarted.remove(key);
        } else if (task.couldNotStart() && !before.couldNotStart()) {
            unstarted.put(key, task);
        }
        if (removed || started
                && task.nodeId().equals(Optional.ofNullable(waits.get(key)).map(Waiting::node))) {
            end(task);
        }
    }

    /// Returns whether the slot's last attempt at such a task failed to start on the node. A
    /// failure on another node does not count: the fault is then not this node's.
    boolean couldNotStart(Task task, NodeId node) {
        return Optional.ofNullable(unstarted.get(SlotRecord.key(task)))
                .filter(last -> last.specVersion().equals(task.specVersion()))
                .flatMap(Task::nodeId).equals(Optional.of(node));
    }

    /// Returns whether the task's slot has waited long enough for the node, since the first call.
    boolean isOver(Task task, NodeId node, DataWait wait, long now) {
        long returned = returns.getOrDefault(node, 0L);
        Waiting waiting = waits.merge(SlotRecord.key(task), new Waiting(node, returned, now),
                (old, fresh) -> old.node().equals(node) && old.returns() == returned ? old : fresh);
        long endMs = wait.endMs(waiting.sinceMs());
        deadline = now < endMs ? Math.min(deadline, endMs) : deadline;
        return now >= endMs;
    }

    void end(Task task) {
        waits.remove(SlotRecord.key(task));
    }

    long deadline() {
        return deadline;
    }

    /// Returns whether a wait is over. The caller must then ask about all waiting tasks again.
    boolean takeDue(long now) {
        boolean due = deadline <= now;
        deadline = due ? NEVER : deadline;
        return due;
    }
}
