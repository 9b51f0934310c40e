package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Slot;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.slots.NewTask;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Updates services to a new spec. Each service with outdated slots has one [RollingUpdate]; a
/// change of the spec replaces it. The progress is visible in the tasks and in the service's update
/// status, so a new leader continues from there. (swarmkit manager/orchestrator/update)
///
/// It also starts the delayed tasks of the restarter, whichever loop created them, but only when no
/// update has anything to decide. A failed task may mean that its version is rolled back, and then
/// its replacement must not start.
public final class Updater implements ControlLoop {
    private final Restarter restarter;
    private final TreeMap<ServiceId, RollingUpdate> updates = new TreeMap<>();
    /// Services to check, because they or one of their tasks changed, in order.
    private final SequencedSet<ServiceId> touched = new LinkedHashSet<>();
    /// The services whose update has had a deadline at each time.
    private final TreeMap<Long, TreeSet<ServiceId>> due = new TreeMap<>();
    private final NodeSweep<Task> sweep = new NodeSweep<>(View::tasksOn);

    /// Creates an updater that starts the tasks of this restarter.
    public Updater(Restarter restarter) {
        this.restarter = restarter;
    }

    @Override public void onStart(Service service, View view, Moment moment) {
        if (mayBeOutdated(service)) {
            touched.add(service.id());
        }
    }

    @Override public void onEvent(StoreEvent event, View view) {
        switch (event.object()) {
            case Service service -> {
                if (event instanceof StoreEvent.Updated(Service before, Service _)
                        && !before.specVersion().equals(service.specVersion())) {
                    updates.put(service.id(), new RollingUpdate(service, view, true));
                }
                update(service.id()).ifPresent(update -> update.slots().touchAll(view));
                touched.add(service.id());
            }
            case Task task -> update(task.serviceId()).ifPresent(update -> {
                update.slots().touch(Slot.of(task));
                touched.add(task.serviceId());
            });
            case Node node -> sweep.add(node.id());
            case StoredObject _ -> { }
        }
    }

    private Optional<RollingUpdate> update(ServiceId service) {
        return Optional.ofNullable(updates.get(service));
    }

    /// Checks a task whose node has changed. An outdated one may be replaceable now, or the node
    /// may have ceased to meet constraints that are newer than the task.
    private void onNodeOf(Task task, View view) {
        update(task.serviceId()).ifPresent(update -> update.slots().touch(Slot.of(task)));
        if (updates.containsKey(task.serviceId()) || task.wanted()
                && view.service(task.serviceId())
                        .filter(service -> NewTask.isOutdated(task, service, view)).isPresent()) {
            touched.add(task.serviceId());
        }
    }

    @Override public List<Transaction> decide(View view, Moment moment) {
        while (!due.isEmpty() && due.firstKey() <= moment.nowMs()) {
            touched.addAll(due.pollFirstEntry().getValue());
        }
        if (touched.size() < CHECKS_MAX) {
            sweep.next(view).forEach(task -> onNodeOf(task, view));
        }
        for (int checks = 0; checks < CHECKS_MAX && !touched.isEmpty(); ) {
            ServiceId id = touched.removeFirst();
            checks += 1 + update(id).map(_ -> 0).orElseGet(() -> view.tasksOf(id).size());
            List<Transaction> wanted = reconcile(id, view, moment);
            if (!wanted.isEmpty() || update(id).filter(RollingUpdate::unfinished).isPresent()) {
                touched.add(id);
                return wanted;
            }
        }
        return !touched.isEmpty() ? List.of() : restarter.due(view, moment, task ->
                update(task.serviceId()).filter(update -> update.holds(task, view, moment))
                        .isPresent());
    }

    @Override public long deadline() {
        if (!touched.isEmpty() || !sweep.isEmpty()) {
            return 0;
        }
        return Math.min(restarter.deadline(), due.isEmpty() ? NEVER : due.firstKey());
    }

    /// Returns false for a service that never had another spec. Its tasks need not be read.
    private static boolean mayBeOutdated(Service service) {
        return service.jobStatus().isEmpty()
                && (service.previousSpec().isPresent() || service.updateStatus().isPresent());
    }

    /// Takes the next step of a service's update.
    private List<Transaction> reconcile(ServiceId id, View view, Moment moment) {
        Optional<Service> service = view.service(id).filter(Updater::mayBeOutdated);
        if (service.isEmpty()) {
            updates.remove(id);
            return List.of();
        }
        RollingUpdate update = updates.get(id);
        if (update == null || !update.isFor(service.get())) {
            update = new RollingUpdate(service.get(), view, false);
            updates.put(id, update);
        }
        List<Transaction> wanted = update.step(service.get(), view, moment);
        if (update.over()) {
            updates.remove(id);
        } else if (update.deadline() != NEVER) {
            due.computeIfAbsent(update.deadline(), _ -> new TreeSet<>()).add(id);
        }
        return wanted;
    }
}
