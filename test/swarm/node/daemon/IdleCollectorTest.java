package swarm.node.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/// When the heap is collected, by the processor time of the daemon.
class IdleCollectorTest {
    private long processorMs;
    private int collections;
    private final IdleCollector collector = new IdleCollector(() -> processorMs, () -> {
        processorMs += 2_000;
        collections++;
    });

    private int collectionsIn(int checks, long workMs) {
        collections = 0;
        for (int check = 0; check < checks; check++) {
            processorMs += workMs;
            collector.check();
        }
        return collections;
    }

    @Test
    void collectsOnceAfterEachBusyTime() {
        for (int round = 0; round < 2; round++) {
            assertEquals(0, collectionsIn(10, 5_000));
            assertEquals(1, collectionsIn(1, 40));
            assertEquals(0, collectionsIn(1_000, 200));
        }
    }

    @Test
    void collectionsTakeATenthOfSteadyWork() {
        assertEquals(5, collectionsIn(200, 500));
    }
}
