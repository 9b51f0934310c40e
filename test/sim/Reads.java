package sim;

import java.util.List;
import java.util.function.Supplier;
import sim.oracles.Violation;

/// Counts the stored objects of each kind that a piece of work reads, and fails the read that
/// exceeds its bound. The stack of the [Violation] therefore shows the walk.
///
/// An object is read when any of its methods is called, whether it comes from a view or from a
/// loop's own collection. It counts once in a step, and not in the step that has made it. The
/// product has no code for this: [CountingLoader] adds the calls of the public methods here.
/// Without that loader nothing is counted.
public final class Reads {
    /// The classes of the model that are counted. A step may read all nodes.
    static final List<String> KINDS =
            List.of("Task", "Service", "Network", "Dependency", "SlotRecord");

    /// The work that is counted now.
    private static Bound bound = new Bound("an oracle", Integer.MAX_VALUE);
    private static int[] counts = new int[KINDS.size()];
    /// The number of the current step. Each object remembers the last step that has read it.
    private static int step;

    /// How many objects of one kind some work may read.
    public static final class Bound {
        private final String work;
        private final int max;
        private int highest;

        public Bound(String work, int max) {
            this.work = work;
            this.max = max;
        }

        /// Returns the highest count so far.
        public int highest() {
            return highest;
        }

        /// Runs work within this bound. Each step of a manager in it has the whole bound.
        public <T> T check(Supplier<T> checked) {
            Bound outer = bound;
            int[] outerCounts = counts;
            bound = this;
            beginStep();
            try {
                return checked.get();
            } finally {
                bound = outer;
                counts = outerCounts;
            }
        }
    }

    private Reads() { }

    /// Called at the beginning of each step of a manager.
    public static void beginStep() {
        step++;
        counts = new int[KINDS.size()];
    }

    /// Called when an object is made. Returns the step for it to remember.
    public static int onMade() {
        return step;
    }

    /// Called when an object is read that remembers `last`. Returns the step for it to remember.
    public static int onRead(int last, int kind) {
        return last == step ? last : count(kind);
    }

    private static int count(int kind) {
        if (++counts[kind] > bound.highest) {
            bound.highest = counts[kind];
            Violation.unless(bound.highest <= bound.max, () -> bound.work + " reads more than "
                    + bound.max + " objects of the class " + KINDS.get(kind));
        }
        return step;
    }
}
