package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Deletes tasks from the store. Tasks with desired state REMOVE are deleted once they have
/// stopped. Of the others, the oldest dead tasks of a slot beyond the history limit are
/// deleted. If the restart policy has a limit, the history is one longer than it, so that
/// restarts can be counted from the store.
///
/// Departs: Docker keeps a task that was shut down on a node that is down, until the node is back
/// or removed. Here it counts as dead; otherwise tasks would pile up while nodes disconnect and
/// return. A node that returns removes each container without a task.
/// (swarmkit manager/orchestrator/taskreaper)
public final class TaskReaper implements ControlLoop {
    /// Time to wait for more tasks before a batch is deleted.
    private static final long BATCH_MS = 250;

    private final TreeSet<Slot> dirty = new TreeSet<>();
    private final TreeSet<TaskId> leaving = new TreeSet<>();
    /// The tasks of all services.
    private final SlotIndex slots = new SlotIndex();
    /// The nodes that are down or removed, and whose tasks have to be checked.
    private final NodeSweep<Task> sweep = new NodeSweep<>(View::tasksOn);
    /// The time at which the dirty slots are checked. NEVER if there are none.
    private long tickAt = NEVER;
    /// Whether something became dirty since the last decision set `tickAt`.
    private boolean fresh;

    @Override public void onStart(View view, Moment moment) {
        fresh = true;
    }

    @Override public void onStart(Task task, View view, Moment moment) {
        slots.put(task);
        check(task, view);
    }

    @Override public void onEvent(StoreEvent event, View view) {
        switch (event) {
            case StoreEvent.Created(Task task) -> {
                slots.put(task);
                if (slots.size(Slot.of(task)) > 1) {
                    fresh |= dirty.add(Slot.of(task));
                }
                check(task, view);
            }
            case StoreEvent.Updated(Task _, Task task) -> check(task, view);
            case StoreEvent.Deleted(Task task) -> slots.forget(task);
            case StoreEvent.Deleted(Node node) -> sweep.add(node.id());
            case StoreEvent.Updated(Node _, Node node) when node.down() -> sweep.add(node.id());
            case StoreEvent.Created _, StoreEvent.Updated _, StoreEvent.Deleted _ -> { }
        }
    }

    private void check(Task task, View view) {
        if (task.desiredState() == TaskState.REMOVE) {
            fresh |= leaving.add(task.id());
        } else if (dead(task, view)) {
            fresh |= dirty.add(Slot.of(task));
        }
    }

    @Override public List<Transaction> decide(View view, Moment moment) {
        sweep.next(view).forEach(old -> view.task(old.id()).ifPresent(task -> check(task, view)));
        if (fresh) {
            fresh = false;
            tickAt = Math.min(tickAt, moment.nowMs() + BATCH_MS);
        }
        if (moment.nowMs() < tickAt) {
            return List.of();
        }
        List<Task> gone = new ArrayList<>();
        for (int i = 0; i < BATCH_CHANGES && !leaving.isEmpty(); i++) {
            view.task(leaving.pollFirst()).filter(task ->
                    task.desiredState() == TaskState.REMOVE && dead(task, view))
                    .ifPresent(gone::add);
        }
        for (int i = 0; i < CHECKS_MAX && !dirty.isEmpty() && gone.size() < BATCH_CHANGES; i++) {
            List<Task> over = excess(dirty.first(), view);
            if (gone.size() + over.size() <= BATCH_CHANGES) {
                dirty.removeFirst();
            }
            over.stream().limit(BATCH_CHANGES - gone.size()).forEach(gone::add);
        }
        tickAt = leaving.isEmpty() && dirty.isEmpty() ? NEVER : moment.nowMs();
        return gone.isEmpty() ? List.of() : List.of(Transaction.of(
                gone.stream().<Change>map(Change.Delete::of).toList()));
    }

    @Override public long deadline() {
        return sweep.isEmpty() ? tickAt : 0;
    }

    /// An update must see a failed task before it is deleted.
    @Override public boolean cleansUp() {
        return true;
    }

    /// Returns whether the task has ended, or was told to end and will not report it soon because
    /// it has no node or its node is down or removed.
    private static boolean dead(Task task, View view) {
        boolean lost = view.nodeOf(task).map(Node::down).orElse(true);
        return task.state().terminal() || task.shouldStop()
                && (lost || task.state().before(TaskState.ASSIGNED));
    }

    /// Returns the oldest dead tasks of a slot beyond the limit. Tasks with desired state REMOVE
    /// are not part of the history: they are deleted separately, and never twice in a transaction.
    private List<Task> excess(Slot slot, View view) {
        long limit = limit(slot.service(), view);
        if (limit < 0 || slots.size(slot) <= limit) {
            return List.of();
        }
        List<Task> all = slots.tasks(slot, view).stream()
                .filter(task -> task.desiredState() != TaskState.REMOVE)
                .toList();
        return all.stream().filter(task -> dead(task, view))
                .filter(task -> task.desiredState().after(TaskState.RUNNING))
                .limit(Math.max(0, all.size() - limit)).toList();
    }

    /// Returns how many tasks of a slot are kept, including the present one. A negative value keeps
    /// all. A job keeps at least one, because only the last task shows that the slot has completed.
    private static long limit(ServiceId id, View view) {
        Optional<Service> service = view.service(id);
        if (service.isEmpty()) {
            return -1;
        }
        long attempts = service.get().spec().taskTemplate().restart().attempts();
        if (attempts > 0) {
            return attempts + 1;
        }
        long history = view.settings().taskHistory();
        return history == 0 && service.get().jobStatus().isPresent() ? 1 : history;
    }
}
