package swarm.core.slots;

import static swarm.runtime.Deadline.NEVER;

import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Measures how long conditions of one slot have held, by the leader's monotonic clock. A timer
/// starts when a check first asks for it, and ends with the first check that does not.
///
/// A new leader begins each measurement again: a wait may become longer, but never shorter.
public final class SlotTimers {
    /// The start of each timer in the previous check, and in this one.
    private final TreeMap<String, Long> earlier;
    private final TreeMap<String, Long> running = new TreeMap<>();
    private final long now;
    /// The earliest end of a wait that this check has asked for.
    private long deadline = NEVER;

    /// Creates timers for which no time has passed.
    public SlotTimers() {
        this(new TreeMap<>(), 0);
    }

    private SlotTimers(TreeMap<String, Long> earlier, long now) {
        this.earlier = earlier;
        this.now = now;
    }

    /// Returns the timers for the slot's next check.
    public SlotTimers at(long nowMs) {
        return new SlotTimers(running, nowMs);
    }

    /// Returns whether a condition, which holds now, has held for `ms`.
    public boolean passed(String condition, long ms) {
        start(condition, () -> now);
        long sinceMs = running.get(condition);
        if (now - sinceMs >= ms) {
            return true;
        }
        if (ms < NEVER / 2) {
            deadline = Math.min(deadline, sinceMs + ms);
        }
        return false;
    }

    /// Starts a timer at a given time, unless it runs.
    public void start(String condition, LongSupplier atMs) {
        running.computeIfAbsent(condition,
                _ -> earlier.containsKey(condition) ? earlier.get(condition) : atMs.getAsLong());
    }

    /// Lets a timer go on, if it runs.
    public void keep(String condition) {
        if (earlier.containsKey(condition)) {
            start(condition, () -> now);
        }
    }

    /// Returns whether a timer ran at the previous check.
    public boolean ran(String condition) {
        return earlier.containsKey(condition);
    }

    public boolean isEmpty() {
        return running.isEmpty();
    }

    /// Returns when the slot must be checked again.
    public long deadline() {
        return deadline;
    }
}
