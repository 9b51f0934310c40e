package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.UpdateProgress;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Gives the turns of a rebalance, whose steps are in the slots' records: one service after
/// another, and as many of its slots at a time as in an update. A step is over when its new task
/// has been monitored. If a new task fails, all steps are dropped.
public final class Rebalancer implements ControlLoop {
    /// The most steps at a time. Each is read after every change of one of them.
    private static final int PARALLEL_MAX = 25;

    /// Whether the steps have to be read again.
    private boolean changed = true;

    @Override public void onEvent(StoreEvent event, View view) {
        changed |= event.object() instanceof SlotRecord || event.object() instanceof Service;
    }

    @Override public List<Transaction> decide(View view, Moment moment) {
        if (!changed) {
            return List.of();
        }
        changed = false;
        List<SlotRecord> steps = view.transfers().limit(BATCH_CHANGES).toList();
        List<Change> changes = new ArrayList<>();
        for (SlotRecord step : active(steps, view)) {
            Optional<SlotState> slot = slot(step, view);
            if (slot.isEmpty() || slot.get().record().transfer().isEmpty()) {
                changes.add(end(step, view));
            } else if (slot.get().failure().isPresent()) {
                return List.of(Transaction.of(cancel(steps, step, view)));
            } else if (slot.get().roles().isAt(UpdateProgress.Stage.DONE)
                    || isOvertaken(slot.get())) {
                changes.add(end(step, view));
            } else if (slot.get().roles().progress().isEmpty()) {
                slot.get().withStage(UpdateProgress.Stage.TURN).save().ifPresent(changes::add);
            }
        }
        return changes.isEmpty() ? List.of() : List.of(Transaction.of(changes));
    }

    /// Returns whether the task that was to move has ended or been replaced before its turn.
    private static boolean isOvertaken(SlotState slot) {
        long plannedAt = slot.record().transfer().orElseThrow().plannedAt();
        boolean hasPlannedTask =
                slot.current().filter(task -> task.firstVersion().index() <= plannedAt).isPresent();
        return slot.roles().progress().isEmpty() && !hasPlannedTask;
    }

    /// Returns the first steps of the first service.
    private static List<SlotRecord> active(List<SlotRecord> steps, View view) {
        if (steps.isEmpty()) {
            return steps;
        }
        String name = steps.getFirst().serviceName();
        long parallelism = view.serviceNamed(name)
                .map(service -> service.spec().update().parallelism()).orElse(0L);
        long most = parallelism <= 0 ? PARALLEL_MAX : Math.min(parallelism, PARALLEL_MAX);
        return steps.stream().limit(most).takeWhile(step -> step.serviceName().equals(name))
                .toList();
    }

    /// The failed step goes last, so that a new leader drops the rest too.
    private static List<Change> cancel(List<SlotRecord> steps, SlotRecord failed, View view) {
        return steps.stream().filter(step -> steps.size() == 1 || !step.equals(failed))
                .map(step -> end(step, view)).toList();
    }

    private static Optional<SlotState> slot(SlotRecord step, View view) {
        return view.serviceNamed(step.serviceName()).map(service ->
                SlotState.of(service, Slot.numbered(service.id(), step.slot()), view));
    }

    private static Change end(SlotRecord step, View view) {
        return slot(step, view).flatMap(slot -> slot.withTransfer(Optional.empty()).save())
                .orElseGet(() -> new Change.Update(step.withTransfer(Optional.empty())));
    }

    @Override public long deadline() {
        return changed ? 0 : NEVER;
    }
}
