package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.slots.SlotState;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Runs a [RollingUpdate] for each service that may have outdated slots.
/// (swarmkit manager/orchestrator/update)
public final class Updater implements ControlLoop {
    private final TreeMap<ServiceId, RollingUpdate> updates = new TreeMap<>();
    /// Services to check, because they or one of their slots changed, in order.
    private final SequencedSet<ServiceId> touched = new LinkedHashSet<>();
    private final NodeSweep<Task> sweep = new NodeSweep<>(View::tasksOn);
    /// Services to check at a later time, by that time in monotonic ms.
    private final TreeMap<Long, List<ServiceId>> due = new TreeMap<>();

    @Override public void onStart(Service service, View view, Moment moment) {
        if (mayBeOutdated(service)) {
            touched.add(service.id());
        }
    }

    @Override public void onEvent(StoreEvent event, View view) {
        switch (event.object()) {
            case Service service -> {
                updates.remove(service.id());
                touched.add(service.id());
            }
            case Task task -> touch(Slot.of(task));
            case SlotRecord record -> view.serviceNamed(record.serviceName())
                    .flatMap(record::slotIn).ifPresent(this::touch);
            case Node node -> sweep.add(node.id());
            case StoredObject _ -> { }
        }
    }

    private void touch(Slot slot) {
        if (updates.containsKey(slot.service())) {
            updates.get(slot.service()).slots().touch(slot);
            touched.add(slot.service());
        }
    }

    /// A global slot may have missed an update while its node took no tasks.
    private void onNodeOf(Task task, View view) {
        touch(Slot.of(task));
        Optional<Service> global = view.service(task.serviceId()).filter(Service::isGlobal);
        if (global.isPresent() && SlotState.of(global.get(), Slot.of(task), view).isOutdated()) {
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
        for (int checks = 0; checks < CHECKS_MAX && !touched.isEmpty(); checks++) {
            ServiceId id = touched.removeFirst();
            Optional<Service> service = view.service(id).filter(Updater::mayBeOutdated);
            if (service.isEmpty()) {
                continue;
            }
            if (!updates.containsKey(id)) {
                begin(service.get(), view, moment.nowMs());
                checks += view.tasksOf(id).size();
            }
            List<Transaction> wanted = updates.get(id).step(view, moment);
            if (!wanted.isEmpty() || updates.get(id).slots().hasDirty()) {
                touched.add(id);
                return wanted;
            }
            if (!updates.get(id).isActive()) {
                updates.remove(id);
            }
        }
        return List.of();
    }

    private void begin(Service service, View view, long nowMs) {
        RollingUpdate update = new RollingUpdate(service, view, nowMs);
        updates.put(service.id(), update);
        if (update.earliestEndMs() > nowMs) {
            due.computeIfAbsent(update.earliestEndMs(), _ -> new ArrayList<>()).add(service.id());
        }
    }

    @Override public long deadline() {
        if (!touched.isEmpty() || !sweep.isEmpty()) {
            return 0;
        }
        return due.isEmpty() ? NEVER : due.firstKey();
    }

    /// Returns false for a service that never had another spec. Its slots need not be read.
    private static boolean mayBeOutdated(Service service) {
        boolean changed = service.previousSpec().isPresent() || service.updateStatus().isPresent();
        return changed && !service.isJob() && !service.updatePaused();
    }
}
