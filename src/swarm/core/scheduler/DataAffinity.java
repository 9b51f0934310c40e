package swarm.core.scheduler;

import static swarm.runtime.Deadline.NEVER;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.model.Constraint;
import swarm.core.model.DataLocation;
import swarm.core.model.DataWait;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Phrases;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.UpdateConfig;
import swarm.core.store.View;

/// Decides whether a pending task returns to the node that has its slot's data.
///
/// 1. The task is free if that node is removed, drained, or excluded by the placement.
/// 2. If the node cannot take the task for another reason, the task waits for the service's
///    [DataWait] and is then free. The time does not count while the slot's old task lives there.
/// 3. Otherwise the task goes there once the slot's old task has ended, so that only one of them
///    writes. A start-first update overlaps them if the node has room for both.
///
/// A new leader begins each wait again: a wait may become longer, but no clock can shorten it.
///
/// Departs: Docker places such a task like any other, and it finds an empty volume.
final class DataAffinity {
    /// What to do with a pending task.
    sealed interface Verdict {
        /// Place it like a task without data.
        record Free() implements Verdict { }

        /// Assign it to this node.
        record Return(NodeInfo node) implements Verdict { }

        /// Keep it pending without an error, for the short wait for an old task.
        record Wait() implements Verdict { }

        /// Keep it pending until the node with its data can take it.
        record WaitForData(Problem problem) implements Verdict { }

        /// Keep it pending, and shut down these outdated tasks of its slot.
        record StopFirst(List<Task> old) implements Verdict { }
    }

    /// The node that a slot waits for, and since when, in monotonic ms.
    private record Waiting(NodeId node, long sinceMs) { }

    private final DataLocations locations;
    /// The scheduler's nodes.
    private final SortedMap<NodeId, NodeInfo> nodes;
    /// By the key of the slot, so that further tasks of a slot do not wait again.
    private final TreeMap<String, Waiting> waits = new TreeMap<>();
    /// Pending tasks that are in their node's counts while they wait for the old task to end.
    /// Otherwise another task could take the room that the old one leaves.
    private final TreeMap<TaskId, Task> reserved = new TreeMap<>();
    /// The earliest end of a wait, in monotonic ms. Reset by [#takeDue].
    private long deadline = NEVER;

    DataAffinity(DataLocations locations, SortedMap<NodeId, NodeInfo> nodes) {
        this.locations = locations;
        this.nodes = nodes;
    }

    /// Begins the waits for a node again if it has shown that it is coming back.
    void onNode(Node before, Node node) {
        if (before.down() && !node.down() || !before.schedulable() && node.schedulable()
                || !before.engineError().isEmpty() && node.engineError().isEmpty()) {
            waits.values().removeIf(waiting -> waiting.node().equals(node.id()));
        }
    }

