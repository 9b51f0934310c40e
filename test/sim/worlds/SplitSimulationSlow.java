package sim.worlds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import sim.SimHost;
import swarm.json.Json;

/// Swarms whose managers are forced to begin new clusters: the known stories, and random ones.
/// `Splits` checks each outcome. `make sim WORLD=split` is the campaign.
final class SplitSimulationSlow {
    private static final int SEEDS = 4;
    /// Longer than a manager needs to lose its leader, and the others to elect one.
    private static final long WAIT_MS = 5_000;

    private ClusterWorld world;
    private Splits splits;
    /// The managers, the one whose clock is furthest behind first.
    private List<SimHost> managers;

    /// Tells a story in the first world that has this number of managers.
    private void story(int size, Consumer<SimHost> withFirstManager) {
        long seed = LongStream.iterate(1, last -> last + 1)
                .filter(each -> new ClusterWorld(each).membership.managers.size() == size)
                .findFirst().orElseThrow();
        run(seed, () -> {
            world.begin();
            managers = splits.managers().stream()
                    .sorted(Comparator.comparing(SimHost::wallClock)).toList();
            write(managers.getFirst());
            withFirstManager.accept(managers.getFirst());
        });
    }

    private void run(long seed, Runnable life) {
        world = new ClusterWorld(seed);
        splits = world.splits;
        world.test("seed " + seed, life);
    }

    private void write(SimHost host) {
        int before = splits.acknowledged();
        splits.write(host);
        splits.pass(500);
        assertEquals(before + 1, splits.acknowledged());
    }

    private List<SimHost> others() {
        return managers.subList(1, managers.size());
    }

    private void kill(List<SimHost> hosts) {
        hosts.forEach(host -> host.kill("killed", false));
    }

    private void force(SimHost host) {
        splits.pass(WAIT_MS);
        splits.force(host);
        splits.pass(WAIT_MS);
    }

    private List<Long> epochs(List<SimHost> hosts) {
        return hosts.stream().map(host -> host.epochs.epoch().number()).distinct().toList();
    }

    private List<SimHost> workers() {
        return world.hosts().stream().filter(host -> host.raftId.isEmpty()).toList();
    }

    @Test void everythingHoldsInAllSeeds() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            run(seed, () -> splits.run(60));
        }
    }

    @Test void secretOfTheMajoritySurvivesItsRestartBesideAForcedManager() {
        story(3, cut -> {
            splits.isolate(cut);
            force(cut);
            write(others().getFirst());
            kill(others());
            splits.settle();
            assertEquals(2, splits.leaders().size());
        });
    }

    /// The others have also written entries that the forced manager lacks, but none of a user.
    @Test void managersThatReturnWithoutAWriteFollowTheForcedOneWhoseClockIsBehind() {
        story(3, last -> {
            splits.isolate(last);
            splits.pass(3 * WAIT_MS);
            kill(others());
            world.network.heal();
            force(last);
            write(last);
            splits.settle();
            assertEquals(List.of(2L), epochs(world.hosts()));
            assertTrue(last.epochs.conflict().isEmpty());
        });
    }

    @Test void sideWithALeaderGoesOnWithoutAWriteAndAlsoAfterItsRestart() {
        story(3, cut -> {
            splits.isolate(cut);
            force(cut);
            splits.settle();
            kill(others());
            splits.pass(WAIT_MS);
            splits.settle();
            assertEquals(List.of(1L), epochs(others()));
            assertEquals(List.of(1L), epochs(workers()));
        });
    }

    @Test void minorityThatReturnsWithAWriteStaysAndSoDoesAManagerThatLagsBehindIt() {
        story(5, last -> {
            SimHost lagging = managers.get(1);
            kill(List.of(last, lagging));
            splits.pass(WAIT_MS);
            write(managers.get(2));
            kill(others());
            last.start();
            force(last);
            managers.get(2).start();
            lagging.start();
            splits.pass(WAIT_MS);
            assertEquals(List.of(1L), epochs(others()));
            assertTrue(last.epochs.conflict().isPresent() && lagging.epochs.conflict().isPresent());
            splits.settle();
        });
    }

    /// A manager that starts alone has the write in its snapshot, or does not know it is committed.
    @Test void writeInASnapshotOrAtTheEndOfALogKeepsItsManagers() {
        for (int interval : List.of(1, 10_000)) {
            story(3, last -> {
                splits.post(last, "/swarm/update?version=" + last.manager().orElseThrow().view()
                        .cluster().orElseThrow().version().index(), Json.obj().with("Raft",
                        Json.obj().with("SnapshotInterval", interval)), _ -> { });
                splits.pass(500);
                assertEquals(interval,
                        last.manager().orElseThrow().view().settings().raft().snapshotInterval());
                kill(List.of(last));
                splits.pass(WAIT_MS);
                write(others().getFirst());
                kill(others());
                last.start();
                force(last);
                others().getFirst().start();
                splits.pass(WAIT_MS);
                assertEquals(List.of(1L), epochs(others()));
                splits.settle();
            });
        }
    }

    @Test void workersStayReadyIfAManagerIsForcedWhileTheyHaveTheirSessions() {
        story(3, last -> {
            List<SimHost> workers = workers();
            world.onApplied = applied -> workers.forEach(worker ->
                    assertFalse(applied.view().node(worker.node).orElseThrow().down()));
            kill(others());
            for (int i = 0; i < 5; i++) {
                splits.force(last);
                splits.pass(2 * WAIT_MS + 200 * i);
                assertEquals(epochs(List.of(last)), epochs(workers));
            }
        });
    }

    @Test void twoForcedManagersBothGoOnAndReportIt() {
        story(3, first -> {
            managers.forEach(splits::isolate);
            force(first);
            force(managers.get(1));
            write(first);
            write(managers.get(1));
            splits.settle();
            assertEquals(2, splits.leaders().size());
        });
    }

    @Test void managerThatIsForcedAgainStillHasTheWritesOfTheFirstEpoch() {
        story(3, last -> {
            kill(others());
            force(last);
            write(last);
            force(last);
            splits.settle();
            assertEquals(List.of(3L), epochs(world.hosts()));
        });
    }
}
