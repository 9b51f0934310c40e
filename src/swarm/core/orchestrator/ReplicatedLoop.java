package swarm.core.orchestrator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.Moment;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Keeps the number of live slots of a replicated service equal to its number of replicas. The
/// tasks within one slot are left to [SlotReconciler]. (swarmkit manager/orchestrator/replicated)
public final class ReplicatedLoop extends ServiceLoop {
    /// Creates a loop whose replacement tasks are started by this restarter.
    public ReplicatedLoop(Restarter restarter) {
        super(restarter);
    }

    @Override boolean mine(Service service) {
        return service.spec().modeOrReplicated() instanceof ServiceMode.Replicated;
    }

    /// Also takes the tasks of services that were deleted under an earlier leader, of every mode.
    @Override public void onStart(Task task, View view, Moment moment) {
        if (view.service(task.serviceId()).isEmpty()) {
            adopt(task.serviceId());
        }
        super.onStart(task, view, moment);
    }

    /// A slot counts as a replica if it has a wanted task, or if its newest task has finished for
    /// good.
    @Override List<Transaction> reconcile(Service service, Slot slot, ReplicaSlots slots, View view,
            Moment moment) {
        List<Task> tasks = slots.tasks(slot, view);
        List<Transaction> wanted = reconciler.reconcile(service, tasks, view, moment);
        boolean live = !SlotOrder.wanted(tasks).isEmpty()
                || restarter.restarts().finished(service, tasks).isPresent();
        slots.settle(slot, live, tasks.stream()
                .allMatch(task -> task.desiredState() == TaskState.REMOVE));
        return wanted;
    }

    /// Brings the number of live slots closer to the number of replicas. Once it is right, removes
    /// the tasks in slots that do not count.
    @Override List<Transaction> count(Service service, ReplicaSlots slots, int room, View view,
            Moment moment) {
        ServiceMode.Replicated mode = (ServiceMode.Replicated) service.spec().modeOrReplicated();
        long excess = slots.liveCount() - mode.replicas().orElse(1L);
        if (excess < 0) {
            return slots.free(Math.min(-excess, room)).stream()
                    .map(slot -> Transaction.of(NewTask.create(slot, service, TaskState.RUNNING,
                            view, moment))).toList();
        }
        if (excess == 0) {
            slots.leaving = Optional.empty();
            return slots.dead(room).stream().flatMap(slot ->
                    remove(slots.tasks(slot, view)).stream()).limit(room).toList();
        }
        checkAgain(service.id());
        return ordered(service, slots, view) ? leave(slots, excess, room, view) : List.of();
    }

    /// Adds further live slots to the order of scaling down. Returns whether it has them all.
    private boolean ordered(Service service, ReplicaSlots slots, View view) {
        ScaleDownOrder order = slots.leaving.filter(its -> !its.isEmpty())
                .orElseGet(ScaleDownOrder::new);
        slots.leaving = Optional.of(order);
        for (int i = 0; i < CHECKS_MAX && !order.begun(); i++, checks++) {
            Optional<Slot> next = slots.liveAfter(
                    order.isEmpty() ? Slot.numbered(service.id(), -1) : order.highest());
            if (next.isEmpty()) {
                return true;
            }
            order.add(service, slots.tasks(next.get(), view));
        }
        return order.begun();
    }

    /// Removes the tasks of the next slots that the service gives up. A slot's wanted tasks go
    /// first, so that it no longer counts even if the room is too small for its history.
    private List<Transaction> leave(ReplicaSlots slots, long excess, int room, View view) {
        ScaleDownOrder order = slots.leaving.orElseThrow();
        List<Transaction> wanted = new ArrayList<>();
        for (long left = Math.min(excess, room); left > 0 && wanted.size() < room / 2
                && !order.isEmpty(); left--) {
            Optional.of(order.take()).filter(slots::isLive).ifPresent(slot ->
                    wanted.addAll(remove(slots.tasks(slot, view).reversed())));
        }
        return wanted.subList(0, Math.min(wanted.size(), room));
    }
}
