package swarm.core.orchestrator;

import java.util.List;
import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.Slot;
import swarm.core.model.TaskState;
import swarm.core.slots.NewTask;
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
    /// Creates a loop whose replacement tasks are started by this restarter.
    public JobLoop(Restarter restarter) {
        super(restarter);
    }

    @Override boolean mine(Service service) {
        return service.jobStatus().isPresent();
    }

    /// A slot is live if it needs no further task for now.
    @Override List<Change> reconcile(SlotState slot, ReplicaSlots slots, Moment moment) {
        Service job = slot.service();
        boolean runs = !slot.finished() && !slot.wanted().isEmpty();
        slots.settle(slot.slot(), runs || slot.finished(), true);
        slots.running.remove(slot.slot());
        if (runs) {
            slots.running.add(slot.slot());
        }
        List<Change> earlier = remove(slot.view().tasksIn(slot.slot()).stream()
                .filter(task -> !task.state().terminal() && !slot.tasks().contains(task)).toList());
        if (!earlier.isEmpty()) {
            return earlier;
        }
        Optional<Node> node = slot.slot().node().flatMap(slot.view()::node);
        if (slot.finished() || slot.slot().slot() == 0 && node.map(Node::drained).orElse(true)) {
            return shutDown(slot.wanted().stream()
                    .filter(task -> task.state() != TaskState.COMPLETE).toList());
        }
        boolean missing = !runs && node.filter(Node::schedulable)
                .filter(job.spec().taskTemplate()::allows).isPresent();
        return missing ? List.of(create(job, slot.slot(), slot.view(), moment))
                : keepRunning(slot, moment);
    }

    @Override List<Transaction> scale(Service job, ReplicaSlots slots, int room, View view,
            Moment moment) {
        if (!(job.spec().modeOrReplicated() instanceof ServiceMode.ReplicatedJob mode)) {
            return List.of();
        }
        long more = Math.clamp(mode.maxConcurrent().orElse(1L) - slots.running.size(), 0, room);
        return slots.free(more).stream()
                .filter(slot -> slot.slot() <= mode.totalCompletions().orElse(1L))
                .map(slot -> Transaction.of(create(job, slot, view, moment))).toList();
    }

    private static Change create(Service job, Slot slot, View view, Moment moment) {
        return NewTask.create(slot, job, TaskState.COMPLETE, view, moment);
    }
}
