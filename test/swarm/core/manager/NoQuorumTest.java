package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.api.ApiResponse;
import swarm.core.api.Messages;
import swarm.core.api.NodeUpdate;
import swarm.core.api.QuorumStatus;
import swarm.core.api.WriteOperation;
import swarm.core.api.WriteResult;
import swarm.core.model.Node;
import swarm.core.store.Change;
import swarm.runtime.NodeTimeouts;

/// The quorum is lost: the messages of the remaining managers, their timing, and the
/// managers that they name.
final class NoQuorumTest {
    private final TestManagers managers = new TestManagers(3, 10_000);

    private static final WriteOperation RENAME = (latestView, _) -> {
        Node node = latestView.node(SingleManager.NODE).orElseThrow();
        Node.Spec old = node.spec();
        return new WriteResult.Propose(List.of(new Change.Update(node.withSpec(new Node.Spec("new",
                old.labels(), old.role(), old.availability())))), ApiResponse.empty(200));
    };

    private static String name(TestManager manager) {
        return manager.machine.committed().node(SingleManager.NODE).orElseThrow().spec().name();
    }

    private static String answer(TestManager manager, long token) {
        return manager.reply(token).map(ApiResponse::message).orElse("");
    }

    private void stopAllBut(TestManager left) {
        managers.managers.stream().filter(manager -> !manager.equals(left))
                .forEach(managers.disconnected::add);
    }

    /// Returns the answer to a client's request that is made now and answered at once.
    private String message(TestManager manager) {
        long token = managers.read(manager);
        managers.run(1);
        return answer(manager, token);
    }

    private QuorumStatus staleRead(TestManager manager) {
        long token = managers.staleRead(manager);
        managers.run(1);
        return ((ManagerOutput.ReadView) manager.answer(token).orElseThrow()).quorum();
    }

    private static void assertNames(String message, TestManager left, List<TestManager> all) {
        assertTrue(message.startsWith(Messages.NO_LEADER + " Missing: "), message);
        all.forEach(manager -> assertEquals(!manager.equals(left),
                message.contains("(" + manager.node + ", ") , message));
        assertTrue(
                message.endsWith("2 of 3 managers are needed, 1 is online. Restart the daemon on "
                + "at least 1 of the missing managers; if they are lost for good, run "
                + "`swarm init "
                + "--force-new-cluster` here: the swarm goes on with this manager alone."),
                message);
    }

    /// These managers have no agents, so their nodes are not ready, as just after a reboot.
    @Test void demotionCountsTheManagersThatRaftHears() {
        managers.disconnected.add(managers.managers.get(1));
        managers.run(5_000);
        assertEquals(400, demote(managers.managers.get(2)));
        managers.disconnected.clear();
        managers.run(1_000);
        assertEquals(200, demote(managers.managers.get(2)));
    }

    @Test void demotionWaitsForAManagerThatHasJustFallenSilent() {
        managers.disconnected.add(managers.managers.get(1));
        managers.run(600);
        assertEquals(ApiResponse.NOT_YET, demote(managers.managers.get(2)));
        managers.run(2_000);
        assertEquals(400, demote(managers.managers.get(2)));
    }

    @Test void newLeaderDoesNotRefuseADemotionBeforeAllCouldReply() {
        TestManager first = managers.leader();
        managers.run(10_000);
        TestManager slow = managers.managers.get(2);
        managers.disconnected.add(slow);
        managers.write(first, "r", RENAME);
        managers.run(20);
        managers.transferLeadership(first);
        managers.until(() -> TestManagers.isLeader(managers.managers.get(1)), "the second leads");
        assertEquals(ApiResponse.NOT_YET, demote(first));
        managers.disconnected.clear();
        managers.run(500);
        assertEquals(200, demote(first));
    }

    @Test void noManagerIsMissingBeforeItWasDialed() {
        TestManager killed = managers.follower();
        stopAllBut(killed);
        TestManager starved = managers.restart(killed);
        starved.mailbox.clear();
        managers.run(30_000);
        assertEquals(Messages.NO_LEADER, staleRead(starved).problem().orElseThrow().text());
        managers.disconnected.forEach(other ->
                starved.mailbox.add(new ManagerInput.LinkFailed(other.member)));
        assertNames(message(starved), starved, managers.managers);
    }

    @Test void remedyNamesUnlockIfTheManagersLock() {
        assertTrue(Messages.noQuorum(List.of("b"), 2, true).remedy().contains("`swarm unlock`"));
    }

