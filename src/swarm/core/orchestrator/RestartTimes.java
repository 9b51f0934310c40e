package swarm.core.orchestrator;

import static swarm.core.model.Units.NANOS_PER_MS;

import java.util.Optional;
import swarm.core.model.RestartPolicy;
import swarm.core.model.SlotRoles;
import swarm.core.model.Task;
import swarm.core.slots.SlotState;
import swarm.core.slots.SlotTimers;
import swarm.core.store.Moment;

/// Stores in a slot that its restart delay is over, that its agent has used attempts, and that
/// attempts have left their window. (swarmkit manager/orchestrator/restart)
///
/// A new leader begins a short delay again, and finds in the slot how much of a long one is over.
/// It counts the attempts that are still within their window as just made.
record RestartTimes(SlotTimers timers, RestartRate rate, Moment moment) {
    /// A long delay is stored in this many steps, but in none below [#STEP_MIN_MS].
    private static final long STEPS = 100;
    private static final long STEP_MIN_MS = 5_000;
    /// A task that ran for longer than this does not restart often enough to be limited.
    private static final long SOON_MS = 60_000;

    SlotState apply(SlotState slot) {
        SlotRoles.Restarts restarts = withAgentRestarts(slot);
        if (restarts.attempts() > 0 && !slot.finished()) {
            restarts = afterWindow(restarts, slot);
        }
        if (restarts.phase() == SlotRoles.Phase.DELAYED) {
            restarts = afterDelay(restarts, slot);
        }
        return slot.withRoles(slot.roles().withRestarts(restarts));
    }

    private static SlotRoles.Restarts withAgentRestarts(SlotState slot) {
        SlotRoles.Restarts restarts = slot.roles().restarts();
        long reported = slot.current().map(task -> task.status().attempts()).orElse(0L);
        long added = reported - restarts.counted();
        if (added <= 0) {
            return restarts;
        }
        return new SlotRoles.Restarts(restarts.phase(), restarts.attempts() + added,
                restarts.expired(), restarts.waitedMs(), reported);
    }

    private SlotRoles.Restarts afterWindow(SlotRoles.Restarts restarts, SlotState slot) {
        long windowMs = slot.ownTask().spec().restart().windowNs() / NANOS_PER_MS;
        long expired = 0;
        for (long i = 0; i < restarts.attempts() && windowMs > 0; i++) {
            if (timers.passed("attempt " + (restarts.expired() + i), windowMs)) {
                expired++;
            }
        }
        return new SlotRoles.Restarts(restarts.phase(), restarts.attempts() - expired,
                restarts.expired() + expired, restarts.waitedMs(), restarts.counted());
    }

    private SlotRoles.Restarts afterDelay(SlotRoles.Restarts restarts, SlotState slot) {
        RestartPolicy policy = slot.ownTask().spec().restart();
        long delayMs = Math.max(0, policy.delayNs() / NANOS_PER_MS);
        long leftMs = delayMs - restarts.waitedMs();
        long stepMs = policy.hasLongDelay()
                ? Math.min(leftMs, Math.max(STEP_MIN_MS, delayMs / STEPS)) : leftMs;
        // Beside a current task, each delay is that of another candidate.
        Optional<Task> owner = slot.current().isPresent() ? slot.candidate() : slot.last();
        String timer = "delay " + owner.map(Task::key).orElse("") + " " + restarts.waitedMs();
        if (restarts.waitedMs() == 0 && failsOften(slot, delayMs)) {
            timers.start(timer, () ->
                    rate.startAt(slot.service().id(), moment.nowMs() + delayMs, moment) - delayMs);
        }
        if (!timers.passed(timer, stepMs)) {
            return restarts;
        }
        if (stepMs < leftMs) {
            return new SlotRoles.Restarts(SlotRoles.Phase.DELAYED, restarts.attempts(),
                    restarts.expired(), restarts.waitedMs() + stepMs, restarts.counted());
        }
        return new SlotRoles.Restarts(SlotRoles.Phase.OPEN, restarts.attempts(), restarts.expired(),
                0, restarts.counted());
    }

    private static boolean failsOften(SlotState slot, long delayMs) {
        if (slot.current().isPresent() || slot.last().isEmpty()) {
            return true;
        }
        Task last = slot.last().get();
        return last.couldNotStart()
                || last.updatedAt().isBefore(last.createdAt().plusMillis(delayMs + SOON_MS));
    }
}
