package sim;

import explore.Explore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import sim.oracles.Violation;
import sim.worlds.ClusterWorld;
import sim.worlds.MaintenanceWorld;
import sim.worlds.RaftScenarioTest;
import sim.worlds.RaftWorld;
import swarm.core.raft.ConfigurationTest;
import swarm.core.raft.DissertationTest;
import swarm.core.raft.PaperTest;
import swarm.core.raft.RaftLogTest;

/// Tests one planted bug from inside its class loader and reports what detected it. A test is one
/// of the worlds, from seed 1 on (for raft also its unit tests), the search of a slot's
/// states, one test class, or one method as `CLASS#METHOD`.
public final class MutantRunner {
    /// The test of all mutants that do not name another one.
    static final String RAFT = "raft";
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
    private static final String EXPLORE = "explore ";
    private static final long ONE_FAULT_PERIOD = 1;

    private MutantRunner() {}

    /// Returns the first seed that fails and its error, or the tests that fail; empty if
    /// the bug is not detected.
    public static String run(String test) throws ClassNotFoundException {
        if (test.startsWith(EXPLORE)) {
            List<String> part = List.of(test.substring(EXPLORE.length()));
            return Explore.firstStory(part, "", _ -> { }).lines().findFirst().orElse("");
        }
        return switch (test) {
            case RAFT -> raft();
            case CLUSTER ->
                firstSeed(CLUSTER_SEEDS, seed -> new ClusterWorld(seed).run(CLUSTER_SECONDS));
            case MAINTENANCE -> firstSeed(MAINTENANCE_SEEDS, MaintenanceWorld::run).lines()
                    .findFirst().orElse("");
            case SITE -> (String) CountingLoader.call(MutantRunner.class, "firstSite");
            default -> test.contains("#")
                    ? failedTests(List.of(DiscoverySelectors.selectMethod(test)))
                    : failedTests(Class.forName(test));
        };
    }

    private static String raft() {
        LongConsumer world = seed -> new RaftWorld(seed).run(RAFT_SECONDS);
        String found = firstSeed(RAFT_FIRST_SEEDS, world);
        if (found.isEmpty()) {
            found = failedTests(PaperTest.class, DissertationTest.class, RaftLogTest.class,
                    ConfigurationTest.class, RaftScenarioTest.class);
        }
        return found.isEmpty() ? firstSeed(RAFT_SEEDS, world) : found;
    }

    static String firstSite() {
        return firstSeed(SITE_SEEDS * ClusterWorld.SITE_EVERY, seed -> {
            if (seed % ClusterWorld.SITE_EVERY == 0) {
                ClusterWorld.of(seed).run(ONE_FAULT_PERIOD);
            }
        });
    }

    private static String firstSeed(long seeds, LongConsumer run) {
        for (long seed = 1; seed <= seeds; seed++) {
            try {
                run.accept(seed);
            } catch (RuntimeException e) {
                return "seed " + seed + " | " + (e instanceof Violation ? e.getMessage() : e);
            }
        }
        return "";
    }

    private static String failedTests(Class<?>... classes) {
        return failedTests(Arrays.stream(classes).map(DiscoverySelectors::selectClass).toList());
    }

    private static String failedTests(List<? extends DiscoverySelector> tests) {
        LauncherDiscoveryRequest request =
                LauncherDiscoveryRequestBuilder.request().selectors(tests).build();
        List<String> failed = new ArrayList<>();
        LauncherFactory.create().execute(request, new TestExecutionListener() {
            @Override public void executionFinished(TestIdentifier test,
                    TestExecutionResult result) {
                if (test.isTest()
                        && result.getStatus() == TestExecutionResult.Status.FAILED) {
                    failed.add(test.getDisplayName());
                }
            }
        });
        int more = failed.size() - 1;
        return failed.isEmpty() ? "" : "test " + failed.getFirst()
                + (more > 0 ? " and " + more + " more" : "");
    }
}
