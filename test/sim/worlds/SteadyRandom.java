package sim.worlds;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// A random source for runs that are compared. Each bounded `long`, which is a delay or a timeout,
/// lies at the same fraction of its range. So a further message in one of the runs changes neither
/// the later delays nor the later ids.
final class SteadyRandom implements RandomGenerator {
    private final SplittableRandom numbers;
    /// Replaced when one of the runs has drawn more ids than the other.
    private SplittableRandom ids;
    private final double fraction;

    SteadyRandom(SplittableRandom source, double fraction) {
        this.numbers = source;
        this.ids = source.split();
        this.fraction = fraction;
    }

    void restartIds(long seed) {
        ids = new SplittableRandom(seed);
    }

    @Override public long nextLong() {
        return numbers.nextLong();
    }

    @Override public void nextBytes(byte[] bytes) {
        ids.nextBytes(bytes);
    }

    @Override public long nextLong(long bound) {
        return nextLong(0, bound);
    }

    /// A number without a real bound is a raft id.
    @Override public long nextLong(long origin, long bound) {
        return bound == Long.MAX_VALUE ? numbers.nextLong(origin, bound)
                : origin + (long) (fraction * (bound - origin));
    }
}
