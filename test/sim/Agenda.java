package sim;

import java.util.ArrayList;
import java.util.List;

/// Planned actions of an owner that keeps the time itself, in ms. Unlike in [Simulator], actions
/// that are due run in the order in which they were planned.
final class Agenda {
    private record Planned(long at, Runnable action) { }

    private final List<Planned> planned = new ArrayList<>();

    void add(long at, Runnable action) {
        planned.add(new Planned(at, action));
    }

    /// Returns the time of the earliest action; Long.MAX_VALUE if there is none.
    long next() {
        return planned.stream().mapToLong(Planned::at).min().orElse(Long.MAX_VALUE);
    }

    /// Runs the first action that is due, if there is one.
    void runOne(long now) {
        planned.stream().filter(each -> each.at <= now).findFirst().ifPresent(due -> {
            planned.remove(due);
            due.action.run();
        });
    }

    void clear() {
        planned.clear();
    }
}
