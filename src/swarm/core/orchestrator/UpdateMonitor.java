package swarm.core.orchestrator;

import static swarm.core.model.Units.NANOS_PER_MS;

import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.SlotRoles;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateProgress;
import swarm.core.model.UpdateProgress.Stage;
import swarm.core.slots.NewTask;
import swarm.core.slots.SlotState;
import swarm.core.slots.SlotTimers;

/// Moves a slot through the stages of its [UpdateProgress], and stores the failure of a new task.
/// A new leader counts the time of the present stage again.
///
/// A new task has also failed if the old task is gone, and no node fits the new version although a
/// node fits the old one. If the update has stopped a replica, and no node can take its new task,
/// the other slots wait 30 seconds, or the rest of the update delay.
record UpdateMonitor(SlotState slot, SlotTimers timers) {
    /// Minimum monitoring time after the delay.
    private static final long BEYOND_DELAY_MS = 1_000;
    /// How long a task of a rebalance may wait for its node, whose daemon may be restarting.
    private static final long SCHEDULE_MS = 10_000;
    /// How long an update waits for a node for a replica that it has stopped, before it stops
    /// another. A daemon or an engine restarts in that time.
    private static final long YIELD_MS = 30_000;

    SlotState apply() {
        if (slot.roles().progress().isEmpty()) {
            return slot;
        }
        return switch (slot.roles().progress().get().stage()) {
            case TURN -> rebalanceIsStuck() ? slot.withFailure(slot.candidate().get().id()) : slot;
            case DELAY -> afterRunning(delayMs(), Stage.MONITOR);
            case MONITOR -> afterRunning(monitorMs(), Stage.DONE);
            case DELAY_AFTER_FAILURE -> afterFailure(delayMs(), Stage.MONITOR_AFTER_FAILURE);
            case MONITOR_AFTER_FAILURE -> afterFailure(retryMs(), Stage.DONE);
            case DONE -> slot;
        };
    }

    /// Lets the update go on without a slot that is down and waits for a node. A blocked candidate
    /// only waits for the end of the task that its turn has stopped.
    static SlotState yieldTurn(SlotState slot, SlotTimers timers) {
        boolean hasTurn = slot.roles().isAt(Stage.TURN) && slot.record().transfer().isEmpty();
        boolean needsOldTasksRoom = slot.fit() == SlotRoles.Fit.BLOCKED;
        if (!hasTurn || slot.isServed() || !slot.waitsForNode() || needsOldTasksRoom) {
            return slot;
        }
        if (turnMayHaveStoppedTask(slot) && !timers.passed("yields", YIELD_MS)) {
            return slot;
        }
        return slot.withRoles(
                slot.roles().withProgress(slot.roles().progress().map(UpdateProgress::asYielded)));
    }

    /// A lost task stays current, and a drain stops a task without any turn.
    private static boolean turnMayHaveStoppedTask(SlotState slot) {
        Optional<Node> node = slot.last().flatMap(slot.view()::nodeOf);
        return slot.current().isEmpty() && node.isPresent() && !node.get().drained();
    }

    private boolean rebalanceIsStuck() {
        return slot.record().transfer().isPresent() && slot.lacksNode()
                && timers.passed("unplaced", SCHEDULE_MS);
    }

    /// A host's fault is no failure of the new version. The slot's next task is monitored instead.
    /// A task that completes beside the old one has lost its role before it is seen here.
    private SlotState afterRunning(long ms, Stage next) {
        Optional<Task> task = slot.current().or(slot::candidate).or(this::completedTask);
        if (task.isEmpty()) {
            return slot.withStage(Stage.DONE);
        }
        if (isNew(task.get()) && task.get().endedByItself()) {
            return slot.withFailure(task.get().id());
        }
        String timer = "runs " + task.get().id();
        boolean over = slot.isServed() ? timers.passed(timer, ms)
                : delayLacksNode() && timers.passed(timer, Math.max(ms, YIELD_MS));
        return over ? slot.withStage(next) : slot;
    }

    /// The delay also passes without a node. A lost host neither shortens it nor blocks the update.
    private boolean delayLacksNode() {
        return slot.roles().isAt(Stage.DELAY) && (slot.isLost() || slot.waitsForNode());
    }

    private Optional<Task> completedTask() {
        return slot.last().filter(task -> task.state() == TaskState.COMPLETE && isNew(task));
    }

    private boolean isNew(Task task) {
        return !NewTask.isOutdated(task, slot.service(), slot.view());
    }

    private SlotState afterFailure(long ms, Stage next) {
        return timers.passed("failed " + slot.failure().orElseThrow().task(), ms)
                ? slot.withStage(next) : slot;
    }

    private long delayMs() {
        return slot.service().updateConfig().delay() / NANOS_PER_MS;
    }

    /// It is longer than the delay, or the next slot would start before a failure could count.
    private long monitorMs() {
        long monitorMs = slot.service().updateConfig().monitorNs() / NANOS_PER_MS;
        return delayMs() >= monitorMs ? delayMs() + BEYOND_DELAY_MS : monitorMs;
    }

    /// A slot that has returned its turn gets the next one after the new version's restart delay.
    private long retryMs() {
        long restartMs = slot.service().spec().taskTemplate().restart().delayNs() / NANOS_PER_MS;
        return slot.isOutdated() ? Math.max(restartMs, BEYOND_DELAY_MS) : monitorMs();
    }
}
