package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.api.ApiResponse;
import swarm.core.api.Messages;
import swarm.core.api.NodeAdmission;
import swarm.core.api.QuorumStatus;
import swarm.core.api.SwarmEvent;
import swarm.core.api.WriteOperation;
import swarm.core.api.WriteResult;
import swarm.core.dispatcher.AgentId;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.TestMessages;
import swarm.core.raft.Configuration;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.RaftEvent;
import swarm.core.store.Change;
import swarm.core.store.View;

/// Several managers together: who answers a request, how a write ends when the leader changes, and
/// how raft's membership follows the node records.
final class ManagerGroupTest {
    private static final Node.Availability ACTIVE = Node.Availability.ACTIVE;

    /// Sets the name of the node `id`, and answers with its previous name.
    private static WriteOperation rename(NodeId id, String name) {
        return (latestView, _) -> {
            Node node = latestView.node(id).orElseThrow();
            Node.Spec old = node.spec();
            return new WriteResult.Propose(List.of(new Change.Update(node.withSpec(
                    new Node.Spec(name, old.labels(), old.role(), old.availability())))),
                    ApiResponse.text(200, "{\"Before\":\"" + old.name() + "\"}"));
        };
    }

    /// When a leader is lost, thousands of agents may connect to a follower at once. The cost of
    /// redirecting one of them must not grow with their number.
    @Test void redirectOfAnAgentCostsTheSameInALargeSwarm() {
        long few = bytesToSendOn(20);
        long many = bytesToSendOn(1_000);
        assertTrue(many < 2 * few, many + " bytes, and " + few + " in a small swarm");
    }

