package sim;

import java.util.PriorityQueue;

/// Virtual time: a heap of planned actions, ordered by time and, at one time, by the order in which
/// they were planned. Time jumps from one action to the next, so a quiet hour costs nothing.
///
/// Times are in microseconds since the world began. There is one thread, and the result
/// depends only on the calls.
public final class Simulator {
    private record Action(long atUs, long order, Runnable action) implements Comparable<Action> {
        @Override public int compareTo(Action other) {
            int byTime = Long.compare(atUs, other.atUs);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    private final PriorityQueue<Action> actions = new PriorityQueue<>();

    /// The time of the current action.
    private long nowUs;

    /// The number of actions ever planned; it orders actions with the same time.
    private long scheduled;

    /// The number of actions that have run.
    private long executed;

    public long nowUs() {
        return nowUs;
    }

    public long executed() {
        return executed;
    }

    public void schedule(long delayUs, Runnable action) {
        actions.add(new Action(nowUs + delayUs, scheduled++, action));
    }

    /// Advances the time, and runs all actions that become due.
    public void runFor(long us) {
        long untilUs = nowUs + us;
        while (!actions.isEmpty() && actions.peek().atUs <= untilUs) {
            Action next = actions.poll();
            nowUs = next.atUs;
            executed++;
            next.action.run();
        }
        nowUs = untilUs;
    }
}
