package swarm.core.slots;

import java.time.Instant;
import java.util.Optional;
import swarm.core.model.Service;
import swarm.core.model.SlotRecord;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateProgress;
import swarm.core.model.UpdateProgress.Stage;
import swarm.core.model.UpdateStatus;

/// Corrects a slot's stored progress, which may be left from an earlier update of its service.
///
/// For example, a slot has failed in the update to v2, and the user now updates to v3. The stored
/// failure must not count for v3, so it is dropped whenever the slot is read. A new update thus
/// need not write to every slot before it begins. Only the planner changes a slot's version.
final class PresentProgress {
    private PresentProgress() { }

    static SlotState of(SlotState stored) {
        if (stored.service().isJob()) {
            return stored;
        }
        SlotState slot = withoutEarlierProgress(stored);
        return needsMonitoring(slot) ? slot.withStage(Stage.MONITOR) : slot;
    }

    /// Drops the progress of an earlier update or rebalance. A slot keeps its turn if that may have
    /// stopped or started a task: one that has stopped v1 for v2 continues with v3 at once.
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
        boolean hasActed = slot.current().isEmpty() && !slot.hasYielded()
                || slot.startedCandidate().isPresent();
        return slot.roles().isAt(Stage.TURN) && hasActed ? fresh.withStage(Stage.TURN) : fresh;
    }

    private static boolean isOfPresentUpdate(UpdateProgress progress, Service service) {
        Optional<Instant> start = service.updateStatus().flatMap(UpdateStatus::startedAt);
        boolean failedEarlier = progress.failure().isPresent()
                && !progress.failure().get().updateStart().equals(start);
        return progress.specVersion().equals(service.specVersion()) && !failedEarlier;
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
