package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.Cluster;
import swarm.core.model.ClusterSpec;
import swarm.core.model.Epoch;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Phrases;
import swarm.core.model.TlsInfo;
import swarm.core.model.Version;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Moment;
import swarm.core.store.Store;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Which nodes renew their certificates, and when the old root is removed.
class RootRotationTest {
    private static final Instant AT = Instant.EPOCH;
    private static final TlsInfo OLD = new TlsInfo("old root", "swarm-ca", "old key");
    private static final TlsInfo NEW = new TlsInfo("new root", "swarm-ca", "new key");
    /// The TLS info of a node that trusts the old root and has a certificate of the new one.
    private static final TlsInfo BETWEEN = new TlsInfo("old root", "swarm-ca", "new key");
    private static final Cluster.JoinTokens TOKENS = new Cluster.JoinTokens("w2", "m2");

    private View view = View.empty();
    private RootRotation loop = new RootRotation();

    RootRotationTest() {
        Cluster cluster = new Cluster("c", Version.NONE, AT, AT, ClusterSpec.initial(), OLD,
                false, List.of(), 24, 4789, new Cluster.JoinTokens("w1", "m1"),
                new Cluster.Signer("old secret", "oldest", Optional.empty()), "", Epoch.NONE,
                false);
        apply(new Change.Create(cluster.rotating(
                new Cluster.Rotation(NEW, "new secret", "cross", TOKENS))));
    }

    private void apply(Change... changes) {
        Store.Applied applied = Store.apply(view, view.index() + 1,
                new Command(AT, List.of(Transaction.of(List.of(changes)))));
        view = applied.view();
        for (StoreEvent event : applied.events()) {
            loop.onEvent(event, view);
        }
    }

    private void node(String id, Node.State state, String message, TlsInfo certified) {
        Node.Description unsaid = Node.Description.EMPTY;
        Node node = new Node(new NodeId(id), Version.NONE, AT, AT,
                new Node.Spec("", new TreeMap<>(), Node.Role.WORKER, Node.Availability.ACTIVE),
                new Node.Description(id, unsaid.platform(), unsaid.resources(), unsaid.engine(),
                        certified), new Node.Status(state, message, ""), Optional.empty());
        Optional<Node> old = view.node(node.id());
        apply(old.isEmpty() ? new Change.Create(node)
                : new Change.Update(node.withMeta(old.get().version(), AT, AT)));
    }

    private List<String> due() {
        return RootRotation.due(view).stream().map(NodeId::text).toList();
    }

    /// Returns the cluster after the loop's decision.
    private Cluster decided() {
        List<Transaction> wanted = loop.decide(view, new Moment(0, AT, new Random(1)));
        for (Transaction transaction : wanted) {
            apply(transaction.changes().toArray(Change[]::new));
        }
        return view.cluster().orElseThrow();
    }

    @Test
    void connectedNodesWithAnOldCertificateAreNotified() {
        node("a", Node.State.READY, "", OLD);
        node("b", Node.State.READY, "", BETWEEN);
        node("c", Node.State.DOWN, "heartbeat failure", OLD);
        node("d", Node.State.READY, "", TlsInfo.NONE);
        assertEquals(List.of("a", "d"), due());
    }

    @Test
    void notMoreThanThirtyAtATime() {
        for (int i = 10; i < 90; i++) {
            node("n" + i, Node.State.READY, "", OLD);
        }
        assertEquals(30, due().size());
        for (int i = 10; i < 20; i++) {
            node("n" + i, Node.State.READY, "", BETWEEN);
        }
        assertEquals("n20", due().getFirst());
        assertEquals(30, due().size());
    }

    @Test
    void oldRootIsKeptForOfflineNodes() {
        node("a", Node.State.READY, "", BETWEEN);
        node("b", Node.State.DOWN, "heartbeat failure", OLD);
        Cluster during = decided();
        assertEquals(BETWEEN, during.tlsInfo());
        assertEquals(true, during.rootRotationInProgress());
        assertEquals("w1", during.joinTokens().worker());
        apply(Change.Delete.of(view.node(new NodeId("b")).orElseThrow()));
        assertEquals(NEW, decided().tlsInfo(), "a node that was removed does not hold it up");
    }

    @Test
    void newRootReplacesTheOldOnceEveryNodeHasItsCertificate() {
        node("a", Node.State.READY, "", BETWEEN);
        node("gone", Node.State.DOWN, Phrases.LEFT, OLD);
        loop = new RootRotation();
        Cluster after = decided();
        assertEquals(NEW, after.tlsInfo());
        assertEquals(TOKENS, after.joinTokens());
        assertEquals(new Cluster.Signer("new secret", "cross", Optional.empty()), after.signer());
        assertEquals(false, after.rootRotationInProgress());
        assertEquals(List.of(), due());
        assertEquals(after, decided(), "and nothing more is to be done");
    }
}
