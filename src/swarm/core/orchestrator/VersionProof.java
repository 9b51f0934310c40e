package swarm.core.orchestrator;

import static swarm.core.model.Units.NANOS_PER_MS;

import swarm.core.model.SlotRoles;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.slots.SlotState;
import swarm.core.slots.SlotTimers;

/// Stores in a slot that its version is proved: a task has run for the service's monitoring time,
/// or has exited with 0.
///
/// A slot with only its first task has no record, so a timer remembers that this task is young. A
/// new leader trusts such a task if it has been running.
final class VersionProof {
    private VersionProof() { }

    static SlotState apply(SlotState slot, SlotTimers timers) {
        if (slot.current().isEmpty()) {
            return slot;
        }
        Task task = slot.current().get();
        SlotRoles.OwnSpec own = slot.roles().own();
        String young = "young " + task.id();
        if (!own.unproved() && !timers.ran(young)) {
            return slot;
        }
        long proofMs = Math.min(slot.service().updateConfig().monitorNs() / NANOS_PER_MS,
                SlotRoles.OwnSpec.PROOF_MAX_MS);
        boolean served = task.state() == TaskState.COMPLETE || slot.isServed()
                && timers.passed("serves " + task.id() + " " + task.status().run(), proofMs);
        if (!served) {
            timers.start(young, () -> 0);
        }
        return slot.withRoles(slot.roles().withOwn(own.withUnproved(!served)));
    }
}
