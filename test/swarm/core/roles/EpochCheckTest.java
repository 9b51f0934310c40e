package swarm.core.roles;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import sim.SimDisk;
import swarm.ca.NodeSubject;
import swarm.core.model.Epoch;
import swarm.core.model.Node;
import swarm.core.protocol.Greeting;
import swarm.io.disk.StateDir;
import swarm.io.disk.StateFiles;
import swarm.io.wire.EpochTracker;
import swarm.io.wire.GreetingExchange;
import swarm.node.membership.NodeFiles;

/// Whether a node follows a manager of another epoch, case by case. The node's managers are at the
/// addresses "peer" and "third". `SplitSimulationSlow` has the cases that need real logs.
class EpochCheckTest {
    private static final Epoch ONE = epoch(1, "a");
    private static final Epoch TWO = epoch(2, "b");
    private static final List<String> MANAGERS = List.of("peer", "third");

    /// The managers that answer, by address, and the release of those that run an earlier one.
    private final TreeMap<String, EpochTracker> running = new TreeMap<>();
    private EpochTracker own = tracker(ONE);
    private Optional<EpochStatus.ManagerState> manager = Optional.empty();
    private boolean served;

    private static Epoch epoch(long number, String lineage) {
        return new Epoch(number, lineage, "node-" + lineage, Instant.ofEpochSecond(1_000));
    }

    private static EpochTracker tracker(Epoch epoch) {
        return new EpochTracker(new SavedEpoch(epoch, Optional.empty()), _ -> { });
    }

    private static EpochStatus.ManagerState state(String addr, Greeting.Leader leader,
            String... writes) {
        return new EpochStatus.ManagerState(addr, leader, List.of(writes)::contains,
                () -> List.of(writes));
    }

    private EpochTracker runs(String addr, Epoch epoch, Greeting.Leader leader, String... writes) {
        running.put(addr, tracker(epoch));
        running.get(addr).onRound(state(addr, leader, writes));
        return running.get(addr);
    }

    private void isManager(Greeting.Leader leader, String... writes) {
        manager = Optional.of(state("own", leader, writes));
        own.onRound(manager.get());
    }

    private GreetingExchange with(String addr) {
        return new GreetingExchange(own, manager.isPresent() ? NodeSubject.Role.MANAGER
                : NodeSubject.Role.WORKER, running.get(addr), addr);
    }

    private RoleMachine.Self self() {
        return new RoleMachine.Self(new Node.Manager(manager.isPresent() ? 1 : 0, "own"),
                manager.isPresent(), served, MANAGERS,
                new RoleMachine.Certificate(false, "", false, false), own.status());
    }

    /// Dials an address, runs surveys until nothing changes, and returns the followed epoch.
    private Epoch meet(String addr) throws IOException {
        assertFalse(with(addr).dial());
        EpochCheck check = new EpochCheck();
        for (long now = 0; now < 3_000; now += 1_000) {
            manager.ifPresent(own::onRound);
            if (check.onTick(now, self()).orElse(null) instanceof RoleOutput.Greet greet) {
                TreeMap<String, Greeting> replies = new TreeMap<>();
                greet.addrs().stream().filter(running::containsKey)
                        .forEach(asked -> replies.put(asked, with(asked).greet(greet.writes())));
                for (RoleOutput output : check.onReplies(now, self(), replies)) {
                    if (output instanceof RoleOutput.Follow(Epoch epoch)) {
                        own.follow(epoch);
                    } else {
                        own.refuse(((RoleOutput.Refuse) output).epoch());
                    }
                }
            }
        }
        return own.epoch();
    }

    @Test void managerThatMayStillFollowReportsNoSplit() throws IOException {
        isManager(Greeting.Leader.NONE, "w1");
        Greeting.Manager rival = new Greeting.Manager("third", Greeting.Leader.SELF, List.of());
        own.onReply("third",
                Optional.of(new Greeting(TWO, "", Optional.of(rival), Optional.empty())));
        assertEquals(Optional.empty(), own.conflict(), "before its next round");
        own.onRound(manager.orElseThrow());
        assertEquals(Optional.empty(), own.conflict());
    }

    @Test void managerWithoutALeaderFollowsARivalThatHasItsWrites() throws IOException {
        EpochTracker forced = runs("third", TWO, Greeting.Leader.SELF, "w1", "w2");
        isManager(Greeting.Leader.NONE, "w1");
        assertEquals(TWO, meet("third"));
        assertEquals(Optional.of(ONE), own.previous());
        assertEquals(Optional.empty(), forced.conflict().or(own::conflict));
        assertTrue(own.onRound(manager.orElseThrow()), "its manager stays paused until it stops");
    }

    /// The rival has as many writes, and the same last one, which was repeated.
    @Test void managerWithAWriteThatTheRivalLacksStaysAndBothReportIt() throws IOException {
        EpochTracker forced = runs("third", TWO, Greeting.Leader.SELF, "lost", "repeated");
        isManager(Greeting.Leader.NONE, "acknowledged", "repeated");
        assertEquals(ONE, meet("third"));
        assertFalse(own.onRound(manager.orElseThrow()), "it may elect a leader again");
        assertTrue(own.conflict().orElseThrow().cause().contains("manager at third in epoch 2"));
        assertTrue(forced.conflict().orElseThrow().remedy().contains("`swarm leave --force`"));
    }

