package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.Cluster;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.store.Change;
import swarm.json.Json;

/// How joining and leaving change the node records, and who may do it.
final class NodeAdmissionTest {
    private static final String WORKER = TestSwarm.TOKEN + "1".repeat(25);
    private static final String MANAGER = TestSwarm.TOKEN + "2".repeat(25);
    private static final NodeId NEW = new NodeId("0".repeat(24) + "1");
    private static final NodeId LEADER = new NodeId("v0ye4qvxquyrb0qj97oy8rjgq");
    private static final NodeId HEARD = new NodeId("ih2hagonksxov2p84svgwv925");
    private static final String ADDR = "10.78.0.12:2377";
    private static final Node.Availability ACTIVE = Node.Availability.ACTIVE;

    private final TestSwarm swarm = new TestSwarm();

    private Node node(NodeId id) {
        return swarm.view().node(id).orElseThrow();
    }

    private int refused(WriteOperation operation, String words) {
        ApiResponse answer = swarm.write(operation);
        String text = new String(answer.body(), StandardCharsets.UTF_8);
        assertTrue(text.contains(words), text);
        return answer.status();
    }

    private void done(WriteOperation operation) {
        ApiResponse answer = swarm.write(operation);
        assertEquals(200, answer.status(), new String(answer.body(), StandardCharsets.UTF_8));
    }

    private static WriteOperation joinRaft(String token, NodeId id, long raftId, String addr) {
        return NodeAdmission.joinRaft(Optional.of(token), joined(id, 1),
                new Node.Manager(raftId, addr), ACTIVE);
    }

    /// A node that an operator has promoted becomes a raft member without a token.
    private static WriteOperation isNotRequested(NodeId id) {
        return NodeAdmission.joinRaft(Optional.empty(), joined(id, 1), new Node.Manager(9, ADDR),
                ACTIVE);
    }

    private static NodeAdmission.Requester joined(NodeId id, long ms) {
        return new NodeAdmission.Requester(id, ms);
    }

    @Test void tokenDecidesTheRole() {
        assertEquals(Optional.of(Node.Role.WORKER), NodeAdmission.roleOf(swarm.view(), WORKER));
        assertEquals(Optional.of(Node.Role.MANAGER), NodeAdmission.roleOf(swarm.view(), MANAGER));
        assertEquals(Optional.empty(), NodeAdmission.roleOf(swarm.view(), MANAGER + "2"));
        assertEquals(Optional.empty(), NodeAdmission.roleOf(swarm.view(), ""));
    }

    @Test void wrongTokenIsRefusedInDockersWords() {
        String words = "rpc error: code = InvalidArgument desc = "
                + "A valid join token is necessary to join this cluster";
        for (String token : new String[] {MANAGER, ""}) {
            assertEquals(400, refused(
                    NodeAdmission.worker(token, joined(NEW, 1), ACTIVE, "10.78.0.12"), words));
        }
        assertEquals(400, refused(joinRaft(WORKER, NEW, 9, ADDR), words));
        assertEquals(400, refused(isNotRequested(NEW), words));
        assertEquals(400,
                refused(isNotRequested(HEARD), words));
    }

    @Test void rotatedTokenIsRefused() {
        done(NodeAdmission.worker(WORKER, joined(NEW, 1), ACTIVE, "10.78.0.12"));
        Cluster cluster = swarm.view().cluster().orElseThrow();
        swarm.apply(new Change.Update(cluster.withJoinTokens(
                new Cluster.JoinTokens(MANAGER + "9", MANAGER))));
        assertEquals(400, refused(NodeAdmission.worker(WORKER, joined(NEW, 1), ACTIVE, "a"),
                "join token"));
    }

