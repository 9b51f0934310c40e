package swarm.core.scheduler;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import swarm.core.model.DataWait;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Phrases;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.slots.NewTask;
import swarm.core.slots.SlotState;
import swarm.core.store.View;
import swarm.core.volumes.VolumeChoice;

/// Decides where and when a pending task with data is placed.
///
/// 1. With local data it returns to the slot's home, unless that is removed, drained, or excluded
///    by the placement. A pinned slot waits for its home in any case.
/// 2. It waits for a lost node, for the service's [DataWait]. With local data the home is lost if
///    it cannot take or start the task; the time does not count while the holder lives, or would
///    fit. With shared data a node is lost if it cannot report the end of the slot's task.
/// 3. It is placed once the slot's other tasks have ended, so that only one of them writes. A task
///    that is only to be prepared does not wait. Nor does that of a start-first update.
///
/// Departs: Docker places such a task like any other, and it finds an empty volume.
final class DataAffinity {
    /// What to do with a pending task.
    sealed interface Verdict {
        /// Leave the choice of its node to the [VolumePlacer].
        record Free() implements Verdict { }

        /// Assign it to this node.
        record Return(NodeInfo node) implements Verdict { }

        /// Keep it pending without an error, for the short wait for an old task.
        record Wait() implements Verdict { }

        /// Keep it pending until a lost node is back, or the wait is over.
        record WaitForData(Problem problem) implements Verdict { }
    }

    /// The input of one decision. `others` are the tasks that were given a node.
    private record Context(Task task, SlotState slot, List<Task> others, View view, long now) {
        /// Returns the tasks that have not ended on a node.
        List<Task> occupants(NodeInfo node) {
            return others.stream().filter(old -> !old.state().terminal() && isOn(old, node))
                    .toList();
        }
    }

    /// The scheduler's nodes.
    private final SortedMap<NodeId, NodeInfo> nodes;
    private final DataWaits waits;
    /// Pending tasks that are in their node's counts while they wait for the old task to end.
    /// Otherwise another task could take the room that the old one leaves.
    private final TreeMap<TaskId, Task> reserved = new TreeMap<>();

    DataAffinity(DataWaits waits, SortedMap<NodeId, NodeInfo> nodes) {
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
        Context context = new Context(task, SlotState.of(service.get(), Slot.of(task), view),
                others(task, view), view, now);
        return storage == Storage.LOCAL ? local(context)
                : afterLostWriter(context.others, false, context);
    }

    /// Returns the tasks of a slot that have a node, and those of a removed service of that name.
    static List<Task> others(Task task, View view) {
        return Stream.concat(view.tasksIn(Slot.of(task)).reversed().stream(),
                        view.tasksWithData(SlotRecord.key(task)).stream()
                                .filter(old -> !old.serviceId().equals(task.serviceId())))
                .filter(old -> old.nodeId().isPresent()).toList();
    }

    private Verdict local(Context context) {
        Task task = context.task;
        SlotState slot = context.slot;
        Optional<NodeInfo> home = slot.home(task).map(nodes::get);
        boolean pinned = Storage.isPinned(task, slot.service(), context.view.settings());
        if (hasVolumesElsewhere(task, slot)) {
            waits.end(task);
            return afterOldTasks(Optional.empty(), context);
        }
        if (slot.home(task).isEmpty()
                || !pinned && home.filter(host -> eligible(host, task)).isEmpty()) {
            return afterLostWriter(slot.wanted().stream().filter(old -> slot.storage(old).hasData()
                    && old.desiredState() != TaskState.READY
                    && !old.nodeId().equals(slot.home(task))).toList(), pinned, context);
        }
        Optional<String> obstacle = home.isEmpty() ? Optional.of("the node was removed")
                : obstacle(home.get(), task, context);
        boolean holderLives = slot.wanted().stream().anyMatch(old -> !old.state().terminal()
                && !(slot.isAway(old) && slot.record().isOnProbation(old))
                && context.view.nodeOf(old).filter(node -> !node.down()).isPresent());
        boolean onlyNewSpecFails = obstacle.isPresent() && home.flatMap(host -> slot.holder()
                .filter(old -> obstacle(host, old, context).isEmpty())).isPresent();
        NodeId awaited = slot.home(task).orElseThrow();
        DataWait wait = DataWait.of(slot.service().spec(), Storage.LOCAL);
        if (pinned || holderLives || onlyNewSpecFails
                || obstacle.isEmpty() && !waits.couldNotStart(task, awaited)) {
            waits.end(task);
        } else if (waits.isOver(task, awaited, wait, context.now)) {
            return away(context);
        }
        String until = pinned ? "the slot is pinned"
                : holderLives ? "the old task stays until the node can take this one, or is drained"
                : onlyNewSpecFails ? "the version before the update would fit"
                : "the task moves without its data " + until(wait);
        SlotRecord record = slot.record();
        return obstacle.map(reason -> Problem.Kind.DATA_AWAITED
                .about(record.hostname(), Phrases.dataAwaited(SlotRecord.describe(record.hostname(),
                        record.sources())) + ": " + reason + "; " + until, SlotRecord.name(task)))
                .map(problem -> !onlyNewSpecFails ? problem : problem.withRemedy("Run `swarm "
                        + "service rollback " + task.serviceName() + "`, or make the update fit."))
                .<Verdict>map(Verdict.WaitForData::new)
                .orElseGet(() -> afterOldTasks(home, context));
    }

