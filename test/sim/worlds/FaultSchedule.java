package sim.worlds;

import java.util.Arrays;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import sim.SimProcess;

/// Draws the faults of a world and their times within a period of faults. Each seed prefers some
/// kinds of faults, so that over many seeds all mixtures occur. Every seed has the first kind.
public abstract class FaultSchedule<K extends Enum<K>> {
    static final long SECOND_US = World.SECOND_US;

    /// The longest time between two faults: `minS` seconds plus a random number of seconds below
    /// `spreadS`, drawn once for each seed.
    record Gap(int minS, int spreadS) { }

    final RandomGenerator random;
    private final World world;
    private final K[] kinds;
    private final int[] weights;
    private final TreeMap<K, Integer> counts = new TreeMap<>();

    /// Longest time between two faults in this seed.
    private final long gapUs;

    /// Counts the periods of faults. Actions planned in one of them do not run in the next.
    private int period;

    FaultSchedule(K[] kinds, World world, RandomGenerator random, Gap gap) {
        this.kinds = kinds;
        this.world = world;
        this.random = random;
        weights = new int[kinds.length];
        for (int i = 0; i < weights.length; i++) {
            weights[i] = random.nextInt(10);
        }
        weights[0] += 2;
        gapUs = SECOND_US * (gap.minS + random.nextInt(gap.spreadS));
    }

    /// Applies a fault.
    abstract void inject(K kind);

    /// Repairs everything and starts all processes.
    abstract void heal();

    public TreeMap<K, Integer> counts() {
        return counts;
    }

    int total() {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    @Override public String toString() {
        return "faults " + total() + " " + counts;
    }

    void count(K kind) {
        counts.merge(kind, 1, Integer::sum);
    }

    void begin() {
        period++;
        scheduleNext();
    }

    private void scheduleNext() {
        later(random.nextLong(gapUs), () -> {
            K kind = randomKind();
            count(kind);
            world.timeline.mix(kind.ordinal());
            inject(kind);
            scheduleNext();
        });
    }

    /// Runs an action later, if the same period of faults still lasts.
    void later(long delayUs, Runnable action) {
        int thisPeriod = period;
        world.time.schedule(delayUs, () -> {
            if (period == thisPeriod && !world.calm) {
                action.run();
            }
        });
    }

    private K randomKind() {
        int left = random.nextInt(Arrays.stream(weights).sum());
        int i = 0;
        while (left >= weights[i]) {
            left -= weights[i];
            i++;
        }
        return kinds[i];
    }

    void pause(SimProcess process, long lastsUs) {
        process.pause();
        later(lastsUs, process::resume);
    }
}