    @Test void clockThatIsOffByMoreThanAnHourIsReported() {
        Instant here = Instant.parse("2026-01-01T12:00:00Z");
        for (long minutes : new long[] {-60, 0, 60}) {
            assertEquals(Optional.empty(),
                    NodeAdmission.clockSkewError(here.plusSeconds(60 * minutes), here));
        }
        assertEquals("the clocks differ too much: this machine has 2026-01-01T13:01:00Z, the "
                + "manager 2026-01-01T12:00:00Z; correct the clock (for example with NTP)",
                NodeAdmission.clockSkewError(here.plusSeconds(3_660), here).orElseThrow());
        assertTrue(NodeAdmission.clockSkewError(here.minusSeconds(3_660), here).isPresent());
    }

    @Test void workerGetsANodeRecord() {
        done(NodeAdmission.worker(WORKER, joined(NEW, 1), Node.Availability.DRAIN, "10.78.0.12"));
        assertEquals(new Node.Spec("", new TreeMap<>(), Node.Role.WORKER,
                Node.Availability.DRAIN), node(NEW).spec());
        assertEquals(new Node.Status(Node.State.UNKNOWN, "", "10.78.0.12"), node(NEW).status());
        assertEquals(Optional.empty(), node(NEW).manager());
    }

    @Test void machineThatComesBackKeepsWhatOperatorsSetAndIsWaitedFor() {
        TreeMap<String, String> labels = new TreeMap<>();
        labels.put("zone", "a");
        swarm.apply(new Change.Update(node(HEARD).withSpec(
                new Node.Spec("name", labels, Node.Role.WORKER, ACTIVE))));
        done(NodeAdmission.leave(joined(HEARD, 1)));
        done(NodeAdmission.worker(WORKER, joined(HEARD, 2), Node.Availability.PAUSE, "10.78.0.99"));
        assertEquals(new Node.Spec("name", labels, Node.Role.WORKER, Node.Availability.PAUSE),
                node(HEARD).spec());
        assertEquals(new Node.Status(Node.State.UNKNOWN, "", "10.78.0.99"), node(HEARD).status());
        assertEquals("node2", node(HEARD).description().hostname());
    }

    @Test void managerCannotRejoinAsAWorker() {
        assertEquals(409, refused(
                NodeAdmission.worker(WORKER, joined(LEADER, 1), ACTIVE, "10.78.0.11"),
                "already a manager of this swarm"));
    }

    @Test void managerTokenAllowsToJoinRaft() {
        done(joinRaft(MANAGER, NEW, 9, ADDR));
        assertEquals(Node.Role.MANAGER, node(NEW).spec().role());
        assertEquals(Optional.of(new Node.Manager(9, ADDR)), node(NEW).manager());
        assertEquals("10.78.0.12", node(NEW).status().addr());
        done(joinRaft(MANAGER, NEW, 10, "[fd00::1]:2377"));
        assertEquals(Optional.of(new Node.Manager(10, "[fd00::1]:2377")), node(NEW).manager());
        assertEquals("fd00::1", node(NEW).status().addr());
    }

    @Test void nodeThatAnOperatorWantsAsAManagerNeedsNoToken() {
        Node.Spec spec = node(HEARD).spec();
        swarm.apply(new Change.Update(node(HEARD).withSpec(new Node.Spec(spec.name(),
                spec.labels(), Node.Role.MANAGER, spec.availability()))));
        done(isNotRequested(HEARD));
        assertEquals(Optional.of(new Node.Manager(9, ADDR)), node(HEARD).manager());
    }

    @Test void addressOfALiveManagerCannotBeReused() {
        done(joinRaft(MANAGER, HEARD, 9, ADDR));
        assertEquals(409, refused(joinRaft(MANAGER, NEW, 10, ADDR), HEARD.text()));
        swarm.apply(new Change.Update(node(HEARD).withStatus(
                new Node.Status(Node.State.DOWN, "heartbeat failure", "10.78.0.12"))));
        done(joinRaft(MANAGER, NEW, 10, ADDR));
        assertEquals(Optional.of(new Node.Manager(10, ADDR)), node(NEW).manager());
        assertEquals(Optional.empty(), node(HEARD).manager());
        assertEquals(Node.Role.WORKER, node(HEARD).spec().role());
    }

