package swarm.core.scheduler;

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
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.UpdateConfig;
import swarm.core.store.View;

/// Decides where and when a pending task with data is placed.
///
/// 1. With local data it returns to the slot's node, unless that is removed, drained, or excluded
///    by the placement.
/// 2. It waits for a lost node, for the service's [DataWait]. With local data the slot's node is
///    lost if it cannot take or start the task; the time does not count while the old task lives
///    there. With shared data a node is lost if it cannot report the end of the slot's task.
/// 3. It is placed once the slot's other tasks have ended, so that only one of them writes. A
///    start-first update overlaps them if there is room for both.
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

        /// Keep it pending until a lost node is back, or the wait is over.
        record WaitForData(Problem problem) implements Verdict { }

        /// Keep it pending, and shut down these outdated tasks of its slot.
        record StopFirst(List<Task> old) implements Verdict { }
    }

    /// The input of one decision. `slot` has the tasks that were given a node, newest first.
    private record Context(Task task, Service service, List<Task> slot, View view, long now) {
        /// Returns the tasks that have not ended on a node.
        List<Task> occupants(NodeInfo node) {
            return slot.stream().filter(old -> !old.state().terminal() && isOn(old, node)).toList();
        }
    }

    private final DataLocations locations;
    /// The scheduler's nodes.
    private final SortedMap<NodeId, NodeInfo> nodes;
    private final DataWaits waits;
    /// Pending tasks that are in their node's counts while they wait for the old task to end.
    /// Otherwise another task could take the room that the old one leaves.
    private final TreeMap<TaskId, Task> reserved = new TreeMap<>();

    DataAffinity(DataLocations locations, DataWaits waits, SortedMap<NodeId, NodeInfo> nodes) {
        this.locations = locations;
        this.waits = waits;
        this.nodes = nodes;
    }

    /// Gives up the room that a pending task holds, and returns its node.
    Optional<NodeInfo> release(Task task) {
        Optional<Task> standing = Optional.ofNullable(reserved.remove(task.id()));
        Optional<NodeInfo> node = standing.flatMap(this::nodeOf);
        node.ifPresent(host -> host.remove(standing.get()));
        return node;
    }

    /// Returns what to do with a pending task that can have data.
    Verdict decide(Task task, View view, long now) {
        release(task);
        Optional<Service> service = view.service(task.serviceId());
        Storage storage = service.map(found -> Storage.of(task, found)).orElse(Storage.NONE);
        if (!storage.hasData()) {
            waits.end(task);
            return new Verdict.Free();
        }
        locations.check(DataLocation.key(task), view, now);
        Context context = new Context(task, service.get(), locations
                .tasksOf(DataLocation.key(task), view).stream()
                .filter(old -> old.nodeId().isPresent()).toList(), view, now);
        return storage == Storage.LOCAL ? local(context) : shared(context);
    }

    private Verdict local(Context context) {
        Task task = context.task;
        Optional<DataLocation> location = locations.of(task, context.view);
        Optional<NodeInfo> home = location.map(data -> nodes.get(data.node()))
                .filter(host -> eligible(host, task));
        if (home.isEmpty()) {
            waits.end(task);
            return away(context);
        }
        Node node = home.get().node();
        Optional<Filter> obstacle = obstacle(home.get(), context);
        Optional<String> err = obstacle.map(filter ->
                Phrases.dataAwaited(location.get().describe()) + ": " + explain(filter, node));
        DataWait wait = DataWait.of(context.service.spec(), Storage.LOCAL);
        boolean oldLives = !node.down()
                && context.occupants(home.get()).stream().anyMatch(old -> !old.shouldStop());
        if (oldLives || obstacle.isEmpty() && !couldNotStart(home.get(), context)) {
            waits.end(task);
        } else if (waits.isOver(task, node.id(), wait, context.now)) {
            return away(context);
        }
        String until = oldLives
                ? "; the old task stays until the node can take this one, or is drained"
                : "; the task moves without its data " + until(wait);
        return err.<Verdict>map(reason -> new Verdict.WaitForData(Problem.Kind.DATA_AWAITED
                .about(location.get().hostname(), reason + until)))
                .orElseGet(() -> afterOldTasks(home, context));
    }

    /// Returns whether the slot's last attempt failed to start on the node. The task is tried there
    /// again during the wait. An attempt that fails on another node ends the wait: the fault is
    /// then not the node's, and its end must not find the slot on an empty volume.
    private static boolean couldNotStart(NodeInfo node, Context context) {
        return context.slot.stream().limit(1).anyMatch(last -> isOn(last, node)
                && last.specVersion().equals(context.task.specVersion())
                && DataSlots.couldNotStart(last));
    }

    /// Decides for a task that cannot return to its data. It follows a task that was replaced
    /// during its probation, because clients have written to that.
    private Verdict away(Context context) {
        return afterOldTasks(context.slot.stream().limit(1)
                .filter(last -> !last.state().failure()).flatMap(last -> nodeOf(last).stream())
                .filter(node -> obstacle(node, context).isEmpty()).findFirst(), context);
    }

    private Verdict shared(Context context) {
        Optional<Task> writer = context.slot.stream().filter(old -> mayWriteUnseen(old, context))
                .findFirst();
        if (writer.isEmpty()) {
            waits.end(context.task);
            return afterOldTasks(Optional.empty(), context);
        }
        Node node = context.view.nodeOf(writer.get()).orElseThrow();
        DataWait wait = DataWait.of(context.service.spec(), Storage.SHARED);
        if (waits.isOver(context.task, node.id(), wait, context.now)) {
            return afterOldTasks(Optional.empty(), context);
        }
        String data = DataLocation.of(writer.get(), node, Optional.empty()).describe();
        String cause = node.down() ? "is down" : "has lost its engine";
        return new Verdict.WaitForData(Problem.Kind.DATA_IN_USE.about(
                node.description().hostname(), Phrases.dataAwaited(data) + ": the node " + cause
                        + ", and its task may still write; this one starts " + until(wait)));
    }

    /// Returns whether a task may still run on a lost node, and has not been given up: by a drain,
    /// or because a later task has had the slot since it was shut down.
    private static boolean mayWriteUnseen(Task old, Context context) {
        return (!old.state().terminal() || old.state() == TaskState.ORPHANED)
                && context.view.nodeOf(old).filter(node -> !reports(node) && !node.drained())
                        .isPresent()
                && !(old.shouldStop() && context.slot.stream().takeWhile(other -> other != old)
                        .anyMatch(newer -> DataSlots.serves(newer)
                                || newer.version().index() > old.version().index()));
    }

    private static String until(DataWait wait) {
        return (wait.forever() ? "only" : "after " + wait.text() + ", or")
                + " if the node is drained or removed (label " + DataWait.LABEL + ")";
    }

    /// Decides for a task that goes to this node, or to any, once the slot's old tasks have ended.
    /// Those on other nodes that cannot report their end are not awaited here.
    private Verdict afterOldTasks(Optional<NodeInfo> node, Context context) {
        Task task = context.task;
        List<Task> old = context.slot.stream().filter(other -> !other.state().terminal()
                && context.view.nodeOf(other).filter(DataAffinity::reports).isPresent()).toList();
        Verdict place = node.<Verdict>map(Verdict.Return::new).orElse(new Verdict.Free());
        if (old.isEmpty()) {
            return place;
        }
        if (!task.specVersion().equals(context.service.specVersion())) {
            return new Verdict.Wait();
        }
        boolean outdated = old.stream().allMatch(other -> !other.shouldStop()
                && !(other.spec().equals(task.spec()) && other.endpoint().equals(task.endpoint())));
        if (outdated && mayOverlap(old, node, context)) {
            return place;
        }
        node.ifPresent(host -> reserve(task, host));
        return outdated ? new Verdict.StopFirst(old) : new Verdict.Wait();
    }

    /// Returns whether a start-first update can run the task next to the old ones. Together they
    /// are one replica, so the limit of replicas per node does not prevent it.
    private static boolean mayOverlap(List<Task> old, Optional<NodeInfo> node, Context context) {
        return context.service.updateConfig().orderOrStopFirst() == UpdateConfig.Order.START_FIRST
                && old.stream().allMatch(other -> other.state() == TaskState.RUNNING)
                && node.stream().allMatch(host -> Filter.allAdmit(
                        Filter.exceptMaxReplicas(context.task, context.view), host, context.task));
    }

    private void reserve(Task task, NodeInfo node) {
        Task standing = task.withNode(node.node().id())
                .withStatus(TaskStatus.of(task.createdAt(), TaskState.ASSIGNED, ""));
        reserved.put(task.id(), standing);
        node.add(standing);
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
    private static Optional<Filter> obstacle(NodeInfo node, Context context) {
        List<Task> old = context.occupants(node);
        old.forEach(node::remove);
        Optional<Filter> failing = Filter.of(context.task, context.view).stream()
                .filter(filter -> !filter.admits(node, context.task)).findFirst();
        old.forEach(node::add);
        return failing;
    }

    private static String explain(Filter obstacle, Node node) {
        if (node.schedulable()) {
            return obstacle.explain("the node");
        }
        if (node.down()) {
            return "the node is down";
        }
        return node.spec().availability() == Node.Availability.PAUSE ? "the node is paused"
                : "the node is not ready";
    }

    /// Returns whether the node can stop its tasks and report their end.
    private static boolean reports(Node node) {
        return !node.down() && node.engineError().isEmpty();
    }

    private static boolean isOn(Task task, NodeInfo node) {
        return task.nodeId().equals(Optional.of(node.node().id()));
    }

    private Optional<NodeInfo> nodeOf(Task task) {
        return task.nodeId().map(nodes::get);
    }
}
