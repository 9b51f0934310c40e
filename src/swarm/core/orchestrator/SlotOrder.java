package swarm.core.orchestrator;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.DataLocation;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;

/// Orders the tasks of a slot, and the slots of a replicated service. A slot has the task that is
/// wanted now and those that ran before it.
final class SlotOrder {
    /// By age: the index of the log entry that created the task. Tasks stored by older versions
    /// lack it and are ordered by time. The id comes last, so that the order is always defined.
    static final Comparator<Task> BY_AGE = Comparator
            .comparing((Task task) -> task.firstVersion().index())
            .thenComparing(Task::createdAt).thenComparing(Task::id);

    private SlotOrder() { }

    /// Returns whether the task should still run.
    static boolean wanted(Task task) {
        return !task.desiredState().after(TaskState.RUNNING);
    }

    /// Returns the tasks of a slot that should still run.
    static List<Task> wanted(List<Task> slot) {
        return slot.stream().filter(SlotOrder::wanted).toList();
    }

    /// Sorts slots in the order in which scaling down removes them:
    /// 1. Slots whose wanted task has no node, or that have several.
    /// 2. Slots on the nodes with most slots of this service.
    /// 3. Among equals, slots that do not run yet, then higher numbers.
    ///
    /// Slots with data go by their number alone, highest first. Otherwise a scale to 0 and back
    /// would create other slots than those that were left, with other data.
    /// (swarmkit manager/orchestrator/replicated: slot sorting)
    static List<List<Task>> scaleDownOrder(List<List<Task>> live) {
        List<List<Task>> sorted = new ArrayList<>(live);
        if (live.stream().anyMatch(slot -> DataLocation.isKeptFor(slot.getLast()))) {
            sorted.sort(Comparator.comparing(slot -> -slot.getFirst().slot()));
            return sorted;
        }
        sorted.sort(Comparator.comparing((List<Task> slot) -> !runs(slot))
                .thenComparing(slot -> slot.getFirst().slot()));
        TreeMap<NodeId, Integer> copies = new TreeMap<>();
        List<Ranked> ranked = new ArrayList<>();
        for (List<Task> slot : sorted) {
            ranked.add(new Ranked(slot, rank(slot, copies)));
        }
        ranked.sort(Comparator.comparing(Ranked::rank));
        return ranked.reversed().stream().map(Ranked::slot).toList();
    }

    private record Ranked(List<Task> slot, int rank) { }

    /// Returns the number of earlier slots of the service on the same node, or MAX_VALUE if the
    /// slot has no single node.
    private static int rank(List<Task> slot, TreeMap<NodeId, Integer> copies) {
        List<Task> wanted = wanted(slot);
        Optional<NodeId> node = wanted.size() == 1 ? wanted.getFirst().nodeId() : Optional.empty();
        return node.map(n -> copies.merge(n, 1, Integer::sum) - 1).orElse(Integer.MAX_VALUE);
    }

    private static boolean runs(List<Task> slot) {
        return slot.stream().anyMatch(task -> task.state() == TaskState.RUNNING);
    }
}
