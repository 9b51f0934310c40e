package swarm.core.orchestrator;

import java.util.List;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.Slot;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Runs jobs to completion: a limited number of slots at a time, or one task on each node that
/// satisfies the constraints. A slot is done when one of its tasks completed. It is given up when a
/// task failed and may not be restarted. Any change of the spec starts a new iteration; tasks of
/// the previous one are removed. (swarmkit manager/orchestrator/jobs)
public final class JobLoop extends ServiceLoop {
    public JobLoop(RestartRate rate) {
        super(rate);
    }

    @Override boolean mine(Service service) {
        return service.jobStatus().isPresent();
    }

    /// A numbered slot of an earlier iteration is given up, until [#scale] fills it again.
    @Override List<Change> reconcile(SlotState slot, ReplicaSlots slots, Moment moment) {
        if (slot.service().isGlobal()) {
            return plan(slot, slot.slot().node().flatMap(slot.view()::node).isPresent(), moment);
        }
        boolean live = slot.isLive() && !slot.isOutdated();
        slots.settle(slot.slot(), live, true);
        slots.running.remove(slot.slot());
        if (live && !slot.finished()) {
            slots.running.add(slot.slot());
        }
        return plan(slot, live, moment);
    }

    @Override List<Transaction> scale(Service job, ReplicaSlots slots, int room, View view,
            Moment moment) {
        if (!(job.spec().modeOrReplicated() instanceof ServiceMode.ReplicatedJob mode)) {
            return List.of();
        }
        long more = Math.clamp(mode.maxConcurrent().orElse(1L) - slots.running.size(), 0, room);
        List<Slot> free = slots.free(more).stream()
                .filter(slot -> slot.slot() <= mode.totalCompletions().orElse(1L)).toList();
        return fill(job, free, room, view, moment);
    }
}
