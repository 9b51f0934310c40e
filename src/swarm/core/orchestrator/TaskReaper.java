package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import swarm.core.model.Cluster;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.slots.LostWriters;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Deletes tasks from the store. Tasks with desired state REMOVE are deleted once they have
/// stopped. Of the others, the oldest ended tasks of a slot beyond the history limit are deleted.
/// History is only for people. A task with a role is not history, nor is the one that has the
/// slot's own spec, nor one whose late result keeps its work from running again.
///
/// Departs: Docker keeps every task that was shut down on a node that is down, until the node is
/// back or removed. Here a slot keeps two; otherwise tasks would pile up while nodes disconnect and
/// return. A node that returns removes each container without a task.
/// (swarmkit manager/orchestrator/taskreaper)
public final class TaskReaper implements ControlLoop {
    /// Time to wait for more tasks before a batch is deleted.
    private static final long BATCH_MS = 250;
    /// The number of tasks that a slot keeps whose end a lost node has yet to report.
    private static final int UNREPORTED_MAX = 2;

    private final TreeSet<Slot> dirty = new TreeSet<>();
    private final TreeSet<TaskId> leaving = new TreeSet<>();
    /// After a change of the limit, the id of the last task that was checked again.
    private Optional<String> rechecked = Optional.empty();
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
        check(task, view);
    }

    @Override public void onEvent(StoreEvent event, View view) {
        switch (event) {
            case StoreEvent.Created(Task task) -> {
                if (view.tasksIn(Slot.of(task)).size() > 1) {
                    fresh |= dirty.add(Slot.of(task));
                }
                check(task, view);
            }
            case StoreEvent.Updated(Task _, Task task) -> check(task, view);
            case StoreEvent.Created(SlotRecord record) -> check(record, view);
            case StoreEvent.Updated(SlotRecord _, SlotRecord record) -> check(record, view);
            case StoreEvent.Updated(Cluster before, Cluster cluster)
                    when before.spec().taskHistory() != cluster.spec().taskHistory() ->
                rechecked = Optional.of("");
            case StoreEvent.Deleted(Node node) -> sweep.add(node.id());
            case StoreEvent.Updated(Node _, Node node) when node.down() -> sweep.add(node.id());
            case StoreEvent.Created _, StoreEvent.Updated _, StoreEvent.Deleted _ -> { }
        }
    }

    private void check(SlotRecord record, View view) {
        view.serviceNamed(record.serviceName()).flatMap(record::slotIn)
                .ifPresent(slot -> fresh |= dirty.add(slot));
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
        rechecked.ifPresent(last -> {
            List<Task> next = view.taskTable().after(last).stream().limit(CHECKS_MAX).toList();
            next.forEach(task -> check(task, view));
            rechecked = next.isEmpty() ? Optional.empty() : Optional.of(next.getLast().key());
        });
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
            List<Task> over = view.service(dirty.first().service())
                    .map(service -> excess(service, dirty.first(), view)).orElse(List.of());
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
        return sweep.isEmpty() && rechecked.isEmpty() ? tickAt : 0;
    }

    /// A slot must see the end of a task before that is deleted.
    @Override public boolean cleansUp() {
        return true;
    }

    /// Returns whether the task has ended, or was told to end and will not report it soon because
    /// it has no node or its node is down or removed. A writer on a host that answers is not dead.
    private static boolean dead(Task task, View view) {
        if (LostWriters.isAwaited(task, view)) {
            return false;
        }
        boolean lost = view.nodeOf(task).map(Node::down).orElse(true);
        return task.state().terminal() || task.shouldStop()
                && (lost || task.state().before(TaskState.ASSIGNED));
    }

    /// Returns the oldest dead tasks of a slot beyond the limit. Tasks with desired state REMOVE
    /// are not part of the history: they are deleted separately, and never twice in a transaction.
    private static List<Task> excess(Service service, Slot slot, View view) {
        SlotState state = SlotState.of(service, slot, view);
        List<Task> all = state.tasks();
        List<Task> old = new ArrayList<>(all);
        old.removeIf(task -> !dead(task, view) || isNeeded(task, state));
        state.lateResult(state.roles().own().version()).ifPresent(old::remove);
        state.lateResult(service.specVersion()).ifPresent(old::remove);
        List<Task> gone = new ArrayList<>(old.reversed().stream()
                .filter(TaskReaper::unreported).skip(UNREPORTED_MAX).toList());
        long limit = limit(service, view);
        old.stream().filter(task -> !unreported(task))
                .limit(limit < 0 ? 0 : Math.max(0, all.size() - gone.size() - limit))
                .forEach(gone::add);
        return gone;
    }

    /// The newest task shows why a slot waits or has failed.
    private static boolean isNeeded(Task task, SlotState slot) {
        boolean hasOwnSpec = slot.roles().own().task().equals(Optional.of(task.id()));
        return slot.hasRole(task) || hasOwnSpec || task == slot.tasks().getLast();
    }

    private static boolean unreported(Task task) {
        return !task.state().terminal() && task.state().after(TaskState.PENDING);
    }

    /// Returns how many tasks of a slot are kept, including the present one. A negative value keeps
    /// all. As in Docker, a limit of attempts takes its place, so that people can see each attempt.
    private static long limit(Service service, View view) {
        long attempts = service.spec().taskTemplate().restart().attempts();
        return attempts > 0 ? attempts + 1 : view.settings().taskHistory();
    }
}
