package swarm.core.scheduler;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.slots.DataHomes;
import swarm.core.store.Change;
import swarm.core.volumes.VolumeDrivers;

/// Gives a pending task its node. The [Scheduler] calls [#place] for one task after another.
///
/// Each [Filter] excludes nodes: those that are down or drained, lack resources, or break a
/// constraint. Of the others, the node with the fewest tasks of the service wins, then the one with
/// the fewest tasks in all ([PlacementTree]). The choice is a change for the log. Once a majority
/// of the managers has stored it, the dispatcher sends the task to the node.
final class Placer {
    private final TreeMap<NodeId, NodeInfo> nodes;
    /// Tasks that their node counts already, although their change is not applied yet.
    final TreeSet<TaskId> placed = new TreeSet<>();
    /// The nodes in order, kept for the next task of the same service.
    private Optional<PlacementTree> ranking = Optional.empty();

    Placer(TreeMap<NodeId, NodeInfo> nodes) {
        this.nodes = nodes;
    }

    /// Adds the task's assignment to the batch, or returns why the task stays PENDING until the
    /// swarm changes. A task of a global service was created for one node, and is only confirmed.
    Optional<Refusal> place(Task task, List<Filter> filters, Batch batch) {
        Predicate<NodeInfo> fits = node -> Filter.allAdmit(filters, node, task);
        Collection<NodeInfo> candidates = nodes.values();
        Optional<NodeInfo> chosen;
        if (task.nodeId().isPresent()) {
            dropRanking();
            candidates = task.nodeId().map(nodes::get).stream().toList();
            chosen = candidates.stream().filter(fits).findFirst();
        } else {
            chosen = ranking(task, fits, batch).pick(fits);
        }
        return chosen.isPresent() ? assign(task, chosen.get(), batch)
                : Optional.of(Refusal.noNode(task, filters, candidates));
    }

    /// Returns the best of the nodes that meet a condition of this one task.
    Optional<NodeInfo> pick(Task task, Predicate<NodeInfo> fits, Batch batch) {
        dropRanking();
        Optional<NodeInfo> best = ranking(task, fits, batch).pick(fits);
        dropRanking();
        return best;
    }

    /// Gives the task its node and its addresses. The node counts it at once, for the next choice.
    /// A task that would get the wrong volume there ends as REJECTED.
    Optional<Refusal> assign(Task task, NodeInfo node, Batch batch) {
        Optional<Problem> rejection = VolumeDrivers.rejection(task, node.node(), batch.view);
        if (rejection.isPresent()) {
            reject(task.withNode(node.node().id()), rejection.get(), batch);
            return Optional.empty();
        }
        Optional<List<TaskNetwork>> networks = batch.addresses.attach(task, node.node().id());
        if (networks.isEmpty()) {
            dropRanking();
            return Optional.of(Refusal.noAddress(task, batch.view));
        }
        String message = task.nodeId().isEmpty() ? "scheduler assigned task to node"
                : "scheduler confirmed task can run on preassigned node";
        Task assigned = task.withNetworks(networks.get()).withNode(node.node().id())
                .withGenericResources(node.generic(task))
                .withGeneration(new DataHomes(batch.view).generationFor(task, node.node()))
                .withStatus(TaskStatus.of(batch.moment.wallClock(), TaskState.ASSIGNED, message));
        node.add(assigned);
        placed.add(task.id());
        batch.changes.add(Change.TaskUpdate.assigned(assigned));
        batch.claimVolumes(task);
        return Optional.empty();
    }

    private void reject(Task task, Problem problem, Batch batch) {
        dropRanking();
        TaskStatus status = TaskStatus.of(batch.moment.wallClock(), TaskState.REJECTED, "rejected");
        batch.changes.add(new Change.TaskUpdate(task.withStatus(status.withProblem(problem))));
    }

    /// Must be called when anything but [#place] changes a node or its counts.
    void dropRanking() {
        ranking = Optional.empty();
    }

    private PlacementTree ranking(Task task, Predicate<NodeInfo> fits, Batch batch) {
        if (ranking.isEmpty() || !ranking.get().isFor(task)) {
            batch.nodes += nodes.size();
            ranking = Optional.of(new PlacementTree(task, List.copyOf(nodes.values()), fits,
                    batch.moment.nowMs()));
        }
        return ranking.get();
    }
}