    @Test void managerThatMovesToTheAddressOfAnotherDoesNotDemoteIt() {
        done(joinRaft(MANAGER, HEARD, 9, ADDR));
        done(joinRaft(MANAGER, NEW, 10, "10.78.0.99:2377"));
        swarm.apply(new Change.Update(node(HEARD).withStatus(
                new Node.Status(Node.State.DOWN, "heartbeat failure", "10.78.0.12"))));
        done(joinRaft(MANAGER, NEW, 10, ADDR));
        assertEquals(Optional.of(new Node.Manager(10, ADDR)), node(NEW).manager());
        assertEquals(Optional.of(new Node.Manager(9, ADDR)), node(HEARD).manager());
    }

    @Test void nodeThatLeftIsDownAndNoRaftMemberUntilItIsRemoved() {
        done(joinRaft(MANAGER, NEW, 9, ADDR));
        for (int asked = 0; asked < 2; asked++) {
            assertEquals(202, swarm.write(NodeAdmission.leave(joined(NEW, 1))).status());
            assertEquals(Optional.of(new Node.Manager(9, ADDR)), node(NEW).manager());
            assertEquals(Node.Role.WORKER, node(NEW).spec().role());
        }
        swarm.apply(new Change.Update(node(NEW).withManager(Optional.empty())));
        done(NodeAdmission.leave(joined(NEW, 1)));
        assertEquals(new Node.Status(Node.State.DOWN, "node left the swarm", "10.78.0.12", true,
                Optional.empty()), node(NEW).status());
        assertEquals(200, swarm.ask("DELETE", "/nodes/" + NEW, "", "").status());
        done(NodeAdmission.leave(joined(NEW, 1)));
    }

    @Test void requestOfAnEarlierMembershipIsRefused() {
        done(NodeAdmission.worker(WORKER, joined(NEW, 5), ACTIVE, "10.78.0.12"));
        done(NodeAdmission.leave(joined(NEW, 4)));
        assertEquals(Node.State.UNKNOWN, node(NEW).status().state());
        assertEquals(400, refused(NodeAdmission.worker(WORKER, joined(NEW, 4), ACTIVE, "a"),
                "if its clock was set back"));
        WriteOperation late = NodeAdmission.joinRaft(Optional.of(MANAGER), joined(NEW, 4),
                new Node.Manager(9, ADDR), ACTIVE);
        assertEquals(400, refused(late, "joined 1970-01-01T00:00:00.005Z, request"));
        assertEquals(Optional.empty(), node(NEW).manager());
        done(NodeAdmission.joinRaft(Optional.of(MANAGER), joined(NEW, 6),
                new Node.Manager(10, ADDR), ACTIVE));
        done(NodeAdmission.leave(joined(NEW, 5)));
        assertEquals(Node.Role.MANAGER, node(NEW).spec().role());
    }

    @Test void repeatedJoinAfterALeaveIsRefused() {
        WriteOperation join = NodeAdmission.worker(WORKER, joined(NEW, 5), ACTIVE, "10.78.0.12");
        done(join);
        done(join);
        done(NodeAdmission.leave(joined(NEW, 5)));
        assertEquals(400, refused(join, "correct it, then join again"));
        assertTrue(node(NEW).left());
    }

    @Test void lastManagerDoesNotLeave() {
        assertEquals(503, refused(NodeAdmission.leave(joined(LEADER, 1)),
                "Removing the last manager"));
    }

    @Test void managerDoesNotLeaveIfTheOtherIsBehind() {
        done(joinRaft(MANAGER, NEW, 9, ADDR));
        assertEquals(202, swarm.write(NodeAdmission.leave(joined(NEW, 1))).status());
        assertEquals(503, refused(NodeAdmission.leave(joined(LEADER, 1)),
                "Removing the last manager"));
    }

    @Test void managerByAnOperatorsWishKeepsItsAvailability() {
        swarm.apply(new Change.Update(node(HEARD).withSpec(new Node.Spec("",
                new TreeMap<>(), Node.Role.MANAGER, Node.Availability.DRAIN))));
        done(isNotRequested(HEARD));
        assertEquals(Node.Availability.DRAIN, node(HEARD).spec().availability());
    }

