package swarm.core.volumes;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.Volume;
import swarm.core.model.FetchOrder;
import swarm.core.planner.Action;
import swarm.core.slots.SlotFacts;
import swarm.core.slots.SlotRelocation;
import swarm.core.slots.SlotState;
import swarm.core.store.View;

/// The leader's answer to a node that asks for a volume of another node. It gets one only for its
/// task in a stored move, and only while nothing else has the volume.
public sealed interface CopyGrant {
    /// The node may have the volume of this name on `source`.
    record Granted(NodeId source, String volume) implements CopyGrant { }

    /// The slot's old task has yet to end. The node asks again.
    record NotYet() implements CopyGrant { }

    record Refused(String reason) implements CopyGrant { }

    /// Decides about a volume, by its name on the `asker`.
    static CopyGrant of(View view, NodeId asker, TaskId id, String volume) {
        Optional<Task> task =
                view.task(id).filter(found -> found.nodeId().equals(Optional.of(asker)));
        Optional<SlotState> slot = task.flatMap(found -> view.service(found.serviceId())
                .map(service -> SlotState.of(service, Slot.of(found), view)));
        Optional<FetchOrder.Item> item = slot.flatMap(found -> new SlotRelocation(found).task())
                .filter(fetching -> fetching.id().equals(id)).flatMap(Task::copy).stream()
                .flatMap(copy -> copy.volumes().stream()).filter(each -> each.to().equals(volume))
                .findFirst();
        if (item.isEmpty()) {
            return new Refused("no move brings volume " + volume + " to this node");
        }
        Optional<String> obstacle =
                obstacle(slot.get(), item.get(), view.node(asker).orElseThrow());
        if (obstacle.isPresent()) {
            return new Refused(obstacle.get());
        }
        NodeId home = slot.get().record().node();
        boolean isDue = SlotFacts.untimed(slot.get()).planner().decide() == Action.Wait.FOR_COPY
                && view.tasksWithVolume(item.get().from(), home).stream()
                        .noneMatch(Task::occupiesNode);
        return isDue ? new Granted(home, item.get().from()) : new NotYet();
    }

    /// Returns who else has a volume that is to be copied, with the steps that free it.
    static Optional<String> obstacle(SlotState slot, FetchOrder.Item item, Node target) {
        View view = slot.view();
        NodeId home = slot.record().node();
        String where = "volume " + item.from() + " on " + slot.record().hostname();
        if (view.volume(home, item.from()).flatMap(Volume::driver).filter(Volume.Driver::busy)
                .isPresent()) {
            return Optional.of("a container that is not a task has " + where + ". Stop it first; "
                    + "`docker ps -f volume=" + item.from() + "` lists it there");
        }
        List<Task> there = others(slot, item.to(), target.id());
        List<Task> replicated = there.stream().filter(task -> task.slot() > 0).toList();
        if (!replicated.isEmpty()) {
            return Optional.of("volume " + item.to() + " on that node is used by "
                    + names(replicated) + "; choose another node");
        }
        List<Task> others =
                Stream.concat(others(slot, item.from(), home).stream(), there.stream()).toList();
        return others.isEmpty() ? Optional.empty() : Optional.of(where + " is also used by "
                + names(others) + ". " + new FreeingSteps(slot, others, target).text());
    }

    /// A task that is stopping is no obstacle, but is awaited.
    private static List<Task> others(SlotState slot, String volume, NodeId node) {
        return slot.view().tasksWithVolume(volume, node).stream()
                .filter(task -> task.wanted() && task.occupiesNode())
                .filter(task -> !Slot.of(task).equals(slot.slot())).toList();
    }

    private static String names(List<Task> tasks) {
        return String.join(", ", new TreeSet<>(tasks.stream()
                .map(task -> task.slot() > 0 ? SlotRecord.name(task) : task.serviceName())
                .toList()));
    }
}
