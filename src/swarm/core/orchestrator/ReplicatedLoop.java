package swarm.core.orchestrator;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceMode;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Keeps the number of live slots of a replicated service equal to its number of replicas. The
/// tasks within one slot are left to [SlotReconciler]. Only services that changed are checked, one
/// at a time. Also removes the tasks of deleted services of every mode.
/// (swarmkit manager/orchestrator/replicated)
public final class ReplicatedLoop implements ControlLoop {
    /// Maximum number of slots checked in one decision. Each takes some microseconds.
    private static final int SLOTS_MAX = 500;

    private final Restarter restarter;
    private final SlotReconciler reconciler;
    private final TreeMap<ServiceId, ReplicaSlots> slotsByService = new TreeMap<>();
    /// Services to check, because they or their slots changed.
    private final TreeSet<ServiceId> dirty = new TreeSet<>();
    /// Services with slots that the current decision has left for the next one.
    private final TreeSet<ServiceId> unfinished = new TreeSet<>();
    /// Number of slots that the current decision has checked.
    private int slots;
    /// Slots that a service still has to give up after it was scaled down, in order. Kept so that
    /// each batch need not sort them again; dropped when the service changes.
    private final TreeMap<ServiceId, Deque<Slot>> leaving = new TreeMap<>();

    /// Creates a loop whose replacement tasks are started by this restarter.
    public ReplicatedLoop(Restarter restarter) {
        this.restarter = restarter;
        this.reconciler = new SlotReconciler(restarter);
    }

    @Override public void onStart(View view, Moment moment) {
        for (Service service : view.services()) {
            slotsOf(service.id());
            restarter.restarts().rebuild(service, view);
        }
    }

    @Override public void onStart(Task task, View view, Moment moment) {
        slotsOf(task.serviceId()).add(task);
        if (task.desiredState() == TaskState.READY) {
            restarter.resume(task, moment);
        }
    }

    @Override public void onEvent(StoreEvent event, View view) {
        switch (event) {
            case StoreEvent.Created(Task task) -> slotsOf(task.serviceId()).add(task);
            case StoreEvent.Updated(Task before, Task task) -> onTask(before, task);
            case StoreEvent.Deleted(Task task) -> {
                restarter.stopped(task.id());
                reconciler.timers().forget(task.id());
                slotsOf(task.serviceId()).remove(task);
            }
            case StoreEvent.Updated(Node before, Node node) -> onNode(before, node, view);
            case StoreEvent.Deleted(Node node) -> onNode(node, node, view);
            case StoreEvent.Created(Service service) -> onService(service);
            case StoreEvent.Updated(Service _, Service service) -> onService(service);
            case StoreEvent.Deleted(Service service) -> onService(service);
            case StoreEvent.Created _, StoreEvent.Updated _, StoreEvent.Deleted _ -> { }
        }
    }

    private void onService(Service service) {
        leaving.remove(service.id());
        slotsOf(service.id()).touchAll();
    }

    /// Returns the slots of a service and marks the service to be checked.
    private ReplicaSlots slotsOf(ServiceId service) {
        dirty.add(service);
        return slotsByService.computeIfAbsent(service, ReplicaSlots::new);
    }

    private void onTask(Task before, Task task) {
        boolean moved = before.state() != task.state()
                && !task.state().before(TaskState.RUNNING);
        if (task.state().terminal()) {
            restarter.stopped(task.id());
        }
        if (moved || before.desiredState() != task.desiredState()) {
            slotsOf(task.serviceId()).touch(Slot.of(task));
        }
    }

    /// Rechecks the node's tasks only after changes that affect placement, not
    /// after a new description.
    private void onNode(Node before, Node node, View view) {
        boolean gone = view.node(node.id()).isEmpty();
        boolean moved = before.status().state() != node.status().state();
        if (gone || moved || before.invalid() || node.invalid()) {
            for (Task task : view.tasksOn(node.id())) {
                slotsOf(task.serviceId()).touch(Slot.of(task));
                restarter.stopped(task.id());
            }
        }
    }

    @Override public List<Transaction> decide(View view, Moment moment) {
        slots = 0;
        reconciler.timers().takeDue(moment.nowMs())
                .forEach(slot -> slotsOf(slot.service()).touch(slot));
        List<Transaction> wanted = ControlLoop.decide(dirty, id -> view.service(id)
                .map(service -> reconcile(service, slotsOf(id), view, moment))
                .orElseGet(() -> clear(id, view)));
        dirty.addAll(unfinished);
        unfinished.clear();
        return wanted;
    }

