package swarm.core.volumes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.core.model.FetchOrder;
import swarm.core.model.FileQuery;
import swarm.core.model.Generation;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TemplateExpansion;
import swarm.core.model.Volume;
import swarm.core.planner.Action;
import swarm.core.slots.DataHomes;
import swarm.core.slots.SlotFacts;
import swarm.core.slots.SlotRelocation;
import swarm.core.slots.SlotState;
import swarm.core.store.View;

/// The leader's answer to a node that asks for a volume or a path of another node. It gets one only
/// for its task in a stored move, and only while nothing else has that data. A volume that such a
/// move has brought is granted again for a task that has yet to start on it.
public sealed interface CopyGrant {
    /// The node may have the volume or path of this name on `source`.
    record Granted(NodeId source, String volume) implements CopyGrant { }

    /// No task of the node has come with this data, so the node need not have it.
    record NoMove(String reason) implements CopyGrant { }

    /// The old tasks have yet to end. The node asks again.
    record NotYet() implements CopyGrant { }

    record Refused(String reason) implements CopyGrant { }

    /// Decides about the files of a volume or a path, or a `query`, by its name on the `asker`.
    static CopyGrant of(View view, NodeId asker, TaskId id, String volume,
            Optional<FileQuery> query) {
        Optional<Task> task =
                view.task(id).filter(found -> found.nodeId().equals(Optional.of(asker)));
        Optional<SlotState> slot = task.flatMap(found -> view.service(found.serviceId())
                .map(service -> SlotState.of(service, Slot.of(found), view)));
        Optional<FetchOrder> order = slot.flatMap(found -> new SlotRelocation(found).task())
                .filter(fetching -> fetching.id().equals(id)).flatMap(Task::copy)
                .filter(copy -> query.isPresent() || !copy.onlyCompares());
        Optional<String> item = order.stream().flatMap(copy -> copy.items().stream())
                .filter(its -> its.to().equals(volume)).map(FetchOrder.Item::from).findFirst();
        Optional<Node> home = slot.flatMap(found -> view.node(found.record().node()));
        if (item.isEmpty() || home.isEmpty()) {
            return again(view, asker, task, volume);
        }
        Optional<String> obstacle =
                obstacle(slot.get(), order.get(), view.node(asker).orElseThrow());
        if (obstacle.isPresent()) {
            return new Refused(obstacle.get());
        }
        boolean isDue = query.filter(FileQuery::early).isPresent()
                || SlotFacts.untimed(slot.get()).planner().decide() == Action.Wait.FOR_COPY
                        && users(order.get(), home.get(), view).noneMatch(CopyGrant::mayRun);
        return isDue ? new Granted(home.get().id(), item.get()) : new NotYet();
    }

    /// Grants the copy that a move has left behind, as long as the task of that move is wanted.
    private static CopyGrant again(View view, NodeId asker, Optional<Task> task, String volume) {
        String refusal = "no move brings " + FetchOrder.describe(volume) + " to this node";
        Optional<FetchOrder.Item> brought = view.tasksOn(asker).stream().filter(Task::wanted)
                .flatMap(mover -> mover.copy().stream()).flatMap(order -> order.volumes().stream())
                .filter(item -> item.to().equals(volume)).findFirst();
        if (brought.isEmpty()) {
            return new NoMove(refusal);
        }
        DataHomes homes = new DataHomes(view);
        Generation last = homes.newest(asker, List.of(volume));
        String name = brought.get().from();
        boolean isDue = !brought.get().isPath() && homes.hasArrived(asker, volume)
                && task.filter(its -> its.wanted() && !its.hasRun()).isPresent();
        return view.nodesWithVolume(name).stream().filter(node -> isDue && homes
                .note(node.id(), name).filter(note -> note.left() && note.generation().equals(last))
                .isPresent()).<CopyGrant>map(node -> new Granted(node.id(), name)).findFirst()
                .orElse(new Refused(refusal));
    }

    private static boolean mayRun(Task task) {
        return task.mayStart() || !task.wanted();
    }

    /// The tasks of a global service cannot move. They count only with a volume, because many write
    /// to the parent of some path, and never to the path itself.
    private static Stream<Task> users(FetchOrder order, Node home, View view) {
        return view.tasksOn(home.id()).stream().filter(Task::occupiesNode)
                .filter(task -> TemplateExpansion.mounts(task, home).stream()
                        .filter(mount -> task.slot() > 0 || mount.isNamedLocalVolume())
                        .anyMatch(order::concerns));
    }

    /// Returns who has the data of a move and cannot go along, with the remedy.
    static Optional<String> obstacle(SlotState slot, FetchOrder order, Node target) {
        View view = slot.view();
        Node home = view.node(slot.record().node()).orElseThrow();
        List<Task> others = new ArrayList<>(users(order, home, view).toList());
        for (FetchOrder.Item item : order.volumes()) {
            if (view.volume(home.id(), item.from()).flatMap(Volume::driver)
                    .filter(Volume.Driver::busy).isPresent()) {
                return Optional.of("a container that is not a task has volume " + item.from()
                        + " on " + slot.record().hostname() + ". Stop it first; `docker ps -f "
                        + "volume=" + item.from() + "` lists it there");
            }
            others.addAll(view.tasksWithVolume(item.to(), target.id()));
        }
        return others.stream().filter(Task::wanted)
                .filter(task -> !Slot.of(task).equals(slot.slot()) && !order.onlyCompares())
                .flatMap(task -> whyNotAlong(task, home, target).stream()).findFirst();
    }

    private static Optional<String> whyNotAlong(Task task, Node home, Node target) {
        if (task.slot() == 0) {
            return Optional.of("the global service " + task.serviceName() + " uses its volume. Run "
                    + excluding(task, " --constraint-add ", home, target) + " first, and "
                    + excluding(task, " --constraint-rm ", home, target) + " after the move");
        }
        String name = SlotRecord.name(task);
        if (task.isOn(target)) {
            return Optional.of(name + " uses a volume of the same name on that node; choose "
                    + "another node");
        }
        boolean runsOnce = task.jobIteration().isPresent()
                || task.spec().restart().conditionOrAny() == RestartPolicy.Condition.NONE;
        return Optional.of(name + " also uses its data, and must not be interrupted. Let it "
                + "finish, or remove it").filter(_ -> runsOnce && task.mayStart());
    }

    /// If that leaves the service no node, its update would wait for a task without `-d`.
    private static String excluding(Task task, String flag, Node home, Node target) {
        return "`swarm service update -d" + flag + "node.id!=" + home.key() + flag + "node.id!="
                + target.key() + " " + task.serviceName() + "`";
    }
}
