package swarm.node.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.ca.NodeSubject;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.ManagerAddress;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Store;
import swarm.core.store.Transaction;
import swarm.core.store.View;
import swarm.io.wire.AccessRules;
import swarm.io.wire.Protocol;

/// A manager whose view, at index 1, has the manager n1 and the worker n2.
class KnownNodesTest {
    private static final View VIEW = Store.apply(View.empty(), 1, new Command(Instant.EPOCH,
            List.of(Transaction.of(List.of(
                    new Change.Create(TestObjects.node("n1", Node.State.READY)
                            .withManager(Optional.of(new Node.Manager(1, "10.0.0.1:2377")))),
                    new Change.Create(TestObjects.node("n2", Node.State.READY))))))).view();

    private static boolean acceptsRaft(KnownNodes known, String node, NodeSubject.Role role) {
        return AccessRules.refusal(Protocol.RAFT, Optional.of(new NodeSubject(node, role, "c")),
                "c", known.raftStatus(Optional.of(new NodeId(node)))).isEmpty();
    }

    /// While the manager was away, n2 was promoted and n3 joined. Either may be the leader now.
    @Test
    void managerWithoutALeaderAcceptsOneThatItsRecordsLack() {
        for (String node : List.of("n2", "n3")) {
            KnownNodes away = new KnownNodes(VIEW, 1, false);
            assertTrue(acceptsRaft(away, node, NodeSubject.Role.MANAGER));
            assertFalse(acceptsRaft(away, node, NodeSubject.Role.WORKER));
            assertFalse(
                    acceptsRaft(new KnownNodes(VIEW, 1, true), node, NodeSubject.Role.MANAGER));
        }
    }

    /// The entries after index 1 may have replaced n1, and nobody may be at its address.
    @Test
    void addressesOfAPastThatIsAppliedAgainAreNotSaved() {
        assertEquals(List.of(), new KnownNodes(VIEW, 2, true).managers());
        assertEquals(List.of(new ManagerAddress(1, "10.0.0.1:2377")),
                new KnownNodes(VIEW, 1, true).managers());
    }
}
