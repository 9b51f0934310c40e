package swarm.core.orchestrator;

import java.util.List;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.Moment;
import swarm.core.store.Transaction;
import swarm.core.store.View;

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

    @Override List<Transaction> reconcile(Service service, Slot slot, ReplicaSlots slots, View view,
            Moment moment) {
        List<Task> here = slots.tasks(slot, view);
        return slot.node().flatMap(view::node)
                .map(node -> reconcile(service, node, here, view, moment))
                .orElseGet(() -> remove(here));
    }

    private List<Transaction> reconcile(Service service, Node node, List<Task> here, View view,
            Moment moment) {
        List<Task> live = SlotOrder.wanted(here);
        if (node.drained() || !service.spec().taskTemplate().allows(node)) {
            return live.stream()
                    .map(task -> Transaction.updateTask(task.withDesired(TaskState.SHUTDOWN)))
                    .toList();
        }
        if (!node.schedulable()) {
            return List.of();
        }
        if (!live.isEmpty()) {
            return reconciler.reconcile(service, here, view, moment);
        }
        return !missing(service, here, view) ? List.of() : List.of(Transaction.of(
                NewTask.create(Slot.on(node.id(), service.id()), service, TaskState.RUNNING,
                        view, moment)));
    }

    /// Returns whether a node without a wanted task gets a new one. It does not if its last
    /// task finished, the service's spec still asks for the same task, and the restart
    /// policy allows no restart.
    private boolean missing(Service service, List<Task> here, View view) {
        if (here.isEmpty()) {
            return true;
        }
        Task newest = here.getLast();
        return !newest.state().finished() || NewTask.isOutdated(newest, service, view)
                || restarter.restarts().shouldRestart(newest);
    }
}
