package swarm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import e2e.Lab;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.ca.SigningKey;
import swarm.core.api.Messages;
import swarm.core.api.Route;
import swarm.core.model.Cluster;
import swarm.core.model.NodeId;
import swarm.core.store.View;
import swarm.io.wire.Protocol;
import swarm.io.wire.RefusedException;
import swarm.node.membership.Credentials;
import swarm.node.membership.NodeFiles;

/// The keys on a lost disk give nothing after the steps of swarm-security(7).
class LostKeySlow {
    private final Path dir;
    private final LoopbackNode manager;
    private final LoopbackNode worker;
    /// What a copy of the worker's disk has.
    private final Credentials lost;
    private final SigningKey lostKey;

    LostKeySlow(@TempDir Path dir) throws IOException {
        this.dir = dir;
        manager = new LoopbackNode(dir.resolve("manager")).init();
        worker = new LoopbackNode(dir.resolve("worker")).joinAsWorker(manager);
        lost = new Credentials(worker.credentials().identity(),
                NodeFiles.readRoot(worker.dir.files()),
                worker.credentials().epochs(), worker.dir.files(), new SecureRandom());
        lostKey = lost.identity().key();
    }

    @AfterEach void stop() throws IOException {
        worker.close();
        manager.close();
    }

    private void removeWorker() throws IOException {
        manager.call("DELETE /nodes/" + lost.identity().node().nodeId() + "?force=1", "");
    }

    private void assertLostKeyIsRefused() throws IOException {
        assertEquals("", manager.certificateFor(lostKey));
        assertThrows(RefusedException.class,
                () -> manager.dialledWith(lost, Protocol.AGENT).close());
    }

    private void updateSwarm(String query, String fields) throws IOException {
        manager.call("POST /swarm/update?version=" + manager.cluster().version().index() + query,
                "{'Name':'default'" + fields + "}");
    }

    @Test void removedNodeIsRefusedAlsoAfterItsHostHasJoinedAgain() throws IOException {
        assertNotEquals("", manager.certificateFor(lostKey));
        removeWorker();
        assertLostKeyIsRefused();
        Lab.await("the worker has left", () -> worker.lifecycle.member().isEmpty());
        worker.joinAsWorker(manager);
        assertLostKeyIsRefused();
    }

    @Test void nodeThatLeftKeepsItsKeyOnlyUntilItIsRemoved() throws IOException {
        NodeId id = worker.id();
        assertEquals(id, worker.leave().joinAsWorker(manager).id());
        worker.leave();
        removeWorker();
        worker.joinAsManager(manager);
        assertLostKeyIsRefused();
    }

    @Test void newSwarmHasANewKey() throws IOException {
        assertEquals("", worker.leave().init().certificateFor(lostKey));
    }

    @Test void restoreDoesNotBringBackTheKeyOfARemovedNode() throws IOException {
        worker.leave();
        removeWorker();
        View backup = manager.view();
        manager.leave();
        worker.perform(new Route.Restore(worker.atOwnAddress(), backup));
        assertEquals("", worker.certificateFor(lostKey));
    }

    @Test void rotatedTokensAreRefusedAndTheirNodesStay() throws IOException {
        Cluster.JoinTokens old = manager.cluster().joinTokens();
        updateSwarm("&rotateWorkerToken=true&rotateManagerToken=true", "");
        assertNotEquals("", manager.certificateFor(lostKey));
        try (LoopbackNode other = new LoopbackNode(dir.resolve("other"))) {
            for (String token : List.of(old.worker(), old.manager())) {
                assertEquals(Messages.INVALID_TOKEN,
                        other.lifecycle.perform(other.joining(manager, token)).message());
            }
        }
    }

    @Test void certificateOfTheOldRootIsRefusedAfterTheRotation() throws IOException {
        manager.dialledWith(lost, Protocol.ASK).close();
        String oldRoot = manager.cluster().tlsInfo().trustRoot();
        updateSwarm("", ",'CAConfig':{'ForceRotate':1}");
        Lab.await("the rotation has ended",
                () -> !manager.cluster().tlsInfo().trustRoot().equals(oldRoot));
        assertThrows(IOException.class, () -> manager.dialledWith(lost, Protocol.ASK).close());
    }
}
