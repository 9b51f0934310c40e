package swarm.core.routes;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.store.StoreEvent;
import swarm.runtime.Invariant;

/// The tasks that should stop, but to which some node may still route clients. Their agents keep
/// them running until they are released here.
///
/// Tasks are withdrawn in numbered rounds. A node that is sent new tables in a round confirms the
/// round once it has applied them ([SessionRounds]). A task is released when no node has still to
/// confirm its round. Nothing of this is in the log: a new leader withdraws again all tasks that
/// should stop and still run.
final class Withdrawals {
    /// By node, the round of each of its tasks that is not released.
    private final TreeMap<NodeId, TreeMap<TaskId, Long>> held = new TreeMap<>();
    /// The number of the last round; 0 before the first.
    private long round;
    /// The tasks of all rounds up to this one are released.
    private long released;

    /// Takes a task that a new leader has found.
    void onStart(Task task) {
        if (leaves(task)) {
            add(task);
        }
    }

    void onCommitted(StoreEvent event) {
        switch (event) {
            case StoreEvent.Updated(Task before, Task task) when !leaves(before) && leaves(task) ->
                add(task);
            case StoreEvent.Updated(Task before, Task task) when leaves(before) && !leaves(task) ->
                remove(task);
            case StoreEvent.Deleted(Task task) -> remove(task);
            case StoreEvent.Created _, StoreEvent.Updated _, StoreEvent.Deleted _ -> { }
        }
    }

    private static boolean leaves(Task task) {
        return task.state() == TaskState.RUNNING && task.shouldStop()
                && ServingTasks.hasClients(task);
    }

    private void add(Task task) {
        task.nodeId().ifPresent(node ->
                held.computeIfAbsent(node, _ -> new TreeMap<>()).put(task.id(), ++round));
    }

    private void remove(Task task) {
        task.nodeId().map(held::get).ifPresent(tasks -> tasks.remove(task.id()));
    }

    long round() {
        return round;
    }

    boolean anyHeld() {
        return released < round;
    }

    /// Returns the tasks of a node that are not released.
    List<TaskId> heldOn(NodeId node) {
        return held.containsKey(node) ? List.copyOf(held.get(node).keySet()) : List.of();
    }

    /// Releases the tasks of all rounds up to `confirmed`. Returns their nodes.
    List<NodeId> release(long confirmed) {
        List<NodeId> nodes = new ArrayList<>();
        if (confirmed > released) {
            released = Math.min(confirmed, round);
            held.forEach((node, tasks) -> {
                if (tasks.values().removeIf(heldIn -> heldIn <= confirmed)) {
                    nodes.add(node);
                }
            });
            held.values().removeIf(tasks -> tasks.isEmpty());
        }
        Invariant.check(anyHeld() || held.isEmpty(),
                "no task outlasts the last round: {}, released {} of {}", held, released, round);
        return nodes;
    }
}
