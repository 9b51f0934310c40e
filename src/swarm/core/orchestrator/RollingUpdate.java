package swarm.core.orchestrator;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Service;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.UpdateConfig;
import swarm.core.model.UpdateProgress;
import swarm.core.model.UpdateStatus;
import swarm.core.model.UpdateStatus.State;
import swarm.core.slots.SlotState;
import swarm.core.slots.VersionStep;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Gives the outdated slots of one service their turns, `parallelism` at a time. Too many failures
/// pause the update or roll it back. It is complete when the last new task has been monitored.
/// That is final: a slot whose node returns later gets its turn, and the status stays.
///
/// All progress is stored in the slots. This class only counts them, and reads those that changed.
/// It is replaced whenever the service changes.
///
/// Slots whose task does not run get the first turns. If a failure is tolerated, a slot that still
/// has the old version is tried again after the others, as often as the restart policy allows. If
/// it never succeeds, the update pauses.
final class RollingUpdate {
    /// The least duration of an automatic rollback. Docker's client polls five times a second, and
    /// prints the reason only if it sees the rollback in progress.
    private static final long ROLLBACK_MIN_MS = 1_000;

    private final Service service;
    private final DirtySlots dirty;
    /// The slots that the update concerns, and the same slots by state.
    private final TreeMap<Slot, UpdateState> states = new TreeMap<>();
    private final TreeMap<UpdateState, TreeSet<Slot>> byState = new TreeMap<>();
    /// The new task that has failed in a slot, latest last.
    private final SequencedMap<Slot, TaskId> failures = new LinkedHashMap<>();
    /// Whether each slot has been read once. Before that the failure ratio is not known.
    private boolean surveyed;
    /// The update does not complete before this time, in monotonic ms.
    private final long earliestEndMs;

    RollingUpdate(Service service, View view, long nowMs) {
        this.service = service;
        boolean isAutomaticRollback = service.rollingBack() && service.isRolledBackAutomatically();
        this.earliestEndMs = nowMs + (isAutomaticRollback ? ROLLBACK_MIN_MS : 0);
        this.dirty = new DirtySlots(service.id());
        dirty.touchAll(view);
    }

    /// Returns the service's slots. The caller marks those that the next step must read again.
    DirtySlots slots() {
        return dirty;
    }

    long earliestEndMs() {
        return earliestEndMs;
    }

    /// Returns the next changes. Empty while the update only waits, or has slots left to read.
    List<Transaction> step(View view, Moment moment) {
        Instant now = moment.wallClock();
        for (int i = 0; i < ControlLoop.CHECKS_MAX && dirty.hasDirty(); i++) {
            read(dirty.takeDirty(view), view);
        }
        surveyed |= !dirty.hasDirty();
        if (surveyed && service.isUpdating() && tooManyFailures()) {
            return fail(view, now);
        }
        if (dirty.hasDirty()) {
            return List.of();
        }
        if (service.updateStatus().isEmpty()) {
            return begin(view, now);
        }
        if (hasOpenSlots() || !service.isUpdating()) {
            return giveTurns(view);
        }
        if (count(UpdateState.GIVEN_UP) > 0) {
            return pause(cause(), view, now);
        }
        return awaitsFirstNode() || moment.nowMs() < earliestEndMs ? List.of() : complete(now);
    }

    /// Returns whether a change of a slot may give this update something to do.
    boolean isActive() {
        return service.isUpdating() || hasOpenSlots();
    }

    /// Returns the number of slots that take part in the update.
    private int concerned() {
        return states.size() - count(UpdateState.AWAY) - count(UpdateState.UP_TO_DATE);
    }

    private boolean hasOpenSlots() {
        return count(UpdateState.DONE) + count(UpdateState.GIVEN_UP) < concerned();
    }

    /// Returns whether no node of a global service has been able to try the version.
    private boolean awaitsFirstNode() {
        return count(UpdateState.AWAY) > 0 && count(UpdateState.AWAY) == states.size();
    }

    private SlotState read(Slot id, View view) {
        SlotState slot = new VersionStep(SlotState.of(service, id, view)).anticipated();
        UpdateState state = UpdateState.of(slot);
        set(id, state);
        if (slot.failure().isPresent() && state.takesPart()) {
            failures.put(id, slot.failure().get().task());
        } else {
            failures.remove(id);
        }
        return slot;
    }

    private void set(Slot slot, UpdateState state) {
        Optional.ofNullable(states.remove(slot)).ifPresent(before -> in(before).remove(slot));
        if (state != UpdateState.UNCONCERNED) {
            states.put(slot, state);
            in(state).add(slot);
        }
    }

