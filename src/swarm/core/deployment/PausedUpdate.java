package swarm.core.deployment;

import static swarm.core.model.Units.NANOS_PER_MS;

import java.time.Instant;
import java.util.List;
import swarm.core.model.Service;
import swarm.core.model.SlotRoles;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateConfig;
import swarm.core.model.UpdateStatus;

/// Decides whether a paused update is still a failure. As in Docker, an update pauses when any new
/// task ends, and keeps that status until the next update. That is no failure in two cases: the
/// task was meant to end, or every slot has recovered since.
record PausedUpdate(Service service, Workload workload, List<ObservedSlot> slots, Instant now) {
    /// `desired` is the number of slots that the service should have.
    boolean isFailure(long desired) {
        return desired == 0 || desired != slots.stream().filter(this::isUpdated).count();
    }

    private boolean isUpdated(ObservedSlot slot) {
        if (!wasPausedByExitWith0()) {
            return isStable(slot) || wasStable(slot);
        }
        // An earlier run shows nothing here, because it may have ended in the same way.
        return workload.mayEnd() ? slot.hasTakenSpec() : isStable(slot);
    }

    private boolean wasPausedByExitWith0() {
        return service.updateStatus().flatMap(UpdateStatus::failure)
                .filter(task -> task.status().state() == TaskState.COMPLETE).isPresent();
    }

    /// Whether the slot's task has run for the monitoring period, or has ended as it should.
    private boolean isStable(ObservedSlot slot) {
        if (slot.isCompleted()) {
            return workload.mayEnd();
        }
        return slot.serving().filter(task -> task.hasHadStatusFor(watchedNs(), now)).isPresent();
    }

    /// Whether an earlier task has run for the monitoring period. Without this check, each
    /// reboot or drain would make the pause a failure again. A slot stores only that a task ran for
    /// `recordedNs`, so that must cover the period.
    private boolean wasStable(ObservedSlot slot) {
        long recordedNs = Math.min(service.spec().update().monitorNs(),
                SlotRoles.OwnSpec.PROOF_MAX_MS * NANOS_PER_MS);
        return recordedNs >= watchedNs() && slot.tasks().stream()
                .anyMatch(task -> task.proved() && task.state() != TaskState.COMPLETE);
    }

    /// Returns how long the update monitors each new task, which it also does during its delay.
    private long watchedNs() {
        UpdateConfig config =
                service.isRolledBack() ? service.spec().rollback() : service.spec().update();
        return Math.max(config.monitorNs(), config.delay());
    }
}
