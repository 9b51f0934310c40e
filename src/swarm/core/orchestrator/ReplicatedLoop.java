package swarm.core.orchestrator;

import java.util.List;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Keeps as many tasks of a replicated service as it has replicas. Each replica is a numbered slot.
///
/// After each change [ServiceLoop] calls [#reconcile] for the slots concerned, then [#scale]. Both
/// only return changes for the log. A new task has no node; the scheduler gives it one. The loop
/// needs nothing but the store, so the loop of a new leader continues where the old one stopped.
/// (swarmkit manager/orchestrator/replicated)
public final class ReplicatedLoop extends ServiceLoop {
    public ReplicatedLoop(RestartRate rate) {
        super(rate);
    }

    @Override boolean mine(Service service) {
        return service.spec().modeOrReplicated() instanceof ServiceMode.Replicated;
    }

    /// Notes whether the slot is live, that is, counts as a replica: it has a task that should
    /// run, or one that has ended and is not to be restarted. The planner does the rest.
    @Override List<Change> reconcile(SlotState slot, ReplicaSlots slots, Moment moment) {
        slots.settle(slot.slot(), slot.isLive(), slot.tasks().isEmpty());
        return plan(slot, slot.isLive(), moment);
    }

    /// Creates a task for each missing slot, or removes the slots that are too many. Returns at
    /// most `room` changes. With the right number, it removes the tasks of slots that are not live.
    @Override List<Transaction> scale(Service service, ReplicaSlots slots, int room, View view,
            Moment moment) {
        ServiceMode.Replicated mode = (ServiceMode.Replicated) service.spec().modeOrReplicated();
        long missing = mode.replicas().orElse(1L) - slots.liveCount();
        if (missing > 0) {
            List<Slot> free = slots.freeWithDataFirst(Math.min(missing, room), service, view);
            return fill(service, free, room, view, moment);
        }
        ScaleDown down = new ScaleDown(this, service, slots, view, moment);
        return missing < 0 ? down.removeLive(-missing, room) : down.removeDead(room);
    }

    /// Also takes the tasks of services that were deleted under an earlier leader, of every mode.
    @Override public void onStart(Task task, View view, Moment moment) {
        if (view.service(task.serviceId()).isEmpty()) {
            adopt(task.serviceId()).touch(Slot.of(task));
        }
    }
}
