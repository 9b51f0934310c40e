package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;

/// The steps of a leader stay short in a large site, and new work does not wait for long work.
/// Work is counted in allocated bytes and in rounds.
final class LargeSiteCostSlow {
    private static final int SERVICES = 600;
    private static final int NODES = 20;
    /// About twice what a step with two full batches allocates.
    private static final long STEP_BYTES_MAX = 24 << 20;
    /// A service that is alone needs five rounds.
    private static final int ROUNDS_MAX = 25;

    private final LargeSite site = new LargeSite(NODES);

    private void assertShortSteps(String name, Runnable event) {
        long most = site.measure(event).mostBytes();
        assertTrue(most < STEP_BYTES_MAX, name + ": a step has allocated " + most + " bytes");
    }

    private static String spec(String name, String mode, String placement) {
        return "{'Name':'" + name + "','Mode':{" + mode + "},'TaskTemplate':{'ContainerSpec':"
                + "{'Image':'i'},'Placement':{" + placement + "}}}";
    }

    private static String replicas(int count) {
        return "'Replicated':{'Replicas':" + count + "}";
    }

    private long running(String name) {
        return site.view().serviceNamed(name)
                .map(service -> LargeSite.running(site.view().tasksOf(service.id()))).orElse(0L);
    }

    @Test void stepsAreShortInTheWholeLifeOfASite() {
        site.life(SERVICES).forEach((name, event) -> {
            assertShortSteps(name, event);
            boolean idle = name.matches("drain.*|.*again|remove all");
            assertEquals(idle ? 0 : 3 * SERVICES, LargeSite.running(site.view().tasks()), name);
        });
        assertEquals(0, site.view().tasks().size());
    }

    @Test void newServiceDoesNotWaitForALargeOne() {
        site.create(spec("large", replicas(6_000), ""));
        site.until(() -> site.view().tasks().size() > 500);
        site.create(spec("small", replicas(1), ""));
        int rounds = site.until(() -> running("small") == 1);
        assertTrue(rounds < ROUNDS_MAX, rounds + " rounds");
        assertTrue(site.view().tasks().size() < 6_000, "the large one is still being created");
    }

    @Test void newServiceDoesNotWaitForRetries() {
        site.create(spec("waiting", replicas(6_000), "'Constraints':['node.labels.label==b']"));
        site.settle();
        site.setNodes(NODES, Node.Availability.ACTIVE, "b");
        site.create(spec("small", replicas(1), ""));
        int rounds = site.until(() -> running("small") == 1);
        assertTrue(rounds < ROUNDS_MAX, rounds + " rounds");
    }

    @Test void labelOfADrainedNodeRetriesNothing() {
        site.measure(() -> site.setNodes(NODES, Node.Availability.DRAIN, "a"));
        site.measure(() -> site.deploy(SERVICES));
        long most = site.measure(() -> site.setNodes(1, Node.Availability.DRAIN, "b")).mostBytes();
        assertTrue(most < 400_000, most + " bytes");
    }

    @Test void newLeaderTakesWritesWhileItsLoopsStart() {
        site.create(spec("large", replicas(5_000), ""));
        site.settle();
        site.elect();
        site.update("large", spec("large", replicas(4_000), ""));
        site.create(spec("small", replicas(1), ""));
        site.until(() -> site.view().serviceNamed("small").isPresent());
        assertEquals(5_000, running("large"));
        assertShortSteps("start and scale down", () -> { });
        assertEquals(4_000, running("large"));
        assertEquals(1, running("small"));
    }

    @Test void costOfOneChangeDoesNotFollowTheSite() {
        site.measure(() -> site.deploy(60));
        List<Long> small = costs(1);
        site.measure(() -> site.deploy(SERVICES));
        List<Long> large = costs(2);
        for (int i = 0; i < small.size(); i++) {
            assertTrue(large.get(i) < 2 * small.get(i), large + " bytes, and before " + small);
        }
    }

    /// Returns the bytes for a creation, an update and a replaced task, less those of a quiet site.
    private List<Long> costs(int number) {
        // Each new task is checked once more after its monitoring time. Settling takes a second.
        for (int second = 0; second < 6; second++) {
            site.settle();
        }
        long idle = site.measure(() -> { }).bytes();
        return Stream.<Runnable>of(() -> site.deploy(1), () -> site.update(number, "second"),
                () -> site.fail("s5" + number)).map(event -> site.measure(event).bytes() - idle)
                .toList();
    }
}
