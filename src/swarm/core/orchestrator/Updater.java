package swarm.core.orchestrator;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceMode;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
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
    /// Services to check, because they or one of their tasks changed.
    private final TreeSet<ServiceId> touched = new TreeSet<>();

    /// Creates an updater that starts the tasks of this restarter.
    public Updater(Restarter restarter) {
        this.restarter = restarter;
    }

    @Override public void onStart(View view, Moment moment) {
        view.services().forEach(service -> touched.add(service.id()));
    }

    @Override public void onEvent(StoreEvent event, View view) {
        switch (event.object()) {
            case Service service -> {
                update(service.id()).ifPresent(update -> update.slots().touchAll());
                touched.add(service.id());
            }
            case Task task -> update(task.serviceId()).ifPresent(update -> {
                switch (event) {
                    case StoreEvent.Created _ -> update.slots().add(task);
                    case StoreEvent.Updated _ -> update.slots().touch(Slot.of(task));
                    case StoreEvent.Deleted _ -> update.slots().remove(task);
                }
                touched.add(task.serviceId());
            });
            case Node node -> onNode(node, view);
            case StoredObject _ -> { }
        }
    }

    private Optional<RollingUpdate> update(ServiceId service) {
        return Optional.ofNullable(updates.get(service));
    }

    /// Checks the tasks on a node again. If it accepts tasks again, outdated
    /// ones can now be replaced.
    private void onNode(Node node, View view) {
        view.tasksOn(node.id()).forEach(task -> update(task.serviceId()).ifPresent(update -> {
            update.slots().touch(Slot.of(task));
            touched.add(task.serviceId());
        }));
        view.services().stream().filter(service ->
                service.spec().modeOrReplicated() instanceof ServiceMode.Global)
                .forEach(service -> touched.add(service.id()));
    }

    @Override public List<Transaction> decide(View view, Moment moment) {
        updates.forEach((id, update) -> {
            if (update.deadline() <= moment.nowMs()) {
                touched.add(id);
            }
        });
        List<Transaction> wanted =
                ControlLoop.decide(touched, id -> reconcile(id, view, moment));
        return !touched.isEmpty() ? wanted : restarter.due(view, moment, task ->
                update(task.serviceId()).filter(update -> update.holds(task, view, moment))
                        .isPresent());
    }

    @Override public long deadline() {
        return touched.isEmpty() ? updates.values().stream().mapToLong(RollingUpdate::deadline)
                .reduce(restarter.deadline(), Math::min) : 0;
    }

    /// Takes the next step of a service's update. A service that never had another spec is skipped:
    /// none of its tasks, which may be very many, is outdated.
    private List<Transaction> reconcile(ServiceId id, View view, Moment moment) {
        Optional<Service> service = view.service(id).filter(each -> each.jobStatus().isEmpty()
                && (each.previousSpec().isPresent() || each.updateStatus().isPresent()));
        if (service.isEmpty()) {
            updates.remove(id);
            return List.of();
        }
        RollingUpdate update = updates.get(id);
        if (update == null || !update.isFor(service.get())) {
            update = new RollingUpdate(service.get(), restarter, view);
            updates.put(id, update);
        }
        List<Transaction> wanted = update.step(service.get(), view, moment);
        if (update.over()) {
            updates.remove(id);
        }
        return wanted;
    }
}