    @Override public long deadline() {
        return dirty.isEmpty() ? reconciler.timers().deadline() : 0;
    }

    /// Removes the tasks of a deleted service.
    private List<Transaction> clear(ServiceId id, View view) {
        ReplicaSlots replicaSlots = slotsOf(id);
        List<Transaction> wanted = new ArrayList<>();
        while (replicaSlots.hasDirty() && wanted.isEmpty()) {
            Slot slot = replicaSlots.takeDirty();
            wanted.addAll(remove(replicaSlots.tasks(slot, view)));
            if (wanted.size() > BATCH_CHANGES) {
                replicaSlots.touch(slot);
            }
        }
        if (wanted.isEmpty()) {
            restarter.restarts().forget(id);
            slotsByService.remove(id);
        }
        return wanted.subList(0, Math.min(wanted.size(), BATCH_CHANGES));
    }

    private List<Transaction> reconcile(Service service, ReplicaSlots replicaSlots, View view,
            Moment moment) {
        if (!(service.spec().modeOrReplicated() instanceof ServiceMode.Replicated mode)) {
            return List.of();
        }
        List<Transaction> wanted = look(service, replicaSlots, view, moment);
        if (!wanted.isEmpty()) {
            return wanted;
        }
        if (replicaSlots.hasDirty()) {
            unfinished.add(service.id());
            return List.of();
        }
        return count(service, mode.replicas().orElse(1L), replicaSlots, view, moment);
    }

    /// Reconciles changed slots until there is a batch of changes. Slots that were changed are
    /// checked again afterwards. A slot counts as a replica if it has a wanted task, or if its
    /// newest task has finished for good.
    private List<Transaction> look(Service service, ReplicaSlots replicaSlots, View view,
            Moment moment) {
        List<Transaction> wanted = new ArrayList<>();
        while (replicaSlots.hasDirty() && slots < SLOTS_MAX && wanted.size() < BATCH_CHANGES / 4) {
            slots++;
            Slot slot = replicaSlots.takeDirty();
            List<Task> tasks = replicaSlots.tasks(slot, view);
            wanted.addAll(reconciler.reconcile(service, tasks, view, moment));
            boolean live = !SlotOrder.wanted(tasks).isEmpty()
                    || restarter.restarts().finished(service, tasks).isPresent();
            replicaSlots.settle(slot, live, tasks.isEmpty());
        }
        return wanted;
    }

    /// Brings the number of live slots closer to the number of replicas. Once it is right, removes
    /// the tasks in slots that do not count.
    private List<Transaction> count(Service service, long replicas, ReplicaSlots replicaSlots,
            View view, Moment moment) {
        long excess = replicaSlots.liveCount() - replicas;
        if (excess < 0) {
            return replicaSlots.free(Math.min(-excess, BATCH_CHANGES)).stream()
                    .map(slot -> Transaction.of(NewTask.create(slot, service, TaskState.RUNNING,
                            view, moment))).toList();
        }
        List<Slot> slots = excess == 0 ? replicaSlots.dead(BATCH_CHANGES)
                : leave(service.id(), Math.min(excess, BATCH_CHANGES), replicaSlots, view);
        return slots.stream().flatMap(slot -> remove(replicaSlots.tasks(slot, view)).stream())
                .limit(BATCH_CHANGES).toList();
    }

    /// Returns the next slots that a service gives up. They are sorted once, not for each batch.
    private List<Slot> leave(ServiceId service, long count, ReplicaSlots replicaSlots, View view) {
        Deque<Slot> order = leaving.computeIfAbsent(service, _ -> new ArrayDeque<>());
        List<Slot> next = new ArrayList<>();
        while (next.isEmpty()) {
            if (order.isEmpty()) {
                List<List<Task>> live = replicaSlots.live().stream()
                        .map(slot -> replicaSlots.tasks(slot, view)).toList();
                SlotOrder.scaleDownOrder(live).forEach(slot -> order.add(Slot.of(slot.getFirst())));
            }
            while (next.size() < count && !order.isEmpty()) {
                Optional.of(order.removeFirst()).filter(replicaSlots::isLive).ifPresent(next::add);
            }
        }
        return next;
    }

    /// Sets the desired state of the tasks to REMOVE: they are stopped and then deleted.
    private static List<Transaction> remove(List<Task> tasks) {
        return tasks.stream().filter(task -> task.desiredState() != TaskState.REMOVE)
                .map(task -> Transaction.updateTask(task.withDesired(TaskState.REMOVE))).toList();
    }
}
