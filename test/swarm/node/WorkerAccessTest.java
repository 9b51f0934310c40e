package swarm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static swarm.node.LoopbackNode.request;

import e2e.OccupiedAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.ca.SigningKey;
import swarm.core.api.ApiResponse;
import swarm.core.api.Messages;
import swarm.core.model.Node;
import swarm.core.model.TaskId;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.io.wire.Protocol;
import swarm.io.wire.RefusedException;

/// A manager refuses the requests that a worker's own daemon would never send.
class WorkerAccessTest {
    private static LoopbackNode manager;
    private static LoopbackNode worker;

    @BeforeAll static void start(@TempDir Path dir) throws IOException {
        manager = new LoopbackNode(dir.resolve("manager")).init();
        worker = new LoopbackNode(dir.resolve("worker")).joinAsWorker(manager);
    }

    @AfterAll static void stop() throws IOException {
        worker.close();
        manager.close();
    }

    private static ApiResponse answer(LoopbackNode caller, Protocol protocol, RpcRequest request)
            throws IOException {
        return assertInstanceOf(RpcReply.Result.class,
                manager.reply(caller.credentials(), protocol, request)).response();
    }

    private static void assertRefused(String reason, RpcRequest request) throws IOException {
        ApiResponse response = answer(worker, Protocol.ASK, request);
        assertTrue(response.status() >= 400, request.toString());
        assertEquals(reason, response.message());
    }

    private static Node record() {
        return manager.view().node(worker.id()).orElseThrow();
    }

    @Test void workerCannotSendApiRequests() throws IOException {
        for (String line : List.of("GET /swarm", "GET /secrets", "GET /swarm/unlockkey")) {
            RpcRequest read = new RpcRequest.Forward("read", request(line, ""));
            assertEquals(200, answer(manager, Protocol.ASK, read).status());
            assertRefused("this node is not a manager", read);
        }
    }

    @Test void workerCannotReachTheContainersOfOtherNodes() throws IOException {
        assertRefused("this node is not a manager", new RpcRequest.ReachContainer(manager.id()));
    }

    @Test void workerCannotReadTheLog() {
        assertEquals("this node is not a manager", assertThrows(RefusedException.class,
                () -> manager.dialledWith(worker.credentials(), Protocol.RAFT).close())
                .getMessage().replaceFirst(".*: ", ""));
    }

    @Test void workerCannotSetItsLabelsOrRole() throws IOException {
        Node.Spec before = record().spec();
        assertRefused("this node is not a manager", new RpcRequest.Forward("write", request(
                "POST /nodes/" + worker.id().text() + "/update?version="
                        + record().version().index(),
                "{'Role':'manager','Availability':'active','Labels':{'trusted':'yes'}}")));
        for (String token : List.of("", manager.cluster().joinTokens().worker())) {
            assertRefused(Messages.INVALID_TOKEN, joinRaft(token, worker.address));
        }
        assertEquals(before, record().spec());
    }

    @Test void leaderDialsNoAddressForANodeThatMayNotBecomeAManager() throws IOException {
        try (OccupiedAddress address = new OccupiedAddress()) {
            assertRefused(Messages.INVALID_TOKEN,
                    joinRaft(manager.cluster().joinTokens().worker(), address.text()));
            assertFalse(address.wasDialled());
        }
    }

    private static RpcRequest joinRaft(String token, String address) {
        return new RpcRequest.JoinRaft(token,
                LoopbackNode.signingRequest(worker.credentials().identity().key()),
                new Node.Manager(7, address), Node.Availability.ACTIVE,
                worker.member().state().joinedMs());
    }

    @Test void workerGetsNoImageThatItsTasksDoNotUse() throws IOException {
        manager.call("POST /services/create", "{'Name':'web','TaskTemplate':{'ContainerSpec':{"
                + "'Image':'private'},'Placement':{'Constraints':['node.role==manager']}}}");
        String reason = "no task of this node has the image private";
        assertRefused(reason, new RpcRequest.FindImage("private"));
        assertRefused(reason, new RpcRequest.PullImage("private"));
    }

    @Test void workerGetsNoVolumeWithoutAMove() throws IOException {
        assertRefused("no move brings volume rows to this node",
                new RpcRequest.PullVolume(new TaskId("task"), "rows", Optional.empty()));
    }

    @Test void workersOwnDaemonAnswersNoRequestAboutTheSwarm() throws IOException {
        assertEquals(Messages.WORKER, worker.answer(request("GET /swarm", "")).message());
    }

    @Test void clientWithoutACertificateCanOnlyAskForOne() throws IOException {
        assertEquals("only a member may ask this", answer(manager, Protocol.JOIN,
                new RpcRequest.Forward("read", request("GET /swarm", ""))).message());
        assertEquals("", manager.certificateFor(SigningKey.generate(new SecureRandom())));
    }
}