    @Test void refusedLeaveOffersANewClusterOnlyWithoutAQuorum() {
        assertFalse(Messages.leavingManager(3, 1).contains("--force-new-cluster"));
        assertTrue(Messages.leavingManager(3, 0).contains("--force-new-cluster"));
    }

    private int demote(TestManager manager) {
        TestManager leader = managers.leader();
        Node node = leader.machine.committed().node(manager.node).orElseThrow();
        Node.Spec worker = new Node.Spec("", node.spec().labels(), Node.Role.WORKER,
                Node.Availability.ACTIVE);
        long token = managers.write(leader, "demote" + managers.now,
                new NodeUpdate(node.key(), worker, node.version()));
        managers.until(() -> leader.reply(token).isPresent(), "the demotion is answered");
        return leader.status(token);
    }

    @Test void leaderThatLosesItsFollowersNamesThemWithinTwoSeconds() {
        TestManager left = managers.leader();
        stopAllBut(left);
        managers.run(2_000);
        assertNames(message(left), left, managers.managers);
    }

    @Test void managersThatAreNamedAsMissingAreListedAsUnreachable() {
        TestManager left = managers.leader();
        stopAllBut(left);
        managers.until(() -> message(left).contains("Missing: "), "the quorum is lost");
        QuorumStatus status = staleRead(left);
        for (TestManager manager : managers.managers) {
            assertEquals(manager.equals(left), status.reachable().get(manager.node));
        }
    }

    @Test void followerThatIsLeftNamesTheOthersWithinTwoSeconds() {
        TestManager left = managers.follower();
        stopAllBut(left);
        managers.run(2_050);
        assertNames(message(left), left, managers.managers);
    }

    @Test void waitingRequestsAreAnsweredWhenTheQuorumIsLost() {
        TestManager left = managers.leader();
        stopAllBut(left);
        managers.until(() -> !TestManagers.isLeader(left), "it steps down");
        long written = managers.write(left, "r", RENAME);
        long read = managers.read(left);
        managers.run(1_000);
        assertNames(answer(left, written), left, managers.managers);
        assertNames(answer(left, read), left, managers.managers);
    }

    @Test void onlyWritesWaitForSilentManagers() {
        TestManager left = managers.leader();
        managers.useDefaultHeartbeat();
        stopAllBut(left);
        managers.run(10_000);
        long written = managers.write(left, "r", RENAME);
        assertNames(message(left), left, managers.managers);
        managers.run(5_000);
        assertEquals(Optional.empty(), left.answer(written));
    }

    @Test void deadLeaderDoesNotMeanALostQuorum() {
        TestManager dead = managers.leader();
        managers.disconnected.add(dead);
        List<TestManager> others = managers.managers.stream()
                .filter(manager -> !manager.equals(dead)).toList();
        long[] tokens = new long[1];
        managers.until(() -> {
            others.forEach(manager -> {
                tokens[0] = managers.read(manager);
                managers.run(5);
                assertFalse(manager.answer(tokens[0])
                        .filter(ManagerOutput.NoLeader.class::isInstance).isPresent());
            });
            return others.stream().anyMatch(TestManagers::isLeader);
        }, "another leads, and nobody was sent away meanwhile");
    }

    @Test void eachManagerIsNamedWithTheTimeOfItsLoss() {
        TestManager left = managers.leader();
        List<TestManager> others = managers.managers.stream()
                .filter(manager -> !manager.equals(left)).toList();
        managers.run(1_500 - managers.now % 1_000);
        String first = second();
        managers.disconnected.add(others.get(0));
        managers.run(20_000);
        String later = second();
        managers.disconnected.add(others.get(1));
        managers.run(60_000);
        String message = message(left);
        assertTrue(
                message.contains("(" + others.get(0).node + ", 10.0.0." + others.get(0).node.text()
                .charAt(4) + ":2377) since " + first), message);
        assertTrue(message.contains(") since " + later), message);
    }

    private String second() {
        return TestManagers.BEGIN.plusMillis(managers.now).truncatedTo(ChronoUnit.SECONDS)
                .toString();
    }

