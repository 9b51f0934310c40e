package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Node;
import swarm.core.protocol.TestMessages;
import swarm.core.store.Change;

/// The state of a node after it returns, and how long it has that state.
class FlapDampingTest extends DispatcherFixture {
    private Node.State state() {
        return node(latestView).status().state();
    }

    /// Sends heartbeats for this time.
    private void heartbeatFor(String session, long seconds) {
        for (long second = 0; second < seconds; second++) {
            receive(N1, TestMessages.heartbeat(session));
            settle();
            pass(1_000);
        }
    }

    private void lose() {
        pass(4_000);
        assertEquals(Node.State.DOWN, state());
        commit();
    }

    @Test
    void nodeThatKeepsComingBackIsNamedForFiveMinutes() {
        change(new Change.Create(TestObjects.cluster()));
        register();
        lose();
        register();
        assertEquals(0, dispatcher.problems(N1, latestView, now).size());
        lose();
        String session = register();
        heartbeatFor(session, 60);
        assertTrue(dispatcher.problems(N1, latestView, now).get(N1).remedy()
                .contains("swarm update --dispatcher-heartbeat 4s"));
        heartbeatFor(session, 241);
        assertEquals(0, dispatcher.problems(N1, latestView, now).size());
    }

    @Test
    void nodeThatWasLostOnceIsReadyAtItsFirstHeartbeat() {
        register();
        lose();
        register();
        assertEquals(Node.State.READY, state());
    }

    @Test
    void flappingNodeIsReadyOnlyOnceItIsStable() {
        register();
        for (int i = 0; i < 4; i++) {
            lose();
            register();
        }
        assertEquals(Node.State.UNKNOWN, state());
        String session = register();
        heartbeatFor(session, 12);
        assertEquals(Node.State.UNKNOWN, state(), "12 s after the fourth loss");
        heartbeatFor(session, 2);
        assertEquals(Node.State.READY, state());
        register();
        assertEquals(Node.State.READY, state(), "a new session is no loss");
    }

    @Test
    void oldLossesDoNotCount() {
        register();
        for (int i = 0; i < 4; i++) {
            lose();
            register();
        }
        lose();
        pass(5 * 60_000);
        heartbeatFor(register(), 31);
        assertEquals(Node.State.READY, state());
        lose();
        register();
        assertEquals(Node.State.READY, state());
    }
}
