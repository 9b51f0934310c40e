package swarm.core.slots;

import java.time.Instant;
import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Placement;
import swarm.core.model.Roles;
import swarm.core.model.Service;
import swarm.core.model.ServiceSpec;
import swarm.core.model.SlotRecord;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateProgress;
import swarm.core.model.UpdateProgress.Stage;
import swarm.core.model.UpdateStatus;

/// Applies to a slot those changes of its service that replace no task. Applying them again changes
/// nothing, so every loop sees the same slot, whether or not the result is stored yet.
final class SpecChange {
    private SpecChange() { }

    static SlotState apply(SlotState stored) {
        if (stored.service().isJob()) {
            return stored;
        }
        SlotState slot = withoutEarlierProgress(stored);
        if (slot.isOutdated() && hasNoVersionToKeep(slot)) {
            slot = begunAgain(slot);
        } else if (slot.isOutdated() && lastTaskIsAsGood(slot)) {
            slot = renumbered(slot);
        }
        if (pauseEndsTurn(slot)) {
            return slot.withoutProgress();
        }
        return needsMonitoring(slot) ? slot.withStage(Stage.MONITOR) : slot;
    }

    /// Only the turn passes on to the next update, because the slot's old task may have stopped.
    private static SlotState withoutEarlierProgress(SlotState slot) {
        Service service = slot.service();
        Optional<SlotRecord.Transfer> transfer = slot.record().transfer();
        if (transfer.isPresent()) {
            boolean valid = transfer.get().specVersion().equals(service.specVersion());
            return valid && slot.isLive() ? slot : slot.withTransfer(Optional.empty());
        }
        Optional<UpdateProgress> progress = slot.roles().progress();
        if (progress.isEmpty() || isOfPresentUpdate(progress.get(), service)) {
            return slot;
        }
        SlotState fresh = slot.withoutProgress();
        return slot.roles().isAt(Stage.TURN) ? fresh.withStage(Stage.TURN) : fresh;
    }

    private static boolean isOfPresentUpdate(UpdateProgress progress, Service service) {
        Optional<Instant> start = service.updateStatus().flatMap(UpdateStatus::startedAt);
        boolean failedEarlier = progress.failure().isPresent()
                && !progress.failure().get().updateStart().equals(start);
        return progress.specVersion().equals(service.specVersion()) && !failedEarlier;
    }

    /// Returns whether the slot has never started a task, or cannot start another one like it.
    private static boolean hasNoVersionToKeep(SlotState slot) {
        if (slot.last().isEmpty()) {
            return true;
        }
        return !slot.finished() && slot.current().isEmpty() && NewTask
                .removedNeed(slot.last().get().spec(), slot.service(), slot.view()).isPresent();
    }

    private static SlotState begunAgain(SlotState slot) {
        SlotState fresh = slot.withRoles(slot.roles().withRestarts(Roles.Restarts.NONE)
                .withOwn(Roles.OwnSpec.of(slot.service().specVersion()))
                .withHome(slot.roles().home().withBeforeUpdate(homeExcludedByUpdate(slot))));
        boolean replacesTask = slot.candidate()
                .filter(task -> NewTask.isOutdated(task, slot.service(), slot.view())).isPresent();
        return replacesTask ? fresh.withStage(Stage.MONITOR) : fresh.withoutProgress();
    }

    /// Returns the home to which a rollback must lead the slot back.
    private static Optional<NodeId> homeExcludedByUpdate(SlotState slot) {
        Optional<Node> home = slot.record().home().flatMap(slot.view()::node);
        Optional<ServiceSpec> previous = slot.service().previousSpec();
        if (home.isEmpty() || previous.isEmpty()) {
            return Optional.empty();
        }
        boolean wasAllowed = previous.get().taskTemplate().allows(home.get());
        boolean isAllowed = slot.service().spec().taskTemplate().allows(home.get());
        return wasAllowed && !isAllowed ? slot.record().home() : Optional.empty();
    }

    /// Returns whether the service would create a task like the slot's last one, as after the
    /// rollback of an update that did not reach the slot.
    private static boolean lastTaskIsAsGood(SlotState slot) {
        boolean stoppedForTurn = slot.roles().restarts().phase() == Roles.Phase.SUPERSEDED;
        return !stoppedForTurn && !rollbackMoves(slot)
                && !NewTask.isOutdated(slot.last().orElseThrow(), slot.service(), slot.view());
    }

    private static boolean rollbackMoves(SlotState slot) {
        Optional<Node> former = slot.roles().home().beforeUpdate().flatMap(slot.view()::node);
        if (!slot.service().isRolledBack() || former.isEmpty()) {
            return false;
        }
        boolean left = !slot.last().orElseThrow().nodeId().equals(former.map(Node::id));
        return left && !former.get().drained() && slot.nextTask().spec().allows(former.get());
    }

    /// Like any further update, this makes the move of the last one final.
    private static SlotState renumbered(SlotState slot) {
        Roles roles = slot.roles();
        Roles.HomeState home = roles.home().withBeforeUpdate(Optional.empty());
        Placement placement = slot.service().spec().taskTemplate().placementOrAnywhere();
        boolean samePlacement =
                slot.last().orElseThrow().spec().placementOrAnywhere().equals(placement);
        Roles.OwnSpec own = new Roles.OwnSpec(slot.service().specVersion(), roles.own().task(),
                samePlacement ? Optional.empty() : Optional.of(placement));
        return slot.withRoles(roles.withOwn(own).withHome(home)).withoutProgress();
    }

    /// A paused update stops no further task, however late a new one is prepared.
    private static boolean pauseEndsTurn(SlotState slot) {
        if (!slot.service().updatePaused() || !slot.roles().isAt(Stage.TURN)) {
            return false;
        }
        boolean started = slot.startedCandidate().isPresent();
        return slot.isOutdated() && slot.current().isPresent() && !started;
    }

    /// An update also monitors the first task of its version in a slot that needed no turn, such as
    /// a new replica. A task that had failed before the update does not count.
    private static boolean needsMonitoring(SlotState slot) {
        boolean monitoredBefore = slot.roles().progress().isPresent();
        if (!slot.service().isUpdating() || slot.isOutdated() || monitoredBefore) {
            return false;
        }
        return slot.current().or(slot::candidate)
                .filter(task -> task.state().before(TaskState.RUNNING)).isPresent();
    }
}
