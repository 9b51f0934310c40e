package swarm.core.orchestrator;

import java.util.List;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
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
    public GlobalLoop(RestartRate rate) {
        super(rate);
    }

    @Override boolean mine(Service service) {
        return service.spec().modeOrReplicated() instanceof ServiceMode.Global;
    }

    /// The slot of a removed node loses its history too.
    @Override List<Change> reconcile(SlotState slot, ReplicaSlots slots, Moment moment) {
        boolean wanted = slot.slot().node().flatMap(slot.view()::node).isPresent();
        List<Change> changes = plan(slot, wanted, moment);
        return wanted || !changes.isEmpty() ? changes : remove(slot.tasks());
    }
}