    /// Returns the lowest memory use of several attempts, in bytes.
    private static long bytesToSendOn(int workers) {
        TestManagers managers = new TestManagers(2, 1_000_000);
        for (int i = 0; i < workers; i++) {
            managers.write(managers.leader(), "worker" + i, NodeAdmission.worker("w",
                    new NodeAdmission.Requester(new NodeId("worker" + i), managers.now), ACTIVE,
                    "10.1.0.1"));
        }
        managers.until(() -> managers.isSettled() && managers.leader()
                .machine.committed().nodes()
                .size() == workers + 2, "they are in");
        TestManager follower = managers.follower();
        ThreadMXBean memory = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 20; i++) {
            follower.mailbox.add(new ManagerInput.FromAgent(new AgentId(new NodeId("worker1"), "b"),
                    "10.1.0.1", TestMessages.heartbeat("s")));
            long before = memory.getCurrentThreadAllocatedBytes();
            follower.runRound(managers.now, TestManagers.BEGIN);
            least = Math.min(least, memory.getCurrentThreadAllocatedBytes() - before);
        }
        assertTrue(follower.outputs.getLast() instanceof ManagerOutput.SendToAgent);
        return least;
    }

    private static String name(TestManager manager) {
        return manager.machine.committed().node(SingleManager.NODE).orElseThrow().spec().name();
    }

    private static String body(TestManager manager, long token) {
        return manager.answer(token).map(output -> output instanceof ManagerOutput.Answer answer
                ? new String(answer.answer().body()).strip() : output.toString()).orElse("");
    }

    private static String answer(TestManager manager, long token) {
        return manager.reply(token).map(ApiResponse::message).orElse("");
    }

    private static Optional<ManagerOutput> namedLeader(long token, TestManager leader) {
        String addr = leader.machine.committed().node(leader.node).orElseThrow()
                .manager().orElseThrow().addr();
        return Optional.of(new ManagerOutput.NotLeader(token, addr));
    }

    /// The followers write new entries while the leader's disk does. All other messages and
    /// answers wait for the sync. F01, F03.
    @Test void onlyAppendEntriesAreSentBeforeTheSync() {
        TestManagers managers = new TestManagers(3, 10_000);
        TestManager leader = managers.leader();
        leader.sentBeforeSync.clear();
        long written = managers.write(leader, "r", rename(SingleManager.NODE, "a"));
        managers.until(() -> leader.status(written) == 200, "the write is acknowledged");
        assertFalse(leader.sentBeforeSync.isEmpty());
        assertTrue(managers.managers.stream().flatMap(each -> each.sentBeforeSync.stream())
                .allMatch(message -> message instanceof Message.Append));
    }

    @Test void followerSendsClientsToTheLeader() {
        TestManagers managers = new TestManagers(3, 10_000);
        TestManager follower = managers.follower();
        long written = managers.write(follower, "r", rename(SingleManager.NODE, "a"));
        long read = managers.read(follower);
        managers.run(1);
        assertEquals(namedLeader(written, managers.leader()), follower.answer(written));
        assertEquals(namedLeader(read, managers.leader()), follower.answer(read));
        assertEquals("", name(managers.leader()));
    }

    @Test void clientsWaitForALeaderAndAreRedirected() {
        TestManagers managers = new TestManagers(3, 10_000);
        managers.lost = message -> message instanceof Message.VoteRequest;
        managers.disconnected.add(managers.leader());
        managers.run(1_500);
        List<TestManager> left = managers.managers.stream()
                .filter(manager -> !managers.disconnected.contains(manager))
                        .toList();
        List<Long> written = left.stream().map(manager ->
                managers.write(manager, "r" + manager.node, rename(SingleManager.NODE, "a")))
                .toList();
        List<Long> read = left.stream().map(managers::read).toList();
        managers.run(1_500);
        for (int i = 0; i < 2; i++) {
            assertTrue(left.get(i).answer(written.get(i)).isEmpty());
            assertTrue(left.get(i).answer(read.get(i)).isEmpty());
        }
        managers.lost = _ -> false;
        TestManager next = managers.leader();
        int other = 1 - left.indexOf(next);
        managers.until(() -> left.get(other).answer(written.get(other)).isPresent()
                && left.get(other).answer(read.get(other)).isPresent(), "they are told");
        assertEquals(namedLeader(written.get(other), next),
                left.get(other).answer(written.get(other)));
        assertEquals(namedLeader(read.get(other), next), left.get(other).answer(read.get(other)));
        managers.until(() -> next.status(written.get(1 - other)) == 200, "the leader does it");
    }

    @Test void clientsGetAnErrorAfterFiveSecondsWithoutALeader() {
        TestManagers managers = new TestManagers(3, 10_000);
        managers.lost = message -> message instanceof Message.VoteRequest;
        managers.disconnected.add(managers.leader());
        managers.run(3_000);
        TestManager waiting = managers.managers.stream()
                .filter(manager -> !managers.disconnected.contains(manager))
                        .findFirst().orElseThrow();
        long written = managers.write(waiting, "r", rename(SingleManager.NODE, "a"));
        long read = managers.read(waiting);
        managers.run(5_000);
        assertEquals(List.of(Messages.NO_LEADER, Messages.NO_LEADER),
                List.of(answer(waiting, written), answer(waiting, read)));
    }

    @Test void writeIsDoneOnceAcrossAChangeOfLeader() {
        TestManagers managers = new TestManagers(3, 10_000);
        TestManager old = managers.leader();
        managers.disconnected.add(old);
        long first = managers.write(old, "r", rename(SingleManager.NODE, "a"));
        TestManager next = managers.leader();
        managers.until(() -> !TestManagers.isLeader(old), "the old leader gives up");
        assertTrue(old.answer(first).isEmpty(), "it may still be committed");
        long again = managers.write(next, "r", rename(SingleManager.NODE, "a"));
        managers.until(() -> next.status(again) == 200, "it is done by the next leader");
        managers.disconnected.clear();
        managers.until(() -> old.answer(first).isPresent(), "the first sender is answered");
        assertEquals("{\"Before\":\"\"}", body(old, first));
        assertEquals(body(next, again), body(old, first));
        managers.until(managers::isSettled, "all have it");
        managers.managers.forEach(manager -> assertEquals("a", name(manager)));
    }

    @Test void onlyALostWriteIsSentToAnotherManager() {
        TestManagers managers = new TestManagers(3, 10_000);
        TestManager old = managers.leader();
        managers.disconnected.add(old);
        List<Long> lost = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            lost.add(managers.write(old, "r" + i, rename(SingleManager.NODE, "a" + i)));
        }
        TestManager next = managers.leader();
        managers.until(() -> !TestManagers.isLeader(old), "the old leader gives up");
        lost.forEach(token -> assertTrue(old.answer(token).isEmpty()));
        managers.disconnected.clear();
        managers.until(() -> lost.stream().allMatch(token -> old.answer(token).isPresent()),
                "all are told, though the log is shorter now");
        lost.forEach(token -> assertEquals(namedLeader(token, next), old.answer(token)));
        assertEquals("", name(next));
    }

    @Test void managersAreReachableOnceTheyVote() {
        TestManagers managers = new TestManagers(1, 10_000);
        managers.lost = message -> message instanceof Message.Append append
                && !append.entries().isEmpty();
        TestManager second = managers.join("node2", "10.0.0.2:2377");
        TestManager leader = managers.leader();
        managers.until(() -> !leader.machine.configuration().learners().isEmpty(), "it learns");
        managers.run(500);
        assertEquals(List.of(SingleManager.MEMBER), leader.machine.configuration().voters());
        assertFalse(facts(managers, leader).reachable().get(second.node));
        managers.lost = _ -> false;
        managers.until(managers::isSettled, "it votes");
        assertTrue(facts(managers, leader).reachable().get(second.node));
    }

    private static QuorumStatus facts(TestManagers managers, TestManager leader) {
        long token = managers.read(leader);
        managers.until(() -> leader.answer(token).isPresent(), "the read is answered");
        return ((ManagerOutput.ReadView) leader.answer(token).orElseThrow()).quorum();
    }

    @Test void managerThatLeftIsNotAMember() {
        TestManagers managers = new TestManagers(3, 10_000);
        TestManager leader = managers.leader();
        long left = managers.write(leader, "r", managers.leave(managers.follower()));
        managers.until(() -> leader.status(left) == 202
                && leader.machine.configuration().voters().size() == 2, "it is removed");
        managers.until(managers::isSettled, "the others go on");
    }

    @Test void leaderThatLeavesTransfersTheLeadershipAndIsRemoved() {
        TestManagers managers = new TestManagers(3, 10_000);
        TestManager leader = managers.leader();
        long left = managers.write(leader, "r", managers.leave(leader));
        managers.until(() -> leader.status(left) == 202
                && !TestManagers.isLeader(leader), "it goes");
        TestManager next = managers.leader();
        assertFalse(next.machine.configuration().contains(leader.member));
        managers.until(managers::isSettled, "the others go on");
    }

    @Test void membershipChangeThatBreaksTheQuorumWaits() {
        TestManagers managers = new TestManagers(3, 10_000);
        TestManager leader = managers.manager(1);
        managers.disconnected.add(managers.manager(3));
        managers.run(3_000);
        long left = managers.write(leader, "r", managers.leave(managers.manager(2)));
        managers.until(() -> leader.status(left) == 202, "the row is changed");
        managers.run(3_000);
        assertTrue(TestManagers.isLeader(leader), "the quorum is lost");
        assertEquals(3, leader.machine.configuration().voters().size());
        managers.disconnected.clear();
        managers.until(managers::isSettled, "it is removed when the third is back");
    }

    @Test void demotionDoesNotCountAManagerThatJustDied() {
        TestManagers managers = new TestManagers(3, 10_000);
        TestManager leader = managers.manager(1);
        managers.disconnected.add(managers.manager(3));
        managers.write(leader, "r", role(managers.manager(2).node, Node.Role.WORKER));
        managers.run(3_000);
        assertTrue(TestManagers.isLeader(leader), "the quorum is lost");
        assertEquals(3, leader.machine.configuration().voters().size());
        managers.disconnected.clear();
        managers.until(managers::isSettled, "it is removed when the third is back");
    }

    @Test void nodeRecordKeepsItsRaftMemberUntilRaftHasRemovedIt() {
        TestManagers managers = new TestManagers(3, 10_000);
        TestManager leader = managers.manager(1);
        TestManager demoted = managers.manager(3);
        managers.disconnected.add(managers.manager(2));
        managers.run(3_000);
        managers.write(leader, "r", role(demoted.node, Node.Role.WORKER));
        managers.run(3_000);
        assertTrue(joinRaft(leader, demoted).isPresent(), "without its vote there is no majority");
        assertTrue(leader.machine.configuration().isVoter(demoted.member));
        managers.disconnected.clear();
        managers.until(() -> joinRaft(managers.leader(), demoted)
                .isEmpty(), "the seat is taken");
        assertFalse(managers.leader().machine.configuration().contains(demoted.member));
    }

    @Test void demotedLeaderIsRemovedFromRaftToo() {
        TestManagers managers = new TestManagers(3, 10_000);
        TestManager leader = managers.leader();
        managers.write(leader, "r", role(leader.node, Node.Role.WORKER));
        managers.until(() -> !TestManagers.isLeader(leader)
                && joinRaft(managers.leader(), leader).isEmpty(),
                "the next leader takes it");
        assertFalse(managers.leader().machine.configuration().contains(leader.member));
    }

    @Test void removedMemberLetsNoRequestWait() {
        TestManagers managers = new TestManagers(3, 10_000);
        for (TestManager demoted : List.of(managers.follower(), managers.leader())) {
            managers.write(managers.leader(), demoted.node.text(),
                    role(demoted.node, Node.Role.WORKER));
            managers.run(3_000);
            long read = managers.read(demoted);
            managers.run(1);
            assertEquals(Optional.of(new ManagerOutput.NotLeader(read, "")), demoted.answer(read));
        }
    }

    @Test void twoManagersAreDemotedAtOnceAndTheLastOneLeads() {
        TestManagers managers = new TestManagers(3, 10_000);
        TestManager leader = managers.leader();
        managers.write(leader, "a", role(managers.manager(1).node, Node.Role.WORKER));
        managers.write(leader, "b", role(managers.manager(2).node, Node.Role.WORKER));
        managers.until(() -> managers.leader().equals(managers.manager(3))
                && managers.leader().machine.configuration().voters().size() == 1
                && joinRaft(managers.manager(3), managers.manager(1)).isEmpty()
                && joinRaft(managers.manager(3), managers.manager(2))
                .isEmpty(), "one is left");
    }

    private static Optional<Node.Manager> joinRaft(TestManager asked, TestManager of) {
        return asked.machine.committed().node(of.node).flatMap(Node::manager);
    }

    private static WriteOperation role(NodeId id, Node.Role role) {
        return (latestView, _) -> {
            Node node = latestView.node(id).orElseThrow();
            return new WriteResult.Propose(List.of(new Change.Update(node.withSpec(new Node.Spec(
                    node.spec().name(), node.spec().labels(), role,
                    node.spec().availability())))), ApiResponse.empty(200));
        };
    }

    @Test void newRaftMemberOfANodeReplacesItsOldOneWithoutAFourthVoter() {
        TestManagers managers = new TestManagers(3, 10_000);
        TestManager dead = managers.manager(3);
        managers.disconnected.add(dead);
        TestManager reborn = managers.join("node3", "10.0.0.3:2377");
        managers.until(managers::isSettled, "it votes under its new number");
        Configuration now = managers.leader().machine.configuration();
        assertTrue(now.isVoter(reborn.member) && !now.contains(dead.member));
        assertTrue(managers.managers.stream().flatMap(manager -> manager.events.stream())
                .noneMatch(event -> event instanceof RaftEvent.ConfigurationChanged(
                        long _, Configuration was) && was.voters().size() > 3));
    }

    @Test void learnerIsGivenTheStateByASnapshotAndRefusesADamagedOne() {
        TestManagers managers = new TestManagers(1, 50);
        TestManager leader = managers.leader();
        for (int i = 0; i < 700; i++) {
            managers.write(leader, "w" + i, rename(SingleManager.NODE, "name" + i));
        }
        managers.until(() -> name(leader).equals("name699"), "all is written");
        managers.damagesSnapshots = true;
        TestManager fresh = managers.join("node2", "10.0.0.2:2377");
        managers.until(() -> fresh.snapshotsReceived == 1, "a snapshot comes");
        assertEquals(View.empty().index(), fresh.machine.committed().index());
        fresh.damagesSnapshots = false;
        managers.until(managers::isSettled, "it votes");
        assertEquals(2, fresh.snapshotsReceived);
        assertEquals(0, fresh.snapshotsTaken, "a snapshot of what came as one");
        assertEquals("name699", name(fresh));
        long index = leader.machine.committed().index();
        managers.write(leader, "last", rename(SingleManager.NODE, "z"));
        managers.until(() -> name(fresh).equals("z"), "the log goes on behind the snapshot");
        assertTrue(fresh.machine.committed().index() > index);
    }

    @Test void everyManagerReportsEachChangeOnceExceptThoseOfASnapshot() {
        TestManagers managers = new TestManagers(1, 50);
        TestManager leader = managers.leader();
        for (int i = 0; i < 700; i++) {
            managers.write(leader, "w" + i, rename(SingleManager.NODE, "name" + i));
        }
        managers.until(() -> name(leader).equals("name699"), "all is written");
        TestManager fresh = managers.join("node2", "10.0.0.2:2377");
        managers.until(managers::isSettled, "it votes");
        managers.write(leader, "last", rename(SingleManager.NODE, "z"));
        managers.until(() -> name(fresh).equals("z"), "it follows the log");
        long index = fresh.machine.committed().index();
        List<SwarmEvent> all = leader.swarmEvents(index);
        List<SwarmEvent> late = fresh.swarmEvents(index);
        assertEquals(1, fresh.snapshotsReceived);
        assertEquals(701, all.stream().filter(event -> event.action().equals("update")
                && event.id().equals(SingleManager.NODE.text())).count());
        assertEquals(all.subList(all.size() - late.size(), all.size()), late);
        assertEquals("z", late.getLast().attributes().get("name"));
    }

    @Test void writeAtAnOldLeaderIsAnsweredFromASnapshot() {
        TestManagers managers = new TestManagers(3, 50);
        TestManager old = managers.leader();
        managers.disconnected.add(old);
        long first = managers.write(old, "r", rename(SingleManager.NODE, "a"));
        long lost = managers.write(old, "q", rename(SingleManager.NODE, "b"));
        TestManager next = managers.leader();
        managers.write(next, "r", rename(SingleManager.NODE, "a"));
        for (int i = 0; i < 700; i++) {
            managers.write(next, "w" + i, rename(SingleManager.NODE, "name" + i));
        }
        managers.until(() -> name(next).equals("name699"), "all is written");
        managers.lost = message -> message instanceof Message.Append
                && old.snapshotsReceived > 0;
        managers.disconnected.clear();
        managers.until(() -> old.answer(first).isPresent() && old.answer(lost).isPresent(),
                "both are told");
        assertEquals(1, old.snapshotsReceived);
        assertEquals("{\"Before\":\"\"}", body(old, first));
        assertEquals(namedLeader(lost, next), old.answer(lost));
    }

    @Test void followersTakeSnapshotsToo() {
        TestManagers managers = new TestManagers(3, 20);
        for (int i = 0; i < 60; i++) {
            managers.write(managers.leader(), "w" + i,
                    rename(SingleManager.NODE, "name" + i));
        }
        managers.until(() -> managers.managers.stream().allMatch(manager ->
                name(manager).equals("name59")), "all have it");
        managers.managers.forEach(manager -> assertTrue(manager.snapshot().index() >= 20));
    }

    @Test void leadershipIsTransferred() {
        TestManagers managers = new TestManagers(3, 10_000);
        TestManager old = managers.leader();
        TestManager other = managers.follower();
        long idle = managers.transferLeadership(other);
        long token = managers.transferLeadership(old);
        managers.until(() -> old.status(token) == 200 && other.status(idle) == 200,
                "it is done");
        assertFalse(TestManagers.isLeader(old));
        TestManager next = managers.leader();
        assertFalse(next.equals(old));
        long written = managers.write(old, "r", rename(SingleManager.NODE, "a"));
        managers.until(() -> old.answer(written).isPresent(), "the old leader follows");
        assertEquals(namedLeader(written, managers.leader()), old.answer(written));
    }

    @Test void onlyManagerCannotTransferTheLeadership() {
        TestManagers managers = new TestManagers(1, 10_000);
        long token = managers.transferLeadership(managers.leader());
        managers.run(1);
        assertEquals(200, managers.leader().status(token));
        assertTrue(TestManagers.isLeader(managers.manager(1)));
    }

    @Test void failedTransferIsReportedAndNoRequestIsLost() {
        TestManagers managers = new TestManagers(3, 10_000);
        TestManager leader = managers.leader();
        managers.lost = message -> message instanceof Message.Append append
                && !append.entries().isEmpty();
        long before = managers.write(leader, "r1", rename(SingleManager.NODE, "a"));
        managers.run(1);
        long token = managers.transferLeadership(leader);
        managers.run(1);
        leader.mailbox.add(new ManagerInput.FromAgent(SingleManager.AGENT, "127.0.0.1",
                new AgentMessage.Register(leader.machine.committed().nodes().getFirst()
                        .description())));
        managers.run(1);
        long during = managers.write(leader, "r2", rename(SingleManager.NODE, "b"));
        managers.until(() -> leader.status(token) == 503, "the hand-over fails");
        managers.lost = _ -> false;
        managers.until(() -> leader.status(before) == 200 && leader.status(during) == 200,
                "the same leader goes on");
        managers.until(() -> leader.machine.committed().node(SingleManager.NODE).orElseThrow()
                .status()
                .state() == Node.State.READY, "what the dispatcher had decided is done");
        assertEquals(1, leader.termsLed());
    }

    @Test void newManagerAtTheAddressOfADeadOneReplacesIt() {
        TestManagers managers = new TestManagers(3, 10_000);
        TestManager dead = managers.manager(3);
        managers.disconnected.add(dead);
        managers.until(() -> managers.leader().machine.committed().node(dead.node)
                .orElseThrow()
                .status().state() == Node.State.DOWN, "it is down");
        TestManager fresh = managers.join("other", "10.0.0.3:2377");
        managers.until(managers::isSettled, "it votes");
        List<MemberId> voters = managers.leader().machine.configuration().voters();
        assertTrue(voters.contains(fresh.member) && !voters.contains(dead.member));
        assertEquals(3, voters.size());
    }

    @Test void workersRecordHasNoRaftMember() {
        TestManagers managers = new TestManagers(1, 10_000);
        TestManager leader = managers.leader();
        long token = managers.write(leader, "r",
                NodeAdmission.worker("w", new NodeAdmission.Requester(new NodeId("worker"), 1),
                        ACTIVE, "10.0.0.9"));
        managers.until(() -> leader.status(token) == 200, "it is in");
        managers.run(1_000);
        assertEquals(List.of(), leader.machine.configuration().learners());
    }
}
