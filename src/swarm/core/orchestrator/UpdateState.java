package swarm.core.orchestrator;

import swarm.core.model.Node;
import swarm.core.model.RestartPolicy;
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
    MONITORED,
    /// It stays outdated, because the restart policy allows no further new task.
    GIVEN_UP,
    DONE,
    /// The update has nothing to do with it.
    UNCONCERNED;

    boolean waitsForTurn() {
        return compareTo(BUSY) < 0;
    }

    static UpdateState of(SlotState slot) {
        if (!isOpen(slot) || slot.record().transfer().isPresent()) {
            return UNCONCERNED;
        }
        if (slot.roles().progress().isEmpty()) {
            return slot.isOutdated() ? beforeTurn(slot) : UNCONCERNED;
        }
        return switch (slot.roles().progress().get().stage()) {
            case TURN, DELAY, DELAY_AFTER_FAILURE -> BUSY;
            case MONITOR -> slot.isServed() || slot.lacksNode() ? MONITORED : BUSY;
            case MONITOR_AFTER_FAILURE -> MONITORED;
            case DONE -> slot.isOutdated() ? afterFailure(slot) : DONE;
        };
    }

    /// A node that accepts no tasks keeps its global ones until it does.
    private static boolean isOpen(SlotState slot) {
        if (!slot.service().isGlobal()) {
            return slot.isLive();
        }
        return slot.slot().node().flatMap(slot.view()::node).filter(Node::schedulableAsHome)
                .filter(slot.service().spec().taskTemplate()::allows).isPresent();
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
        return slot.lacksNode() ? WITHOUT_NODE : NOT_RUNNING;
    }

    private static UpdateState afterFailure(SlotState slot) {
        RestartPolicy policy = slot.service().spec().taskTemplate().restart();
        boolean usedUp =
                policy.attempts() > 0 && slot.failure().orElseThrow().count() > policy.attempts();
        boolean runsOnce = policy.conditionOrAny() == RestartPolicy.Condition.NONE;
        if (usedUp || runsOnce) {
            return GIVEN_UP;
        }
        // Each further turn would drop the task with which the slot recovers in its own version.
        boolean recovers = slot.candidate().filter(task -> !task.state().terminal()).isPresent();
        return recovers && !slot.lacksNode() ? MONITORED : FAILED_BEFORE;
    }
}