    @Test void writeInTheLogOfAnotherManagerCounts() throws IOException {
        runs("third", TWO, Greeting.Leader.SELF, "w1");
        runs("peer", ONE, Greeting.Leader.NONE, "w1", "w2");
        isManager(Greeting.Leader.NONE, "w1");
        assertEquals(ONE, meet("third"));
    }

    @Test void managerThatHasJustStartedDoesNotLeaveItsLeader() throws IOException {
        runs("third", TWO, Greeting.Leader.SELF);
        isManager(Greeting.Leader.NONE);
        runs("peer", ONE, Greeting.Leader.OTHER);
        assertEquals(ONE, meet("third"));
        assertTrue(own.status().isOpen(), "that leader may be lost already");
        runs("peer", ONE, Greeting.Leader.SELF);
        assertEquals(ONE, meet("third"));
        running.remove("peer");
        assertEquals(ONE, meet("third"), "the decision is final");
    }

    @Test void forcedManagerRecordsThatTheOldEpochHasLedBesideIt() throws IOException {
        own = tracker(TWO);
        isManager(Greeting.Leader.SELF);
        runs("peer", ONE, Greeting.Leader.OTHER);
        meet("peer");
        assertEquals(List.of(), own.saved().refused(), "that leader may be lost already");
        runs("peer", ONE, Greeting.Leader.SELF);
        meet("peer");
        assertEquals(List.of(ONE.lineage()), own.saved().refused());
    }

    /// The node meets the rival for the first time while its other managers restart.
    @Test void nodeStaysIfTheRivalHasSeenItsEpochGoOn() throws IOException {
        runs("third", TWO, Greeting.Leader.SELF).refuse(ONE);
        assertEquals(ONE, meet("third"), "a worker");
        own = tracker(ONE);
        isManager(Greeting.Leader.NONE);
        assertEquals(ONE, meet("third"), "a manager");
    }

    @Test void managerStaysIfAnotherOneHasRefusedTheRival() throws IOException {
        runs("third", TWO, Greeting.Leader.SELF);
        runs("peer", ONE, Greeting.Leader.NONE).refuse(TWO);
        isManager(Greeting.Leader.NONE);
        assertEquals(ONE, meet("third"));
    }

    @Test void copyOnASpareMachineEndsNoSwarmEvenWithoutALeader() throws IOException {
        runs("spare", TWO, Greeting.Leader.SELF, "w1");
        isManager(Greeting.Leader.NONE, "w1");
        assertEquals(ONE, meet("spare"));
        running.remove("spare");
        own.onReply("spare", Optional.empty());
        assertEquals(Optional.empty(), own.conflict());
    }

    @Test void lowerEpochIsNeverFollowedNorOneOfTheSameNumber() throws IOException {
        own = tracker(TWO);
        isManager(Greeting.Leader.NONE);
        for (Epoch other : List.of(ONE, epoch(2, "c"))) {
            runs("third", other, Greeting.Leader.SELF);
            assertEquals(TWO, meet("third"));
            assertTrue(own.conflict().isPresent());
        }
    }

    @Test void workerFollowsOnlyWhenItHasNoManagerLeft() throws IOException {
        runs("third", TWO, Greeting.Leader.SELF);
        runs("peer", ONE, Greeting.Leader.NONE);
        assertEquals(ONE, meet("third"));
        running.remove("peer");
        served = true;
        assertEquals(ONE, meet("third"));
        served = false;
        assertEquals(TWO, meet("third"));
    }

    @Test void workerIsNoRivalAndLearnsNoWrites() {
        EpochTracker peer = runs("peer", ONE, Greeting.Leader.NONE, "w1");
        assertEquals(Optional.empty(), with("peer").greet(List.of()).writes());
        own = tracker(TWO);
        own.onRound(state("own", Greeting.Leader.SELF));
        assertFalse(with("peer").dial());
        assertEquals(new TreeMap<>(), peer.status().rivals());
    }

    @Test void nodeWithoutAnEpochTakesTheFirstAtOnce() {
        own = tracker(Epoch.NONE);
        runs("third", TWO, Greeting.Leader.SELF);
        with("third").dial();
        assertEquals(new SavedEpoch(TWO, Optional.empty()), own.saved());
    }

    @Test void epochIsFollowedOnlyOnceItIsDurable() {
        own = new EpochTracker(new SavedEpoch(ONE, Optional.empty()), _ -> {
            throw new IOException("disk full");
        });
        runs("third", TWO, Greeting.Leader.SELF);
        assertThrows(IOException.class, () -> meet("third"));
        assertEquals(ONE, own.epoch());
    }

    /// Release 2 ended a forced manager on the word of its old swarm.
    @Test void forcedManagerThatWasOverruledResumesItsOwnEpoch() throws IOException {
        StateFiles files = new StateFiles(new SimDisk(1));
        NodeFiles.openEpochs(files, () -> { }).adoptOwn(TWO);
        NodeFiles.openEpochs(files, () -> { }).follow(ONE);
        files.replace("led.json", "damaged".getBytes(StandardCharsets.UTF_8));
        EpochTracker again = NodeFiles.openEpochs(files, () -> { });
        again.adoptOwn(TWO);
        assertEquals(new SavedEpoch(TWO, Optional.empty()), again.saved());
        assertFalse(new String(files.read(StateDir.EPOCH).orElseThrow(), StandardCharsets.UTF_8)
                .contains("Refused"), "release 2 can read the file");
    }
}
