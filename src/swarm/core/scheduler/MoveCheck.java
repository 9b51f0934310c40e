package swarm.core.scheduler;

import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.slots.SlotState;

/// Asks the scheduler's filters before a slot is moved, so that a move which cannot happen now is
/// refused, and does not happen at some later time.
public final class MoveCheck {
    private MoveCheck() { }

    /// Returns why the node would not take the slot's next task; empty if it would.
    public static Optional<String> obstacle(SlotState slot, Node node) {
        NodeInfo info = new NodeInfo(node);
        slot.view().tasksOn(node.id()).stream()
                .filter(task -> task.wanted() && !Slot.of(task).equals(slot.slot()))
                .forEach(info::add);
        Task next = slot.nextTask();
        return Filter.obstacleAtHome(Filter.of(next, slot.view()), info, next);
    }
}
