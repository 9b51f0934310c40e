package swarm.core.slots;

import java.util.Optional;
import swarm.core.model.Placement;
import swarm.core.model.SlotRoles;
import swarm.core.model.Task;
import swarm.core.model.UpdateProgress;
import swarm.core.model.Version;
import swarm.core.planner.Action.Step;

/// Gives a slot the spec and the progress that follow from `Planner.versionStep`.
public record VersionStep(SlotState slot) {
    /// Returns the slot as it is after the step that is due, if any. So a reader sees the same
    /// slot whether or not the step is stored yet.
    public SlotState anticipated() {
        if (!slot.isOutdated()) {
            return slot;
        }
        return SlotFacts.untimed(slot).planner().versionStep()
                .map(step -> PresentProgress.of(after(step))).orElse(slot);
    }

    SlotState after(Step step) {
        if (step == Step.BEGIN_AGAIN) {
            return begunAgain();
        }
        return step == Step.RENUMBER ? renumbered() : slot.withoutProgress();
    }

    /// The update monitors the slot's next task, if that takes the place of another.
    private SlotState begunAgain() {
        Version version = slot.service().specVersion();
        // A candidate that has done the work becomes the last task, and so completes the slot.
        SlotRoles.OwnSpec own = new SlotRoles.OwnSpec(version,
                slot.lateResult(version).map(Task::id), Optional.empty(), false);
        SlotState fresh =
                slot.withRoles(slot.roles().withRestarts(SlotRoles.Restarts.NONE).withOwn(own));
        if (slot.last().isPresent()) {
            return fresh.withStage(UpdateProgress.Stage.DELAY);
        }
        boolean replacesTask = slot.candidate()
                .filter(task -> NewTask.isOutdated(task, slot.service(), slot.view())).isPresent();
        return replacesTask ? fresh.withStage(UpdateProgress.Stage.MONITOR)
                : fresh.withoutProgress();
    }

    private SlotState renumbered() {
        SlotRoles.OwnSpec own = slot.roles().own();
        Placement placement = slot.service().spec().taskTemplate().placementOrAnywhere();
        boolean samePlacement =
                slot.last().orElseThrow().spec().placementOrAnywhere().equals(placement);
        SlotRoles.OwnSpec next = new SlotRoles.OwnSpec(slot.service().specVersion(), own.task(),
                samePlacement ? Optional.empty() : Optional.of(placement), own.unproved());
        return slot.withRoles(slot.roles().withOwn(next)).withoutProgress();
    }
}
