package swarm.core.deployment;

import static swarm.core.model.Units.NANOS_PER_MS;

import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import swarm.core.model.Service;
import swarm.core.model.SlotRoles;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateConfig;
import swarm.core.model.UpdateStatus;

/// Decides whether the pause of an update is a failure. As in Docker, the end of any new task
/// pauses an update, and that status stays until the next one, whatever runs afterwards.
record Pause(Service service, Workload workload, List<ObservedSlot> slots, Instant now) {
    /// Returns whether the pause has kept none of the `desired` slots from the present spec, and
    /// either its task was meant to end, or every slot has recovered since.
    boolean isHarmless(long desired) {
        if (desired == 0) {
            return false;
        }
        if (followsExitWith0()) {
            return desired == count(workload.mayEnd() ? ObservedSlot::hasTakenSpec : this::works);
        }
        return desired == count(slot -> works(slot) || hasServedEarlier(slot));
    }

    private long count(Predicate<ObservedSlot> condition) {
        return slots.stream().filter(condition).count();
    }

    private boolean followsExitWith0() {
        return service.updateStatus().flatMap(UpdateStatus::failure)
                .filter(task -> task.status().state() == TaskState.COMPLETE).isPresent();
    }

    private boolean works(ObservedSlot slot) {
        if (slot.isCompleted()) {
            return workload.mayEnd();
        }
        return slot.serving().filter(task -> task.hasHadStatusFor(watchNs(), now)).isPresent();
    }

    /// The slot's proof keeps a later reboot or drain from reviving the pause. It does not count if
    /// it takes less time than the update has watched, or may stem from an exit with 0.
    private boolean hasServedEarlier(ObservedSlot slot) {
        long proofNs = Math.min(service.spec().update().monitorNs(),
                SlotRoles.OwnSpec.PROOF_MAX_MS * NANOS_PER_MS);
        return proofNs >= watchNs() && slot.tasks().stream()
                .anyMatch(task -> task.proved() && task.state() != TaskState.COMPLETE);
    }

    /// Returns how long the update has watched each new task, which it also does during its delay.
    private long watchNs() {
        UpdateConfig config =
                service.isRolledBack() ? service.spec().rollback() : service.spec().update();
        return Math.max(config.monitorNs(), config.delay());
    }
}
