package swarm.core.scheduler;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.slots.MoveGroup;
import swarm.core.slots.SlotState;

/// Asks the scheduler's filters before a slot is moved, so that a move which cannot happen now is
/// refused, and does not happen at some later time. A remedy offers only a move that passes.
public final class MoveCheck {
    private final SlotState slot;
    private final Function<Node, NodeInfo> usage;

    public MoveCheck(SlotState slot) {
        this(slot, node -> withOtherSlots(node, slot));
    }

    /// Returns why one of the slots that move together cannot go to the node, with the remedy.
    public static Optional<String> refusalOfPartner(MoveGroup group) {
        NodeInfo usage = new NodeInfo(group.target());
        SlotState first = group.members().getFirst();
        first.view().tasksOn(group.target().id()).stream()
                .filter(task -> task.wanted() && !Slot.of(task).equals(first.slot()))
                .forEach(usage::add);
        usage.reserve(first.nextTask());
        for (SlotState partner : group.partners()) {
            Optional<String> refusal = new MoveCheck(partner, _ -> usage).refusal(group.target());
            if (refusal.isPresent()) {
                return Optional.of(SlotRecord.name(partner.nextTask()) + " uses the same data, and "
                        + "cannot go along: " + refusal.get());
            }
            if (partner.isLive() && !partner.finished()) {
                usage.reserve(partner.nextTask());
            }
        }
        return Optional.empty();
    }

    /// For the scheduler, which knows the `usage` of each node without reading its tasks.
    MoveCheck(SlotState slot, Function<Node, NodeInfo> usage) {
        this.slot = slot;
        this.usage = usage;
    }

    private static NodeInfo withOtherSlots(Node node, SlotState slot) {
        NodeInfo info = new NodeInfo(node);
        rivals(node, slot).filter(task -> task.wanted() && !Slot.of(task).equals(slot.slot()))
                .forEach(info::add);
        return info;
    }

    /// Returns the tasks that may keep the slot from a node. Those of other services can only take
    /// its room, so most requests need not read them.
    private static Stream<Task> rivals(Node node, SlotState slot) {
        Collection<Task> onNode = slot.view().tasksOn(node.id());
        boolean mayLackRoom =
                NodeInfo.needsRoom(slot.nextTask()) || onNode.size() >= NodeInfo.TASKS_MAX;
        return mayLackRoom ? onNode.stream()
                : slot.view().tasksOf(slot.service().id()).stream().filter(task -> task.isOn(node));
    }

    /// Returns why the slot cannot move to the node, with the remedy; empty if it can.
    public Optional<String> refusal(Node node) {
        if (!slot.service().spec().taskTemplate().allows(node)) {
            return Optional.of("the constraints of the service exclude the node; change them");
        }
        if (slot.tasks().stream().anyMatch(task -> task.serves() && task.isOn(node))) {
            return Optional.empty();
        }
        if (!node.schedulableAsHome() || !node.reports()) {
            return Optional.of("the node takes no tasks; it must be ready and active");
        }
        if (slot.service().updatePaused()) {
            return Optional.of("its update is paused; roll it back or mend it first");
        }
        return obstacle(node).map(obstacle -> obstacle + "; change that, or choose another node");
    }

    /// Returns why the node would not take the slot's next task; empty if it would.
    public Optional<String> obstacle(Node node) {
        Task next = slot.nextTask();
        return Filter.obstacleAtHome(Filter.of(next, slot.view()), usage.apply(node), next);
    }

    /// Returns the word in a command for a node besides `present` that the slot can move to.
    public Optional<String> otherNode(NodeId present) {
        return otherNode(node -> !node.equals(present) && !hasOtherReplica(node));
    }

    /// Returns whether the slot would start on another replica's files there, and not on its own.
    public boolean hasOtherReplica(NodeId node) {
        return slot.record().volumes().stream()
                .flatMap(volume -> slot.view().slotRecordsWithVolume(volume, node).stream())
                .filter(home -> !home.key().equals(slot.record().key()))
                .anyMatch(home -> home.serviceName().equals(slot.record().serviceName()));
    }

    Optional<String> otherNode(Predicate<NodeId> wanted) {
        return slot.view().nodes().stream()
                .filter(node -> wanted.test(node.id()) && node.schedulable())
                .sorted(Comparator.comparing(node -> node.description().hostname()))
                .filter(node -> refusal(node).isEmpty()).findFirst().map(slot.view()::nameOrId);
    }
}
