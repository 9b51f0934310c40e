package swarm.core.planner;

import java.util.Optional;
import swarm.core.model.NodeId;
import swarm.core.model.TaskId;
import swarm.core.planner.Action.Step;
import swarm.core.planner.Action.Wait;

/// A move that takes the slot's data along to `target`. `task` is the candidate that fetches the
/// data there; empty until it is created. Data that `isRestored` there needs nothing of the home.
///
/// ```text
/// the candidate    step     then
/// does not exist   CREATE   its node pulls the image, and checks what it has of the data
/// is RECEIVING     STOP     the node may fetch the volumes once the old task has ended
/// is PREPARED      ARRIVE   the target is the home, and the candidate starts like any other
/// ```
///
/// Invariant: the home stays until ARRIVE, and no task starts before that. So UNDO_MOVE has
/// nothing to restore, and a copy is never older than the data at the home. A move has one attempt.
public record Relocation(NodeId target, Optional<TaskId> task, boolean isRestored) {
    public Relocation withTask(Optional<TaskId> next) {
        return new Relocation(target, next, isRestored);
    }

    /// Returns whether the move has to be undone.
    boolean hasFailed(SlotPlan slot, Facts facts) {
        boolean needsData = facts.service().wantsSlot() && !slot.isFinished()
                && facts.own().hasHome() && facts.next().hasHome();
        boolean hasSource =
                isRestored || !facts.nodes().get(slot.home().orElseThrow().node()).isLost();
        boolean hasNodes = hasSource && facts.nodes().get(target).keepsTasks()
                && !facts.next().excludes(target);
        return !needsData || !hasNodes || task.isPresent() && !candidateGoesOn(slot, facts);
    }

    private boolean candidateGoesOn(SlotPlan slot, Facts facts) {
        SlotPlan.Candidate own = new SlotPlan.Candidate(task.orElseThrow(), slot.nextVersion());
        Facts.Task candidate = facts.candidate();
        return slot.candidate().equals(Optional.of(own)) && candidate.stage().isBeforeStart()
                && !candidate.is(Facts.Stage.REFUSED);
    }

    /// Returns the next action of a move that has not failed.
    Action advance(Facts facts) {
        Facts.Task candidate = facts.candidate();
        if (task.isEmpty()) {
            return candidate.exists() ? Step.DROP : Step.CREATE;
        }
        if (candidate.is(Facts.Stage.PENDING)) {
            return Wait.FOR_NODE;
        }
        if (candidate.is(Facts.Stage.PREPARING)) {
            return Wait.FOR_PREPARATION;
        }
        if (isRestored && candidate.is(Facts.Stage.PREPARED)) {
            return Step.ARRIVE;
        }
        if (facts.current().exists()) {
            return Step.STOP;
        }
        boolean oldTaskMayWrite = facts.stopping().stream()
                .anyMatch(old -> facts.nodes().get(old.node()) != Facts.NodeState.GONE);
        if (oldTaskMayWrite || candidate.is(Facts.Stage.BLOCKED)) {
            return Wait.FOR_OLD_TASK;
        }
        return candidate.is(Facts.Stage.PREPARED) ? Step.ARRIVE : Wait.FOR_COPY;
    }
}