    /// Drops what is kept for a task that is no longer wanted.
    void onUnwanted(Task task) {
        release(task);
        if (task.desiredState() == TaskState.REMOVE) {
            waits.remove(DataLocation.key(task));
        }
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

    /// Returns what to do with a pending task that has data.
    Verdict decide(Task task, View view, long now) {
        release(task);
        Optional<Waiting> waited = Optional.ofNullable(waits.remove(DataLocation.key(task)));
        Optional<Service> service = view.service(task.serviceId());
        Optional<DataLocation> location = locations.of(task);
        Optional<NodeInfo> node = location.map(its -> nodes.get(its.node()))
                .filter(its -> eligible(its, task));
        if (node.isEmpty() || service.isEmpty()) {
            return free(task, view);
        }
        List<Task> old = locations.occupants(location.get(), view);
        Optional<Filter> obstacle = obstacle(node.get(), task, old, view);
        if (obstacle.isEmpty()) {
            return follow(task, old, node.get(), service.get(), view);
        }
        Node lacking = node.get().node();
        String err = Phrases.dataAwaited(location.get().describe()) + ": "
                + explain(obstacle.get(), lacking);
        if (!lacking.down() && old.stream().anyMatch(its -> !its.shouldStop())) {
            return waitFor(location.get(), err + "; the old task stays until the node can take "
                    + "this one, or is drained");
        }
        Waiting waiting = waited.filter(its -> its.node().equals(lacking.id()))
                .orElse(new Waiting(lacking.id(), now));
        waits.put(DataLocation.key(task), waiting);
        DataWait wait = DataWait.of(service.get().spec());
        return now >= wait.endMs(waiting.sinceMs()) ? free(task, view)
                : waitFor(location.get(), err + await(wait, waiting));
    }

    /// Frees a task, unless it stands in for one whose node has returned. It could be placed on the
    /// same node, where both would write.
    private Verdict free(Task task, View view) {
        boolean returned = locations.tasksOf(DataLocation.key(task), view).stream()
                .filter(other -> !other.shouldStop() && !other.state().terminal()
                        && other.specVersion().equals(task.specVersion()))
                .flatMap(other -> other.nodeId().map(nodes::get).stream())
                .anyMatch(node -> Filter.allAdmit(Filter.of(task, view), node, task));
        return returned ? new Verdict.Wait() : new Verdict.Free();
    }

    private static Verdict waitFor(DataLocation location, String err) {
        return new Verdict.WaitForData(Problem.Kind.DATA_AWAITED.about(location.hostname(), err));
    }

    /// Sets the deadline of a wait, and returns the words that say when it ends.
    private String await(DataWait wait, Waiting waiting) {
        deadline = Math.min(deadline, wait.endMs(waiting.sinceMs()));
        return "; the task moves without its data "
                + (wait.forever() ? "only" : "after " + wait.text() + ", or")
                + " if the node is drained or removed (label " + DataWait.LABEL + ")";
    }

    /// Decides for a task that fits on its node once the slot's `old` tasks there have ended.
    private Verdict follow(Task task, List<Task> old, NodeInfo node, Service service, View view) {
        if (old.isEmpty()) {
            return new Verdict.Return(node);
        }
        if (!task.specVersion().equals(service.specVersion())) {
            return new Verdict.Wait();
        }
        List<Task> outdated = old.stream().filter(its -> !its.shouldStop()
                && !its.specVersion().equals(task.specVersion())).toList();
        if (outdated.equals(old) && mayOverlap(task, old, node, service, view)) {
            return new Verdict.Return(node);
        }
        Task standing = task.withNode(node.node().id())
                .withStatus(TaskStatus.of(task.createdAt(), TaskState.ASSIGNED, ""));
        reserved.put(task.id(), standing);
        node.add(standing);
        return outdated.isEmpty() ? new Verdict.Wait() : new Verdict.StopFirst(outdated);
    }

    /// Returns whether a start-first update can run the task next to the old ones. Together they
    /// are one replica, so the limit of replicas per node does not prevent it.
    private static boolean mayOverlap(Task task, List<Task> old, NodeInfo node, Service service,
            View view) {
        return service.updateConfig().orderOrStopFirst() == UpdateConfig.Order.START_FIRST
                && old.stream().allMatch(its -> its.state() == TaskState.RUNNING)
                && Filter.allAdmit(Filter.exceptMaxReplicas(task, view), node, task);
    }

    private void release(Task task) {
        Optional.ofNullable(reserved.remove(task.id())).ifPresent(standing ->
                standing.nodeId().map(nodes::get).ifPresent(node -> node.remove(standing)));
    }

    /// Returns whether the operator and the placement allow the task on the node. A node without
    /// its engine does not know its platform and its engine's labels, so these do not count then.
    private static boolean eligible(NodeInfo info, Task task) {
        Node node = info.node();
        boolean described = node.engineError().isEmpty();
        return !node.drained()
                && Constraint.parseAll(task.spec().constraints()).stream().allMatch(constraint ->
                        constraint.matches(node) || !described && concernsEngine(constraint))
                && (!described || Filter.platforms(task).admits(info, task));
    }

    private static boolean concernsEngine(Constraint constraint) {
        return constraint.key().toLowerCase(Locale.ROOT).matches("(engine|node\\.platform)\\..*");
    }

    /// Returns the first filter that would reject the node even without the slot's old tasks.
    private static Optional<Filter> obstacle(NodeInfo node, Task task, List<Task> old, View view) {
        old.forEach(node::remove);
        Optional<Filter> failing =
                Filter.of(task, view).stream().filter(its -> !its.admits(node, task)).findFirst();
        old.forEach(node::add);
        return failing;
    }

    private static String explain(Filter obstacle, Node node) {
        if (node.schedulable()) {
            return obstacle.explain("the node");
        }
        return "the node is " + (node.down() ? "down"
                : node.spec().availability() == Node.Availability.PAUSE ? "paused" : "not ready");
    }
}
