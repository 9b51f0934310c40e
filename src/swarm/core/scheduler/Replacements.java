package swarm.core.scheduler;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.model.NodeId;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.View;

/// Places the tasks of stop-first updates, which are prepared while the old tasks still run. The
/// two never run together, so the new task may have the old one's resources and host ports, and
/// only the new one counts for the spread of the service.
final class Replacements {
    private final Placer placer;
    private final VolumePlacer byVolumes;
    private final SortedMap<NodeId, NodeInfo> nodes;
    /// For each slot whose replacement is being prepared, the node of the old task.
    private final TreeMap<Slot, NodeInfo> leaving = new TreeMap<>();

    Replacements(Placer placer, SortedMap<NodeId, NodeInfo> nodes) {
        this.placer = placer;
        this.byVolumes = new VolumePlacer(placer, nodes);
        this.nodes = nodes;
    }

    /// Returns whether a pending task replaces one that still runs, or is a step of a rebalance.
    static boolean concerns(Task task, View view) {
        return !replacedBy(task, view).isEmpty() || target(task, view).isPresent();
    }

    /// Returns the node that a rebalance has chosen for a task.
    static Optional<NodeId> target(Task task, View view) {
        return view.slotRecord(SlotRecord.key(task)).flatMap(SlotRecord::transfer)
                .map(SlotRecord.Transfer::node)
                .filter(_ -> view.tasksIn(Slot.of(task)).stream().anyMatch(old -> old.serves()
                        && view.nodeOf(old).filter(node -> !node.invalid()).isPresent()));
    }

    /// Returns the tasks that will stop once a pending one is prepared.
    static List<Task> replacedBy(Task task, View view) {
        if (task.desiredState() != TaskState.READY || view.service(task.serviceId())
                .map(service -> SlotState.of(service, Slot.of(task), view).startsFirst())
                .orElse(true)) {
            return List.of();
        }
        return view.tasksIn(Slot.of(task)).stream().filter(old -> old.wanted()
                && old.state().after(TaskState.PENDING) && !old.state().terminal()
                && view.nodeOf(old).isPresent()).toList();
    }

    /// Places a task, on `home` if given. An address cannot be shared for the time of the
    /// preparation: if only that is missing, an old task with one on each network stops first.
    Optional<Refusal> place(Task task, Optional<NodeInfo> home, Batch batch) {
        List<Task> old = replacedBy(task, batch.view);
        List<Filter> filters = new ArrayList<>(Filter.of(task, batch.view));
        target(task, batch.view).ifPresent(target -> filters.addFirst(new Filter(
                "NODES not chosen to rebalance", (node, _) -> node.node().id().equals(target))));
        old.forEach(other -> nodeOf(other).remove(other));
        Optional<Refusal> refusal = home.isPresent() ? placer.assign(task, home.get(), batch)
                : byVolumes.place(task, filters, batch);
        placer.dropRanking();
        for (Task other : old) {
            nodeOf(other).add(other);
            if (refusal.isEmpty() && leaving.putIfAbsent(Slot.of(task), nodeOf(other)) == null) {
                nodeOf(other).countLeaving(task.serviceId(), 1);
            }
        }
        if (refusal.filter(Refusal::lacksAddress).isPresent()) {
            old.stream().filter(other -> Need.addresses(other.spec(), batch.view)
                            .containsAll(Need.addresses(task.spec(), batch.view)))
                    .map(other -> new Change.TaskUpdate(other.withDesired(TaskState.SHUTDOWN)))
                    .forEach(batch.changes::add);
        }
        return refusal;
    }

    /// Receives a task as it was before it stopped. Its slot no longer counts twice.
    void onStopped(Task before) {
        if (before.wanted() && !before.state().terminal()) {
            Optional.ofNullable(leaving.remove(Slot.of(before)))
                    .ifPresent(node -> node.countLeaving(before.serviceId(), -1));
        }
    }

    private NodeInfo nodeOf(Task task) {
        return nodes.get(task.nodeId().orElseThrow());
    }
}
