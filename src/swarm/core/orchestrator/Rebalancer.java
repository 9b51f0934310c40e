package swarm.core.orchestrator;

import java.util.List;
import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateConfig;
import swarm.core.slots.NewTask;
import swarm.core.slots.SlotEvent;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Takes the steps of a rebalance, which are in the slots' records: one service after another, and
/// as many of its slots at a time as in an update. A step creates a task, and the [Handover] does
/// the rest. The step is over when the task has run for the update's delay and monitoring time.
///
/// If a new task fails, all steps are dropped. An old task that still runs then keeps its slot.
public final class Rebalancer implements ControlLoop {
    private static final long NANOS_PER_MS = 1_000_000;
    /// The most steps at a time. Each is checked after every change of its service's tasks.
    private static final int PARALLEL_MAX = 25;
    /// How long a new task may wait for its node. After an election no node is ready at first.
    private static final long SCHEDULE_MS = 10_000;

    /// Replaced after each rebalance.
    private TaskTimers timers = new TaskTimers();
    /// The name of the service whose turn it is; "" if there is no step.
    private String turn = "";
    /// Whether the steps have to be checked, and whether all are to be dropped.
    private boolean changed = true;
    private boolean failed;

    @Override public void onEvent(StoreEvent event, View view) {
        changed |= !(event.object() instanceof Task task) || task.serviceName().equals(turn);
    }

    @Override public List<Transaction> decide(View view, Moment moment) {
        changed |= !timers.takeDue(moment.nowMs()).isEmpty();
        if (!changed) {
            return List.of();
        }
        changed = false;
        List<SlotRecord> steps = view.transfers().limit(BATCH_CHANGES).toList();
        if (steps.isEmpty()) {
            timers = new TaskTimers();
            turn = "";
            failed = false;
            return List.of();
        }
        turn = steps.getFirst().serviceName();
        long parallel = view.serviceNamed(turn)
                .map(service -> service.spec().update().parallelism()).filter(some -> some > 0)
                .orElse(Long.MAX_VALUE);
        List<Change> changes = steps.stream().limit(Math.min(parallel, PARALLEL_MAX))
                .takeWhile(step -> step.serviceName().equals(turn))
                .flatMap(step -> advance(step, view, moment).stream()).toList();
        if (failed) {
            changes = steps.stream().flatMap(step -> end(step, view, moment).stream()).toList();
        }
        return changes.isEmpty() ? List.of() : List.of(Transaction.of(changes));
    }

    private Optional<Change> advance(SlotRecord step, View view, Moment moment) {
        Optional<SlotState> planned =
                slot(step, view).filter(slot -> slot.record().transfer().isPresent());
        if (planned.isEmpty()) {
            return end(step, view, moment);
        }
        SlotState slot = planned.get();
        SlotRecord.Transfer transfer = step.transfer().orElseThrow();
        List<Task> fresh = slot.tasks().stream()
                .filter(task -> !slot.isTransferred(task)).toList();
        failed |= view.node(transfer.node()).map(Node::invalid).orElse(true);
        if (fresh.isEmpty()) {
            return Optional.of(NewTask.create(slot.slot(), slot.service(),
                    slot.service().startsFirst() ? TaskState.RUNNING : TaskState.READY, view,
                    moment));
        }
        Task next = fresh.getLast();
        failed |= fresh.stream().anyMatch(task -> task.shouldStop() || task.state().terminal())
                || next.state() == TaskState.PENDING && !next.status().err().isEmpty()
                && timers.passed(next, slot, SCHEDULE_MS, moment.nowMs());
        UpdateConfig config = slot.service().spec().update();
        return next.serves() && timers.passed(next, slot,
                Math.max(config.delay(), config.monitorNs()) / NANOS_PER_MS, moment.nowMs())
                && slot.tasks().stream().allMatch(task -> task == next || task.shouldStop())
                ? end(step, view, moment) : Optional.empty();
    }

    private static Optional<SlotState> slot(SlotRecord step, View view) {
        return view.serviceNamed(step.serviceName()).map(service ->
                SlotState.of(service, Slot.numbered(service.id(), step.slot()), view));
    }

    private static Optional<Change> end(SlotRecord step, View view, Moment moment) {
        return slot(step, view).map(slot -> slot.after(new SlotEvent.Rebalanced(Optional.empty())))
                .flatMap(SlotState::save)
                .or(() -> Optional.of(new Change.Update(step.withTransfer(Optional.empty()))));
    }

    @Override public long deadline() {
        return changed ? 0 : timers.deadline();
    }
}
