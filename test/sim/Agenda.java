package sim;

import java.util.ArrayList;
import java.util.List;

/// Planned actions of an owner that keeps the time itself, in ms. Unlike in [Simulator], actions
/// that are due run in the order in which they were planned.
public final class Agenda {
    private record Planned(long at, Runnable action) { }

    private final List<Planned> planned = new ArrayList<>();
    /// The time of the earliest action.
    private long next = Long.MAX_VALUE;

    public void add(long at, Runnable action) {
        next = Math.min(next, at);
        planned.add(new Planned(at, action));
    }

    /// Returns the time of the earliest action; Long.MAX_VALUE if there is none.
    public long next() {
        return next;
    }

    /// Runs the first action that is due, if there is one.
    public void runOne(long now) {
        for (int place = 0; place < planned.size(); place++) {
            if (planned.get(place).at <= now) {
                Planned due = planned.remove(place);
                next = Long.MAX_VALUE;
                planned.forEach(rest -> next = Math.min(next, rest.at));
                due.action.run();
                return;
            }
        }
    }

    public void clear() {
        planned.clear();
        next = Long.MAX_VALUE;
    }
}
