package swarm.core.scheduler;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.stream.Stream;
import swarm.core.model.NodeId;
import swarm.core.model.SlotRoles;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.store.View;

/// Finds replacements that wait for each other's old tasks, as when two services exchange their
/// host ports. They cannot be prepared, so they are reported as BLOCKED.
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

    void add(Replacement refused, Optional<NodeId> awaited) {
        if (refused.stopsFirst().isPresent()) {
            waiting.putLast(refused.task().id(), awaited.or(refused::required));
            changed = true;
        }
    }

    void remove(Task task) {
        waiting.remove(task.id());
    }

    boolean isDue() {
        return changed;
    }

    /// Reports the replacements that all fit once their old tasks have ended.
    void resolve(Batch batch) {
        changed = false;
        List<Replacement> group = waiting.reversed().keySet().stream().limit(GROUP_MAX)
                .flatMap(id -> Replacement.of(batch.read(id), batch.view).stream()).toList();
        while (group.stream().map(next -> next.task().serviceId()).distinct().count() > 1) {
            List<Task> old = group.stream().flatMap(next -> next.replaced().stream()).toList();
            old.forEach(task -> nodeOf(task).remove(task));
            List<Replacement> fitting = fitting(group, batch.view);
            old.forEach(task -> nodeOf(task).add(task));
            if (fitting.size() == group.size()) {
                group.forEach(next -> next.slot().withFit(SlotRoles.Fit.BLOCKED).save()
                        .ifPresent(batch.changes::add));
                return;
            }
            group = fitting;
        }
    }

    /// Returns the tasks that find a node, one after another.
    private List<Replacement> fitting(List<Replacement> group, View view) {
        List<Replacement> fitting = new ArrayList<>();
        List<Task> counted = new ArrayList<>();
        for (Replacement next : group) {
            Task task = next.task();
            List<Filter> filters = Filter.of(task, view);
            waiting.get(task.id()).map(node -> Stream.ofNullable(nodes.get(node)))
                    .orElseGet(nodes.values()::stream)
                    .filter(node -> Filter.allAdmit(filters, node, task)).findFirst()
                    .ifPresent(node -> {
                        fitting.add(next);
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
