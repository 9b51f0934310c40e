package swarm.core.orchestrator;

import java.util.List;
import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.TaskState;
import swarm.core.slots.NewTask;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.Moment;

/// Keeps one task of each global service on every reachable node that is not drained and satisfies
/// the service's constraints. A paused node keeps its task but gets no new one.
/// (swarmkit manager/orchestrator/global)
///
/// Departs: Docker shuts down the task of an unreachable node. Here its desired state
/// stays RUNNING, because no other task replaces it. A node that was only disconnected
/// for a while loses nothing.
public final class GlobalLoop extends ServiceLoop {
    /// Creates a loop whose replacement tasks are started by this restarter.
    public GlobalLoop(Restarter restarter) {
        super(restarter);
    }

    @Override boolean mine(Service service) {
        return service.spec().modeOrReplicated() instanceof ServiceMode.Global;
    }

    @Override List<Change> reconcile(SlotState slot, ReplicaSlots slots, Moment moment) {
        Service service = slot.service();
        Optional<Node> node = slot.slot().node().flatMap(slot.view()::node);
        if (node.isEmpty()) {
            return remove(slot.tasks());
        }
        if (node.get().drained() || !service.spec().taskTemplate().allows(node.get())) {
            return shutDown(slot.wanted());
        }
        boolean missing = node.get().schedulable() && slot.wanted().isEmpty() && (!slot.finished()
                || NewTask.isOutdated(slot.last(), service, slot.view()));
        return !missing ? keepRunning(slot, moment) : List.of(
                NewTask.create(slot.slot(), service, TaskState.RUNNING, slot.view(), moment));
    }
}