    @Test void rarelyHeardManagersAreNamedWithTheTimeOfTheLoss() {
        TestManager first = managers.leader();
        managers.disconnected.add(first);
        TestManager next = managers.leader();
        managers.disconnected.clear();
        managers.run(100_000);
        TestManager left = managers.managers.stream().filter(manager -> !manager.equals(first)
                && !manager.equals(next)).findFirst().orElseThrow();
        assertFalse(TestManagers.isLeader(left), "it has heard both only in the election");
        managers.run(1_500 - managers.now % 1_000);
        String lost = second();
        stopAllBut(left);
        managers.run(30_000);
        String message = message(left);
        assertTrue(message.contains("since " + lost), message);
        assertFalse(message.replace(lost, "").contains("T00:00:"), message);
    }

    @Test void refusedWriteIsNeverApplied() {
        for (TestManager left : List.of(managers.leader(), managers.follower())) {
            stopAllBut(left);
            managers.run(3_000);
            long refused = managers.write(left, "r", RENAME);
            managers.run(1);
            assertNames(answer(left, refused), left, managers.managers);
            managers.disconnected.clear();
            managers.until(managers::isSettled, "all are back");
            managers.run(30_000);
            managers.managers.forEach(manager -> {
                assertEquals("", name(manager));
                assertEquals(Optional.empty(), manager.machine.committed().answer("r"));
            });
        }
    }

    @Test void outcomeOfAnInterruptedWriteIsUnknown() {
        TestManager left = managers.leader();
        stopAllBut(left);
        long written = managers.write(left, "r", RENAME);
        managers.until(() -> left.reply(written).isPresent(), "it is answered");
        String message = answer(left, written);
        assertTrue(message.startsWith("the outcome of this request is unknown"), message);
        assertNames(message.substring(message.indexOf("The swarm")), left, managers.managers);
    }

    @Test void staleViewIsShownWithoutALeader() {
        TestManager left = managers.leader();
        assertEquals(Optional.empty(), staleRead(left).problem());
        String lost = second();
        stopAllBut(left);
        managers.run(30_000);
        QuorumStatus quorum = staleRead(left);
        assertNames(quorum.problem().orElseThrow().text(), left, managers.managers);
        assertEquals(Optional.empty(), quorum.leader());
        managers.managers.forEach(manager ->
                assertEquals(manager.equals(left), quorum.reachable().get(manager.node)));
        assertEquals("as of " + lost + ", no leader", quorum.staleness());
        managers.disconnected.clear();
        managers.leader();
        managers.run(1_000);
        assertEquals(Optional.empty(), staleRead(left).problem());
    }

    /// As after a power cut: the manager has not learned yet how much of its log is committed.
    @Test void managerThatStartsAloneShowsItsLogAndNamesTheOthers() {
        long written = managers.write(managers.leader(), "r", RENAME);
        managers.until(() -> managers.leader().status(written) == 200, "it is done");
        managers.run(1_000);
        TestManager killed = managers.follower();
        stopAllBut(killed);
        TestManager left = managers.restart(killed);
        managers.run(NodeTimeouts.SHORTEST.leaderMs());
        assertNames(message(left), left, managers.managers);
        long token = managers.staleRead(left);
        managers.run(1);
        ManagerOutput.ReadView shown = (ManagerOutput.ReadView) left.answer(token).orElseThrow();
        assertEquals("new", shown.view().node(SingleManager.NODE).orElseThrow().spec().name());
        assertFalse(shown.quorum().staleness().contains("1970"), shown.quorum().staleness());
        assertEquals(0, left.machine.committed().index(), "and takes nothing for committed");
        managers.disconnected.clear();
        managers.until(managers::isSettled, "all are back");
    }

    /// As after a power cut: the other managers start a little later.
    @Test void managerThatHasJustStartedWaitsForTheOthers() {
        TestManager killed = managers.leader();
        stopAllBut(killed);
        TestManager first = managers.restart(killed);
        long read = managers.read(first);
        managers.run(2_500);
        assertEquals(Optional.empty(), first.answer(read));
        managers.disconnected.clear();
        managers.until(() -> first.answer(read).isPresent(), "the read is answered");
        assertFalse(first.answer(read).filter(ManagerOutput.NoLeader.class::isInstance)
                .isPresent());
    }

    @Test void followerDoesNotReportManagersItDoesNotMonitor() {
        TestManager leader = managers.leader();
        managers.run(10_000);
        TestManager follower = managers.follower();
        QuorumStatus quorum = staleRead(follower);
        assertEquals(Optional.of(leader.node), quorum.leader());
        managers.managers.forEach(manager -> assertEquals(
                manager.equals(leader) || manager.equals(follower) ? Optional.of(true)
                : Optional.empty(),
                Optional.ofNullable(quorum.reachable().get(manager.node))));
    }
}
