package sim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import run.Argument;
import sim.oracles.Violation;
import sim.worlds.ClusterWorld;
import sim.worlds.MaintenanceWorld;
import sim.worlds.RaftWorld;
import sim.worlds.SlowWorld;
import sim.worlds.VolumeWorld;
import sim.worlds.World;

/// `make sim WORLD=cluster SEED=1 N=100`: runs seeds of one world, or of each, one after the other.
/// Prints the summary of each seed. If a seed fails, it prints the end of the timeline and the
/// command that repeats the run.
public final class Simulate {
    private static final int TAIL_LINES = 120;
    private static final int FAILURES_MAX = 5;
    /// A race between two reports decides fewer than one in this many seeds of maintenance.
    private static final long SEEDS_PER_REPLAY = 250;
    private static final long COUNT_MAX = 1_000_000_000;

    /// The worlds: raft alone, the whole swarm, a swarm whose managers are forced to begin new
    /// clusters, one under ordinary maintenance, one whose services share a volume, or one with
    /// slow hosts.
    public static final List<String> WORLDS =
            List.of("raft", "cluster", "split", "maintenance", "volumes", "slow");

    /// The virtual seconds of one seed in each world.
    private static final long RAFT_S = 600;
    private static final long CLUSTER_S = 300;
    private static final long SPLIT_S = 60;

    private Simulate() {}

    /// Takes the first seed (random if absent), the number of seeds, and the world (all if absent).
    public static void main(String[] args) {
        CountingLoader.call(Simulate.class, "simulate", (Object) args);
    }

    static void simulate(String[] args) {
        long first = Argument.of("SEED", args, 0).seed();
        long count = Argument.of("N", args, 1).number(1, COUNT_MAX, 10);
        List<String> names = Argument.of("WORLD", args, 2).among(WORLDS);
        int failed = 0;
        for (String name : WORLDS) {
            failed += names.contains(name) ? failures(name, first, count) : 0;
        }
        System.out.println(failed == 0 ? "all hold" : failed + " FAILED");
        System.exit(failed == 0 ? 0 : 1);
    }

    private static int failures(String name, long first, long count) {
        System.out.println(count + " seeds of the " + name + " world from " + first);
        int failed = 0;
        List<String> summaries = new ArrayList<>();
        for (long i = 0; i < count && failed < FAILURES_MAX; i++) {
            long seed = first + i;
            boolean holds = switch (name) {
                case "maintenance" -> play(seed, MaintenanceWorld::run, summaries);
                case "volumes" -> play(seed, VolumeWorld::run, summaries);
                case "slow" -> play(seed, SlowWorld::run, summaries);
                default -> run(name, seed);
            };
            if (!holds) {
                System.out.println("repeat it: make sim WORLD=" + name + " SEED=" + seed + " N=1");
                failed++;
            }
        }
        long replays = summaries.stream().filter(MaintenanceWorld::wasPlayedAgain).count();
        if (replays > 1 + count / SEEDS_PER_REPLAY) {
            System.out.println(replays + " seeds were played again, too many to be races");
            failed++;
        }
        return failed;
    }

    private static boolean play(long seed, LongFunction<String> script, List<String> summaries) {
        try {
            summaries.add(script.apply(seed));
            System.out.println("seed " + seed + ": " + summaries.getLast());
            return true;
        } catch (Violation e) {
            System.out.print("seed " + seed + " FAILED: ");
            e.printStackTrace(System.out);
            return false;
        }
    }

    private static boolean run(String name, long seed) {
        World world = name.equals("raft") ? new RaftWorld(seed)
                : name.equals("split") ? new ClusterWorld(seed) : ClusterWorld.of(seed);
        try {
            if (world instanceof ClusterWorld cluster && name.equals("split")) {
                System.out.println("seed " + seed + ": " + cluster.splits.run(SPLIT_S));
            } else {
                world.run(name.equals("raft") ? RAFT_S : CLUSTER_S);
                System.out.println(world.summary());
            }
            return true;
        } catch (RuntimeException e) {
            System.out.println("seed " + seed + " FAILED: " + e.getMessage());
            System.out.println(world.timeline.tail(TAIL_LINES));
            e.printStackTrace(System.out);
            return false;
        }
    }
}