    /// Returns whether the slot's home is for other volumes, and another node has the task's.
    private static boolean hasVolumesElsewhere(Task task, SlotState slot) {
        if (slot.home(task).isEmpty() || !slot.record().lacksVolumesOf(task)) {
            return false;
        }
        VolumeChoice choice = VolumePlacer.choice(task, slot.service(), slot.view());
        NodeId home = slot.home(task).get();
        return choice.taken().contains(home) || !choice.best().isEmpty()
                && choice.best().stream().noneMatch(node -> node.id().equals(home));
    }

    /// Decides for a task that cannot return to its data. It follows a task that was replaced
    /// during its probation, because clients have written to that.
    private Verdict away(Context context) {
        return afterOldTasks(context.slot.record().away().stream().findFirst()
                .filter(node -> !waits.couldNotStart(context.task, node)).map(nodes::get)
                .filter(node -> obstacle(node, context.task, context).isEmpty()), context);
    }

    /// Decides for a task that has no home, or must leave it. An `old` one may write unseen.
    private Verdict afterLostWriter(List<Task> old, boolean pinned, Context context) {
        Optional<Task> writer = old.stream().filter(context.slot::mayWriteUnseen).findFirst();
        if (writer.isEmpty()) {
            waits.end(context.task);
            return away(context);
        }
        Node node = context.view.nodeOf(writer.get()).orElseThrow();
        DataWait wait = pinned ? DataWait.FOREVER
                : DataWait.of(context.slot.service().spec(), Storage.SHARED);
        if (waits.isOver(context.task, node.id(), wait, context.now)) {
            return afterOldTasks(Optional.empty(), context);
        }
        String data = SlotRecord.describe(node.description().hostname(),
                SlotRecord.sources(writer.get(), node));
        String cause = node.down() ? "is down" : "has lost its engine";
        return new Verdict.WaitForData(Problem.Kind.DATA_IN_USE.about(
                node.description().hostname(), Phrases.dataAwaited(data) + ": the node " + cause
                        + ", and its task may still write; this one starts " + until(wait)));
    }

    private static String until(DataWait wait) {
        return (wait.forever() ? "only" : "after " + wait.text() + ", or")
                + " if the node is drained or removed (label " + DataWait.LABEL + ")";
    }

    /// Decides for a task that goes to this node, or to any, once the slot's old tasks have ended.
    /// Those on other nodes that cannot report their end are not awaited here.
    private Verdict afterOldTasks(Optional<NodeInfo> node, Context context) {
        Task task = context.task;
        List<Task> old = context.others.stream().filter(other -> !other.state().terminal()
                && context.view.nodeOf(other).filter(Node::reports).isPresent()).toList();
        Verdict place = node.<Verdict>map(Verdict.Return::new).orElse(new Verdict.Free());
        if (old.isEmpty() || task.desiredState() == TaskState.READY
                && old.stream().allMatch(context.slot.wanted()::contains)) {
            return place;
        }
        if (NewTask.isOutdated(task, context.slot.service(), context.view)) {
            return new Verdict.Wait();
        }
        if (context.slot.startsFirst() && old.stream().allMatch(other -> other.serves()
                && (context.slot.isTransferred(other) || !other.spec().equals(task.spec())
                        || !other.endpoint().equals(task.endpoint())))) {
            return place;
        }
        node.ifPresent(host -> reserved.put(task.id(), host.reserve(task)));
        return new Verdict.Wait();
    }

    /// Returns whether the operator and the placement allow the task on the node. A leader of
    /// version 0.5 has erased the description of a node without its engine.
    private static boolean eligible(NodeInfo info, Task task) {
        Node node = info.node();
        boolean erased = !node.engineError().isEmpty()
                && node.description().engine().engineVersion().isEmpty();
        return !node.drained() && (erased
                || task.spec().allows(node) && Filter.supportsPlatform(task, node));
    }

    /// Returns why the node would not take the task even without the slot's old tasks.
    private static Optional<String> obstacle(NodeInfo node, Task task, Context context) {
        List<Task> old = context.occupants(node);
        old.forEach(node::remove);
        Optional<String> failing = Filter.obstacleAtHome(Filter.of(task, context.view), node, task);
        old.forEach(node::add);
        return failing;
    }

    private static boolean isOn(Task task, NodeInfo node) {
        return task.nodeId().equals(Optional.of(node.node().id()));
    }

    private Optional<NodeInfo> nodeOf(Task task) {
        return task.nodeId().map(nodes::get);
    }
}
