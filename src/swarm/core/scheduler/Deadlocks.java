package swarm.core.scheduler;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.stream.Stream;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.store.Change;
import swarm.core.store.View;

/// Finds replacements that wait for each other's old tasks, as when two services exchange their
/// host ports. They cannot be prepared, so their old tasks stop first.
final class Deadlocks {
    /// The most tasks that are tried together. The time of a search grows with their square.
    private static final int GROUP_MAX = 50;

    private final SortedMap<NodeId, NodeInfo> nodes;
    /// The replacements that were refused, latest last, with the node to which each is bound.
    private final SequencedMap<TaskId, Optional<NodeId>> waiting = new LinkedHashMap<>();
    /// Whether one was refused since the last search.
    private boolean changed;

    Deadlocks(SortedMap<NodeId, NodeInfo> nodes) {
        this.nodes = nodes;
    }

    void add(Task task, Optional<NodeId> home, View view) {
        if (!Replacements.replacedBy(task, view).isEmpty()) {
            waiting.putLast(task.id(), home.or(task::nodeId));
            changed = true;
        }
    }

    void remove(Task task) {
        waiting.remove(task.id());
    }

    boolean isDue() {
        return changed;
    }

    /// Stops the old tasks of the replacements that all fit once these have ended.
    void resolve(Batch batch) {
        changed = false;
        List<Task> group = waiting.reversed().keySet().stream().limit(GROUP_MAX).map(batch::read)
                .toList();
        while (group.stream().map(Task::serviceId).distinct().count() > 1) {
            List<Task> old = group.stream()
                    .flatMap(task -> Replacements.replacedBy(task, batch.view).stream()).toList();
            old.forEach(task -> nodeOf(task).remove(task));
            List<Task> fitting = fitting(group, batch.view);
            old.forEach(task -> nodeOf(task).add(task));
            if (fitting.size() == group.size()) {
                old.stream().distinct().map(task -> task.withDesired(TaskState.SHUTDOWN))
                        .map(Change.TaskUpdate::new).forEach(batch.changes::add);
                return;
            }
            group = fitting;
        }
    }

    /// Returns the tasks that find a node, one after another.
    private List<Task> fitting(List<Task> group, View view) {
        List<Task> fitting = new ArrayList<>();
        List<Task> counted = new ArrayList<>();
        for (Task task : group) {
            List<Filter> filters = Filter.of(task, view);
            waiting.get(task.id()).map(node -> Stream.ofNullable(nodes.get(node)))
                    .orElseGet(nodes.values()::stream)
                    .filter(node -> Filter.allAdmit(filters, node, task)).findFirst()
                    .ifPresent(node -> {
                        fitting.add(task);
                        counted.add(node.reserve(task));
                    });
        }
        counted.forEach(task -> nodeOf(task).remove(task));
        return fitting;
    }

    private NodeInfo nodeOf(Task task) {
        return nodes.get(task.nodeId().orElseThrow());
    }
}
