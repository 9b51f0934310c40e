package swarm.core.orchestrator;

import swarm.core.model.Node;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Task;
import swarm.core.model.UpdateProgress;
import swarm.core.slots.SlotState;

/// What one slot means for its service's update. The first five wait for a turn, in this order.
enum UpdateState {
    /// It loses nothing by a turn, and must not wait for one.
    URGENT,
    NOT_RUNNING,
    RUNNING,
    /// No node takes its task, so its turn may never end.
    WITHOUT_NODE,
    /// It has returned a turn.
    FAILED_BEFORE,
    /// It counts against the update's parallelism.
    BUSY,
    /// The update is not complete without it, but may go on to other slots.
    MONITORED,
    /// It stays outdated, because the restart policy allows no further new task.
    GIVEN_UP,
    DONE,
    /// A global slot that cannot try the version, because its node takes no tasks.
    AWAY,
    /// A global slot in which the version has run, and which is not monitored.
    UP_TO_DATE,
    /// The update has nothing to do with it.
    UNCONCERNED;

    boolean waitsForTurn() {
        return compareTo(BUSY) < 0;
    }

    boolean takesPart() {
        return compareTo(AWAY) < 0;
    }

    static UpdateState of(SlotState slot) {
        boolean isGlobal = slot.service().isGlobal();
        if (!isGlobal && !slot.isLive() || slot.record().transfer().isPresent()) {
            return UNCONCERNED;
        }
        if (isGlobal && !isOpen(slot)) {
            return whileClosed(slot);
        }
        if (slot.roles().progress().isEmpty()) {
            if (slot.isOutdated()) {
                return beforeTurn(slot);
            }
            return isGlobal && slot.last().isPresent() ? UP_TO_DATE : UNCONCERNED;
        }
        return switch (slot.roles().progress().get().stage()) {
            case TURN -> slot.hasYielded() && slot.waitsForNode() ? MONITORED : BUSY;
            case DELAY, DELAY_AFTER_FAILURE -> BUSY;
            case MONITOR -> slot.isServed() || slot.waitsForNode() ? MONITORED : BUSY;
            case MONITOR_AFTER_FAILURE -> MONITORED;
            case DONE -> slot.isOutdated() ? afterFailure(slot) : DONE;
        };
    }

    /// A node that accepts no tasks keeps its global ones until it does.
    private static boolean isOpen(SlotState slot) {
        return slot.slot().node().flatMap(slot.view()::node).filter(Node::schedulableAsHome)
                .filter(slot.service().spec().taskTemplate()::allows).isPresent();
    }

    private static UpdateState whileClosed(SlotState slot) {
        if (slot.isLost() && slot.roles().isAt(UpdateProgress.Stage.DELAY)) {
            return BUSY;
        }
        if (slot.isOutdated() && slot.failure().isPresent() && afterFailure(slot) == GIVEN_UP) {
            return GIVEN_UP;
        }
        boolean hasRun = slot.last().isPresent() && !slot.roles().own().unproved();
        if (!slot.isOutdated() && hasRun) {
            return UP_TO_DATE;
        }
        return slot.isOutdated() || slot.roles().progress().isPresent() ? AWAY : UNCONCERNED;
    }

    private static UpdateState beforeTurn(SlotState slot) {
        // A turn would drop the started task, perhaps for one that cannot run.
        boolean replacementStarts = slot.startedCandidate()
                .filter(task -> !task.state().terminal()).isPresent();
        if (replacementStarts && !slot.service().rollingBack()) {
            return MONITORED;
        }
        if (slot.isServed()) {
            return RUNNING;
        }
        if (slot.service().rollingBack() || slot.service().isGlobal() && slot.finished()) {
            return URGENT;
        }
        return slot.waitsForNode() ? WITHOUT_NODE : NOT_RUNNING;
    }

    private static UpdateState afterFailure(SlotState slot) {
        RestartPolicy policy = slot.service().spec().taskTemplate().restart();
        boolean usedUp =
                policy.attempts() > 0 && slot.failure().orElseThrow().count() > policy.attempts();
        boolean runsOnce = policy.conditionOrAny() == RestartPolicy.Condition.NONE;
        boolean workIsDone = slot.lateResult(slot.service().specVersion()).isPresent();
        if ((usedUp || runsOnce) && !triesAfterCompletion(slot) || workIsDone) {
            return GIVEN_UP;
        }
        // Each further turn would drop the task with which the slot recovers in its own version.
        boolean recovers = slot.candidate().filter(task -> !task.state().terminal()).isPresent();
        return recovers && !slot.waitsForNode() ? MONITORED : FAILED_BEFORE;
    }

    /// A completed update cannot pause to show an old version. So a slot whose node has returned
    /// keeps trying, unless the new program itself has failed.
    private static boolean triesAfterCompletion(SlotState slot) {
        Task newest = slot.tasks().getLast();
        boolean isFailedTry = newest.id().equals(slot.failure().orElseThrow().task());
        boolean programFailed = isFailedTry && newest.hasRun() && newest.endedByItself();
        return !slot.service().isUpdating() && !programFailed;
    }
}
