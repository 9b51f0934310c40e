package swarm.core.manager;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.Store;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// The control loops of a leader, and the order in which they are asked. The first loop that has a
/// decision is served. A loop that was passed over several times goes first, so that long work of
/// one loop does not stop the others.
///
/// Some loops serve from the beginning. The others first read the leader's first view, in steps.
/// The entries that are proposed in that time are kept for them.
final class ControlLoops {
    /// After this many decisions of other loops, a loop is asked first.
    private static final int PASSED_OVER_MAX = 4;
    /// The number of kept events that the starting loops get in one step; the last entry may exceed
    /// it. More than the other loops cause in a step.
    private static final int EVENTS_PER_STEP = 4 * ControlLoop.BATCH_CHANGES;

    /// A started loop.
    private static final class Turn {
        private final ControlLoop loop;
        /// The number of decisions since it was last asked.
        private int passedOver;

        Turn(ControlLoop loop) {
            this.loop = loop;
        }
    }

    /// The started loops, in the order of their priority.
    private final List<Turn> started = new ArrayList<>();
    /// The other loops; empty once they have started.
    private List<ControlLoop> starting;
    /// Present until they have read it.
    private Optional<FirstView> unread;
    /// The entries that they have not got yet, oldest first.
    private final Deque<Store.Applied> missed = new ArrayDeque<>();

    /// The `starting` loops will have priority over those that are `started`.
    ControlLoops(List<ControlLoop> starting, List<ControlLoop> started, View view, Moment moment) {
        this.starting = starting;
        this.unread = Optional.of(new FirstView(view, starting, moment));
        started.forEach(loop -> this.started.add(new Turn(loop)));
    }

    /// Takes the next step of the start, if it is not over.
    void start(Moment moment) {
        unread = unread.filter(view -> !view.pass(moment));
        if (unread.isPresent()) {
            return;
        }
        for (int events = 0; events < EVENTS_PER_STEP && !missed.isEmpty(); ) {
            Store.Applied applied = missed.removeFirst();
            starting.forEach(loop -> pass(applied, loop));
            events += applied.events().size();
        }
        if (missed.isEmpty()) {
            started.addAll(0, starting.stream().map(Turn::new).toList());
            starting = List.of();
        }
    }

    /// Takes an entry that was applied to the latest view.
    void onApplied(Store.Applied applied) {
        started.forEach(turn -> pass(applied, turn.loop));
        if (!starting.isEmpty()) {
            missed.add(applied);
        }
    }

    private static void pass(Store.Applied applied, ControlLoop loop) {
        applied.events().forEach(event -> loop.onEvent(event, applied.view()));
    }

    /// Returns the first result of `decision` that is not empty. Empty if all loops were asked.
    List<Transaction> decide(Function<ControlLoop, List<Transaction>> decision) {
        List<Turn> order = new ArrayList<>(started);
        order.sort(Comparator.comparingInt(turn ->
                turn.passedOver < PASSED_OVER_MAX || turn.loop.cleansUp() ? 0 : -turn.passedOver));
        List<Transaction> wanted = List.of();
        for (Turn turn : order) {
            turn.passedOver = wanted.isEmpty() ? 0 : turn.passedOver + 1;
            wanted = wanted.isEmpty() ? decision.apply(turn.loop) : wanted;
        }
        return wanted;
    }

    /// Returns when a loop has work even if nothing changes, in monotonic ms.
    long deadline() {
        long earliest = starting.isEmpty() ? Long.MAX_VALUE : 0;
        for (Turn turn : started) {
            earliest = Math.min(earliest, turn.loop.deadline());
        }
        return earliest;
    }
}