    private TreeSet<Slot> in(UpdateState state) {
        return byState.computeIfAbsent(state, _ -> new TreeSet<>());
    }

    private int count(UpdateState state) {
        return in(state).size();
    }

    /// An update with nothing to replace gets no status, except for a global service without
    /// tasks: it is reported complete, because clients could not tell from its tasks.
    private List<Transaction> begin(View view, Instant now) {
        if (count(UpdateState.DONE) < concerned() || awaitsFirstNode()) {
            return status(new UpdateStatus(State.UPDATING, Optional.of(now), Optional.empty(),
                    "update in progress"));
        }
        if (!service.isGlobal()) {
            return List.of();
        }
        boolean hasTask = view.tasksOf(service.id()).stream().filter(Task::wanted)
                .flatMap(task -> view.nodeOf(task).stream())
                .anyMatch(node -> node.schedulable() && service.spec().taskTemplate().allows(node));
        return hasTask ? List.of() : complete(now);
    }

    /// Each slot is read again, because a change of its node may not have been seen yet.
    private List<Transaction> giveTurns(View view) {
        List<Transaction> turns = new ArrayList<>();
        for (Optional<Slot> next = nextTurn(); next.isPresent()
                && turns.size() < ControlLoop.BATCH_CHANGES / 2; next = nextTurn()) {
            SlotState slot = read(next.get(), view);
            if (nextTurn().equals(next)) {
                slot.withStage(UpdateProgress.Stage.TURN).save().map(Transaction::of)
                        .ifPresent(turns::add);
                set(slot.slot(), UpdateState.BUSY);
            }
        }
        return turns;
    }

    private Optional<Slot> nextTurn() {
        long parallelism = service.updateConfig().parallelism();
        boolean hasRoom = parallelism <= 0 || count(UpdateState.BUSY) < parallelism;
        for (UpdateState state : UpdateState.values()) {
            boolean mayGo = state == UpdateState.URGENT || state.waitsForTurn() && hasRoom;
            if (mayGo && count(state) > 0) {
                return Optional.of(in(state).first());
            }
        }
        return Optional.empty();
    }

    private boolean tooManyFailures() {
        UpdateConfig config = service.updateConfig();
        return config.actionOrPause() != UpdateConfig.FailureAction.CONTINUE && !failures.isEmpty()
                && (double) failures.size() / concerned() > config.maxFailureRatio();
    }

    /// Applies the service's failure action. A rollback is never rolled back itself.
    private List<Transaction> fail(View view, Instant now) {
        Optional<ServiceSpec> previous = service.rollbackTarget();
        if (previous.isEmpty()) {
            return pause(cause(), view, now);
        }
        Optional<String> obstacle = Rollback.obstacle(service, view);
        if (obstacle.isPresent()) {
            return pause(cause() + "; " + obstacle.get(), view, now);
        }
        UpdateStatus status = new UpdateStatus(State.ROLLBACK_STARTED, Optional.of(now),
                Optional.empty(), "update rolled back" + cause(), failedTask(view));
        return List.of(Transaction.update(
                PortAllocator.allocate(service.rolledBack(previous.get(), status), view)));
    }

    private String cause() {
        return " due to failure or early termination of task " + failures.lastEntry().getValue();
    }

    private Optional<UpdateStatus.FailedTask> failedTask(View view) {
        return view.task(failures.lastEntry().getValue()).map(UpdateStatus.FailedTask::of);
    }

    private List<Transaction> pause(String cause, View view, Instant now) {
        return status(new UpdateStatus(service.rollingBack() ? State.ROLLBACK_PAUSED : State.PAUSED,
                startedAt(now), Optional.empty(), name() + " paused" + cause, failedTask(view)));
    }

    /// Departs: an automatic rollback that had no task to replace keeps its reason in the message.
    /// It is over before `docker stack deploy` has waited for the services ahead of this one.
    private List<Transaction> complete(Instant now) {
        State state = service.rollingBack() ? State.ROLLBACK_COMPLETED : State.COMPLETED;
        String reason = service.isRolledBackAutomatically() && concerned() == 0
                ? "; " + service.updateStatus().orElseThrow().message() : "";
        return status(new UpdateStatus(state, startedAt(now), Optional.of(now),
                name() + " completed" + reason,
                service.updateStatus().flatMap(UpdateStatus::failure)));
    }

    private String name() {
        return service.isRolledBack() ? "rollback" : "update";
    }

    private Optional<Instant> startedAt(Instant now) {
        return Optional.of(service.updateStatus().flatMap(UpdateStatus::startedAt).orElse(now));
    }

    private List<Transaction> status(UpdateStatus status) {
        return List.of(Transaction.update(service.withUpdateStatus(status).asProgress()));
    }
}
