package swarm.net.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/// How the proxy's sockets and memory are shared.
class BudgetTest {
    private static final long PLENTY = 1L << 40;

    private static int takeAll(Budget budget, String client) {
        int taken = 0;
        while (budget.take(client, 1)) {
            taken++;
        }
        return taken;
    }

    @Test
    void clientGetsHalfOfWhatTheOthersHaveLeft() {
        Budget budget = new Budget(24 << 20, PLENTY);
        assertEquals(768, takeAll(budget, "a"));
        assertEquals(384, takeAll(budget, "b"));
        budget.release("a", 768);
        assertEquals(576, takeAll(budget, "a"));
    }

    @Test
    void portsAndClientsLeaveFilesToEachOtherAndToTheDaemon() {
        Budget budget = new Budget(PLENTY, 1_024);
        int ports = 0;
        while (budget.takeListener()) {
            ports++;
        }
        assertEquals(384, ports);
        assertEquals(64, takeAll(budget, "a"));
        budget.releaseListener();
        assertTrue(budget.takeListener());
    }

    @Test
    void readsAreSmallWhileMuchDataWaitsForSlowReceivers() {
        Budget budget = new Budget(16 << 20, PLENTY);
        budget.hold(1 << 20);
        assertEquals(1 << 10, budget.readable(64 << 10));
        budget.hold(-(64 << 10));
        assertEquals(64 << 10, budget.readable(64 << 10));
    }
}
