package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.util.List;
import java.util.TreeSet;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Base of the loops that handle services of certain modes. A service is checked when it changed,
/// or when one of its tasks started running or ended. All are checked when a node changed, because
/// it may have to run a task.
abstract class ServiceLoop implements ControlLoop {
    final Restarter restarter;
    private final TreeSet<ServiceId> dirty = new TreeSet<>();

    ServiceLoop(Restarter restarter) {
        this.restarter = restarter;
    }

    /// Returns whether this loop handles the service.
    abstract boolean mine(Service service);

    /// Returns the changes that the service needs now, at most one batch. It is
    /// called again for the rest.
    abstract List<Transaction> reconcile(Service service, View view, Moment moment);

    @Override public void onStart(View view, Moment moment) {
        view.services().stream().filter(this::mine).forEach(service -> dirty.add(service.id()));
    }

    @Override public void onEvent(StoreEvent event, View view) {
        boolean deleted = event instanceof StoreEvent.Deleted;
        switch (event.object()) {
            case Service service -> dirty.add(service.id());
            case Task task when !task.state().before(TaskState.RUNNING) && !deleted ->
                dirty.add(task.serviceId());
            case Node _ -> view.services().stream().filter(this::mine)
                    .forEach(service -> dirty.add(service.id()));
            case StoredObject _ -> { }
        }
    }

    @Override public List<Transaction> decide(View view, Moment moment) {
        return ControlLoop.decide(dirty, id -> view.service(id).filter(this::mine)
                .map(service -> reconcile(service, view, moment)).orElse(List.of()));
    }

    @Override public long deadline() {
        return dirty.isEmpty() ? NEVER : 0;
    }
}
