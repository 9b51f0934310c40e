package sim;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import explore.Explore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.LongConsumer;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherFactory;
import sim.worlds.ClusterWorld;
import sim.worlds.MaintenanceWorld;
import sim.worlds.RaftWorld;

/// The check that must notice a planted bug: a world (for raft also its unit tests), a part of the
/// search, a test class, or `CLASS#METHOD`. It consists of independent *trials*, each of which is
/// one seed, setup or test method, and throws if it fails.
public final class Detector {
    /// The detector of all bugs that do not name another one.
    static final String RAFT = "raft";
    private static final List<String> RAFT_TESTS = List.of("swarm.core.raft.PaperTest",
            "swarm.core.raft.DissertationTest", "swarm.core.raft.RaftLogTest",
            "swarm.core.raft.ConfigurationTest", "sim.worlds.RaftScenarioTest");
    private static final int RAFT_SEEDS = 200;
    /// The seeds that run before the unit tests. All would take minutes if only a test can tell.
    private static final int RAFT_FIRST_SEEDS = 10;
    private static final long RAFT_SECONDS = 100;
    private static final String CLUSTER = "cluster";
    /// The rarest bugs show in about one of ten such seeds, and any change of the product gives
    /// the seeds other histories. Some bugs need more than one period of faults.
    private static final int CLUSTER_SEEDS = 60;
    private static final long CLUSTER_SECONDS = 150;
    private static final String MAINTENANCE = "maintenance";
    private static final int MAINTENANCE_SEEDS = 60;
    private static final String SITE = "site";
    private static final int SITE_SEEDS = 2;
    /// The name of a part of the search follows.
    private static final String EXPLORE = "explore";
    private static final long ONE_FAULT_PERIOD = 1;

    private final SequencedMap<String, Runnable> trials = new LinkedHashMap<>();

    private Detector() {}

    /// Returns the names of the classes with which a detector begins.
    public static List<String> classes(String name) {
        String kind = name.split("[ #]")[0];
        return switch (kind) {
            case RAFT -> {
                List<String> classes = new ArrayList<>(RAFT_TESTS);
                classes.add(RaftWorld.class.getName());
                yield classes;
            }
            case CLUSTER -> List.of(ClusterWorld.class.getName());
            case MAINTENANCE -> List.of(MaintenanceWorld.class.getName());
            case SITE -> List.of(ClusterWorld.class.getName(), CountingLoader.class.getName());
            case EXPLORE -> List.of(Explore.class.getName());
            default -> List.of(kind);
        };
    }

    /// Returns a detector's trials by name. The types are the JDK's, which all class loaders share.
    public static SequencedMap<String, Runnable> trials(String name) {
        Detector detector = new Detector();
        String[] words = name.split(" ");
        switch (words[0]) {
            case RAFT -> detector.addRaft();
            case CLUSTER -> detector.addSeeds(1, CLUSTER_SEEDS,
                    seed -> new ClusterWorld(seed).run(CLUSTER_SECONDS));
            case MAINTENANCE -> detector.addSeeds(1, MAINTENANCE_SEEDS, MaintenanceWorld::run);
            case SITE -> detector.addSites();
            case EXPLORE -> Explore.searches(words[1]).forEach(search ->
                    detector.trials.put("setup " + (detector.trials.size() + 1), search));
            default -> detector.addTests(name);
        }
        return detector.trials;
    }

    private void addRaft() {
        LongConsumer world = seed -> new RaftWorld(seed).run(RAFT_SECONDS);
        addSeeds(1, RAFT_FIRST_SEEDS, world);
        RAFT_TESTS.forEach(this::addTests);
        addSeeds(RAFT_FIRST_SEEDS + 1, RAFT_SEEDS, world);
    }

    private void addSites() {
        for (long site = 1; site <= SITE_SEEDS; site++) {
            long seed = site * ClusterWorld.SITE_EVERY;
            trials.put("seed " + seed, () -> CountingLoader.call(Detector.class, "runSite", seed));
        }
    }

    static void runSite(long seed) {
        ClusterWorld.of(seed).run(ONE_FAULT_PERIOD);
    }

    private void addSeeds(long first, long last, LongConsumer world) {
        for (long next = first; next <= last; next++) {
            long seed = next;
            trials.put("seed " + seed, () -> world.accept(seed));
        }
    }

    private void addTests(String name) {
        TestPlan plan = LauncherFactory.create().discover(request()
                .selectors(name.contains("#") ? selectMethod(name) : selectClass(name)).build());
        for (TestIdentifier engine : plan.getRoots()) {
            for (TestIdentifier test : plan.getDescendants(engine)) {
                if (test.getSource().orElse(null) instanceof MethodSource method) {
                    trials.put("test " + method.getJavaClass().getSimpleName() + "."
                            + test.getDisplayName(), () -> runTest(test.getUniqueId()));
                }
            }
        }
    }

    /// Also throws if the test is skipped, or its class cannot be set up.
    private static void runTest(String id) {
        List<Throwable> thrown = new ArrayList<>();
        TestExecutionListener listener = new TestExecutionListener() {
            @Override public void executionFinished(TestIdentifier test, TestExecutionResult end) {
                end.getThrowable().ifPresent(thrown::add);
            }
        };
        LauncherFactory.create().execute(request().selectors(selectUniqueId(id)).build(), listener);
        if (!thrown.isEmpty()) {
            throw new IllegalStateException(thrown.getFirst().getMessage(), thrown.getFirst());
        }
    }
}