    private ApiResponse role(NodeId id, String role) {
        return swarm.ask("POST", "/nodes/" + id + "/update?version="
                + node(id).version().index(), "", "{\"Role\":\"" + role
                + "\",\"Availability\":\"active\"}");
    }

    private void notDemoted(NodeId id, String why) {
        ApiResponse answer = role(id, "worker");
        assertEquals("400 rpc error: code = FailedPrecondition desc = " + why,
                answer.status() + " " + answer.message());
        assertEquals(Node.Role.MANAGER, node(id).spec().role());
    }

    private void state(NodeId id, Node.State state) {
        swarm.apply(new Change.Update(node(id).withStatus(new Node.Status(state, "", "a"))));
    }

    @Test void roleIsWhatAnOperatorWantsAndRaftMembershipFollows() {
        assertEquals(200, role(HEARD, "manager").status());
        assertEquals(Node.Role.MANAGER, node(HEARD).spec().role());
        assertEquals(Optional.empty(), node(HEARD).manager());
        assertEquals(200, role(HEARD, "worker").status());
        done(joinRaft(MANAGER, HEARD, 9, ADDR));
        assertEquals(200, role(HEARD, "worker").status());
        assertEquals(Optional.of(new Node.Manager(9, ADDR)), node(HEARD).manager());
    }

    @Test void removalOfADemotedNodeIsPutOffUntilRaftHasRemovedIt() {
        done(joinRaft(MANAGER, HEARD, 9, ADDR));
        role(HEARD, "worker");
        String target = "/nodes/" + HEARD + "?force=1";
        assertEquals(ApiResponse.NOT_YET, swarm.ask("DELETE", target, "", "").status());
        swarm.apply(new Change.Update(node(HEARD).withManager(Optional.empty())));
        assertEquals(200, swarm.ask("DELETE", target, "", "").status());
    }

    @Test void promotionIsPendingUntilTheNodeVotesOrIsDown() {
        role(HEARD, "manager");
        NodeUpdate update = new NodeUpdate(HEARD.text(), node(HEARD).spec(), node(HEARD).version());
        assertFalse(update.awaitsRole(swarm.view(), LEADER), "it has that role already");
        done(isNotRequested(HEARD));
        assertTrue(update.isRolePending(swarm.view(), _ -> false));
        assertFalse(update.isRolePending(swarm.view(), raftId -> raftId == 9));
        state(HEARD, Node.State.DOWN);
        assertFalse(update.isRolePending(swarm.view(), _ -> false));
    }

    @Test void demotionThatRaftHasNotFollowedIsAWarning() {
        done(joinRaft(MANAGER, HEARD, 9, ADDR));
        assertEquals(200, role(HEARD, "worker").status());
        Json.Obj info = SystemInfo.manager(Json.obj(), swarm.view(), swarm.quorum(), ADDR);
        assertTrue(info.obj("Swarm").arr("Warnings").getFirst().asStr()
                .contains("is demoted, but still counts for the quorum"), info::text);
    }

    @Test void demotionThatLeavesNoMajorityOfReachableManagersIsRefused() {
        notDemoted(LEADER, "attempting to demote the last manager of the swarm");
        assertEquals(200, role(HEARD, "manager").status());
        String quorum = "can't remove member from the raft: this would result in a loss of quorum";
        notDemoted(LEADER, quorum);
        done(joinRaft(MANAGER, HEARD, 9, ADDR));
        done(joinRaft(MANAGER, NEW, 10, "10.78.0.13:2377"));
        state(NEW, Node.State.DOWN);
        notDemoted(HEARD, quorum);
        assertEquals(200, role(NEW, "worker").status());
        assertEquals(200, role(HEARD, "worker").status());
        notDemoted(LEADER, "attempting to demote the last manager of the swarm");
    }
}
