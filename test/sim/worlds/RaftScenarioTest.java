package sim.worlds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;
import sim.Paths;
import sim.Replica;
import sim.SimNode;
import swarm.core.raft.Configuration;
import swarm.core.raft.Entry;
import swarm.core.raft.HardState;
import swarm.core.raft.MemberId;
import swarm.core.raft.Raft;
import swarm.core.raft.RaftInput;
import swarm.core.raft.RaftOutput;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;

/// Situations that have stopped other systems, one per test, each with a time limit. The oracles
/// check these runs too. The times are the default ones: an election time-out of 1,000 to 1,500 ms.
public final class RaftScenarioTest {
    private static final int SEEDS = 20;

    /// Longest wait for an election that succeeds at the first attempt: time-out,
    /// jitter, and three syncs.
    private static final long ELECTION_MS = 1600;

    /// The same with split votes: a second and a third attempt.
    private static final long ELECTIONS_MS = 5000;

    private RaftWorld world;

    /// Runs a scenario with several seeds, each on a new cluster.
    private void each(int voters, Runnable scenario) {
        eachOf(RaftWorld.disks(voters), scenario);
    }

    private void eachOf(List<RecoveredState> disks, Runnable scenario) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            world = new RaftWorld(seed, disks);
            world.test("seed " + seed, scenario);
        }
    }

    private void pass(long ms) {
        world.time.runFor(ms * 1000);
    }

    /// Returns the time until a leader is ready, in ms. Nodes in `leftOut` do not count.
    private long untilReady(TreeSet<MemberId> leftOut, long atMostMs) {
        long began = world.time.nowUs();
        while (ready(leftOut).isEmpty()) {
            assertTrue(world.time.nowUs() - began <= atMostMs * 1000, "no leader in " + atMostMs);
            pass(5);
        }
        return (world.time.nowUs() - began) / 1000;
    }

    private Optional<SimNode> ready(TreeSet<MemberId> leftOut) {
        return world.nodes().stream().filter(node -> !leftOut.contains(node.id))
                .filter(node -> node.raft().map(Raft::hasCommittedInTerm).orElse(false))
                .findFirst();
    }

    private SimNode elect() {
        untilReady(new TreeSet<>(), ELECTIONS_MS);
        pass(500);
        return world.leader().orElseThrow();
    }

    private static TreeSet<MemberId> only(SimNode... nodes) {
        TreeSet<MemberId> ids = new TreeSet<>();
        for (SimNode node : nodes) {
            ids.add(node.id);
        }
        return ids;
    }

    private List<SimNode> others(SimNode... nodes) {
        return world.nodes().stream().filter(n -> !only(nodes).contains(n.id)).toList();
    }

    private static long term(SimNode node) {
        return node.raft().orElseThrow().term();
    }

    private static boolean leads(SimNode node) {
        return node.raft().map(Raft::isLeader).orElse(false);
    }

    private void write(SimNode node, int number) {
        byte[] command = new Replica.Command(1, number, 0).encode();
        node.put(new RaftInput.Propose(world.nextToken(), command));
    }

    @Test void newClusterElectsALeader() {
        each(5, () -> untilReady(new TreeSet<>(), ELECTIONS_MS));
    }

    /// The leader's process dies. Its connections end and its port is closed, so no
    /// follower waits for the time-out.
    @Test void crashedLeaderIsReplacedAtOnce() {
        List<Long> took = new ArrayList<>();
        each(3, () -> {
            SimNode leader = elect();
            leader.crash("kill -9");
            took.add(untilReady(only(leader), ELECTIONS_MS));
        });
        took.sort(Long::compare);
        assertTrue(took.get(SEEDS / 2) <= 200, took.toString());
    }

    /// The leader's machine is cut off. Its followers wait for their time-out, and the leader steps
    /// down by itself. Its return changes nothing.
    @Test void partitionedLeaderIsReplacedAndStepsDown() {
        each(5, () -> {
            SimNode leader = elect();
            BiPredicate<MemberId, MemberId> cut = Paths.betweenSides(only(leader));
            world.network.cut(cut);
            pass(1300);
            assertFalse(leads(leader));
            untilReady(only(leader), ELECTIONS_MS);
            SimNode next = world.leader().orElseThrow();
            long term = term(next);
            world.network.uncut(cut);
            pass(3000);
            assertTrue(leads(next));
            assertEquals(term, term(next));
        });
    }

    /// F15: a follower that was away for a long time does not depose a good leader.
    @Test void returningFollowerCausesNoElection() {
        each(3, () -> {
            SimNode leader = elect();
            long term = term(leader);
            SimNode away = others(leader).getFirst();
            BiPredicate<MemberId, MemberId> cut = Paths.betweenSides(only(away));
            world.network.cut(cut);
            pass(20_000);
            world.network.uncut(cut);
            pass(3000);
            assertTrue(leads(leader));
            assertEquals(term, term(away));
        });
    }

    /// F14: a leader that only one node can reach does not prevent the others, which all reach each
    /// other, from electing another one.
    @Test void leaderBehindABridgeIsReplaced() {
        each(5, () -> {
            SimNode leader = elect();
            SimNode bridge = others(leader).getFirst();
            world.network.cut((from, to) -> !from.equals(bridge.id) && !to.equals(bridge.id)
                    && (from.equals(leader.id) || to.equals(leader.id)));
            pass(1300 + ELECTION_MS);
            untilReady(only(leader), ELECTIONS_MS);
            SimNode next = world.leader().orElseThrow();
            long term = term(next);
            pass(10_000);
            assertTrue(leads(next) && term == term(next), "the cut-off node keeps disturbing");
        });
    }

    /// F14: a leader that can send but not receive must not keep the others waiting.
    @Test void deafLeaderStepsDown() {
        each(3, () -> {
            SimNode leader = elect();
            world.network.cut((from, to) -> to.equals(leader.id));
            pass(1300);
            assertFalse(leads(leader));
            untilReady(only(leader), ELECTIONS_MS);
        });
    }

    /// F14: a leader that can receive but not send is replaced, and learns of the new leader.
    @Test void muteLeaderIsReplaced() {
        each(3, () -> {
            SimNode leader = elect();
            world.network.cut((from, to) -> from.equals(leader.id));
            untilReady(only(leader), ELECTIONS_MS);
            pass(1500);
            assertFalse(leads(leader));
        });
    }

    /// F14: two followers cannot reach each other, but both reach the leader. It stays the leader.
    @Test void partitionBetweenFollowersChangesNothing() {
        each(3, () -> {
            SimNode leader = elect();
            long term = term(leader);
            world.network.cut((from, to) -> !from.equals(leader.id) && !to.equals(leader.id));
            pass(20_000);
            assertTrue(leads(leader));
            assertEquals(term, term(leader));
        });
    }

    /// F13: one server has the longer log and an old term, another one a later term and a short
    /// log; the third is down. Neither could win without learning from the other.
    @Test void laterTermWithAShorterLogSettles() {
        List<RecoveredState> disks = new ArrayList<>(RaftWorld.disks(3));
        Entry first = disks.getFirst().entries().getFirst();
        Entry second = new Entry(2, 3, Entry.Kind.NOOP, new byte[0]);
        disks.set(0, new RecoveredState(new HardState(9, Optional.empty()), SnapshotMeta.NONE,
                List.of(first)));
        disks.set(1, new RecoveredState(new HardState(3, Optional.empty()), SnapshotMeta.NONE,
                List.of(first, second)));
        eachOf(disks, () -> {
            world.find(new MemberId(3)).orElseThrow().crash("gone for good");
            untilReady(new TreeSet<>(), 2 * ELECTIONS_MS);
            assertTrue(leads(world.find(new MemberId(2)).orElseThrow()));
        });
    }

    /// F16: all servers start at the same time, again and again, on slow disks.
    @Test void allStartingAtOnceElectSoon() {
        each(5, () -> {
            elect();
            world.nodes().forEach(node -> {
                node.slowSyncUs = 200_000;
                node.crash("site power");
            });
            pass(100);
            world.nodes().forEach(SimNode::start);
            untilReady(new TreeSet<>(), 2 * ELECTIONS_MS);
        });
    }

    /// A follower whose clock leaps again and again suspects that its leader
    /// is down. The leader stays.
    @Test void clockJumpCausesNoElection() {
        each(3, () -> {
            SimNode leader = elect();
            long term = term(leader);
            SimNode leaping = others(leader).getFirst();
            for (int i = 0; i < 20; i++) {
                leaping.changeClock(1_000_000, 2_000_000);
                pass(300);
            }
            assertTrue(leads(leader));
            assertEquals(term, term(leader));
        });
    }

    /// F26: a follower has a long tail of entries from other leaders, one term each. It catches up
    /// with one exchange per term, not one time-out per term.
    @Test void divergedFollowerCatchesUpSoon() {
        List<RecoveredState> disks = new ArrayList<>(RaftWorld.disks(3));
        List<Entry> wrong = new ArrayList<>(disks.getFirst().entries());
        List<Entry> right = new ArrayList<>(wrong);
        for (int i = 2; i <= 60; i++) {
            wrong.add(new Entry(i, 2 * (i / 4) + 2, Entry.Kind.NOOP, new byte[0]));
            right.add(new Entry(i, 2 * (i / 5) + 3, Entry.Kind.NOOP, new byte[0]));
        }
        right.set(59, new Entry(60, 90, Entry.Kind.NOOP, new byte[0]));
        HardState state = new HardState(90, Optional.empty());
        disks.set(0, new RecoveredState(state, SnapshotMeta.NONE, wrong));
        disks.set(1, new RecoveredState(state, SnapshotMeta.NONE, right));
        disks.set(2, new RecoveredState(state, SnapshotMeta.NONE, right));
        eachOf(disks, () -> {
            SimNode leader = elect();
            SimNode behind = world.find(new MemberId(1)).orElseThrow();
            assertFalse(leads(behind));
            assertEquals(leader.raft().orElseThrow().commitIndex(), behind.replica().applied());
        });
    }

    /// F44: a removed server asks once, receives the answer, and then sends nothing.
    @Test void removedServerStopsCampaigning() {
        each(3, () -> {
            SimNode leader = elect();
            SimNode removed = others(leader).getFirst();
            world.requestChange(leader, new Configuration.Remove(removed.id));
            pass(3000);
            assertEquals(Long.MAX_VALUE, removed.raft().orElseThrow().deadline());
            assertTrue(leads(leader));
        });
    }

    /// F44: a leader that removes itself is replaced at once.
    @Test void leaderThatRemovesItselfIsReplacedAtOnce() {
        each(3, () -> {
            SimNode leader = elect();
            world.requestChange(leader, new Configuration.Remove(leader.id));
            pass(300);
            assertFalse(leads(leader));
            assertTrue(ready(only(leader)).isPresent());
        });
    }

    /// F44: the only server that has written its own removal restarts, and one of the others never
    /// does. The rest cannot win against its log, so it must lead once more. (Ongaro §4.2.2)
    @Test void leaderThatDiedWhileItRemovedItselfIsStillNeeded() {
        List<RecoveredState> disks = new ArrayList<>(RaftWorld.disks(4));
        List<Entry> entries = new ArrayList<>(disks.getFirst().entries());
        Configuration all = Configuration.decode(entries.getLast().data());
        entries.add(new Entry(entries.size() + 1, 2, Entry.Kind.CONFIGURATION,
                new Configuration(all.voters().subList(1, 4), List.of()).encode()));
        disks.set(0, new RecoveredState(new HardState(2, Optional.of(new MemberId(1))),
                SnapshotMeta.NONE, entries));
        eachOf(disks, () -> {
            SimNode lost = world.find(new MemberId(4)).orElseThrow();
            lost.crash("for good");
            untilReady(only(lost), 2 * ELECTIONS_MS);
            pass(ELECTIONS_MS);
            assertFalse(leads(world.find(new MemberId(1)).orElseThrow()));
            assertTrue(ready(only(lost)).isPresent());
        });
    }

    /// F46: a leadership transfer while writes arrive costs no time-out.
    @Test void transferUnderLoadIsQuick() {
        each(3, () -> {
            SimNode leader = elect();
            SimNode target = others(leader).getLast();
            for (int i = 1; i < 40; i++) {
                write(leader, i);
            }
            leader.put(new RaftInput.Transfer(world.nextToken(), Optional.of(target.id)));
            for (int i = 40; i < 80; i++) {
                write(leader, i);
            }
            pass(200);
            assertTrue(leads(target));
        });
    }

    /// F46: the target of a transfer dies before it receives the request. The cluster continues.
    @Test void transferToADyingServerEnds() {
        each(3, () -> {
            SimNode leader = elect();
            SimNode target = others(leader).getLast();
            leader.put(new RaftInput.Transfer(world.nextToken(), Optional.of(target.id)));
            target.crash("at the worst moment");
            pass(1);
            untilReady(only(target), ELECTIONS_MS);
        });
    }

    /// F16: a follower whose disk needs most of a time-out for each sync starts no election.
    @Test void slowDiskStartsNoElection() {
        each(3, () -> {
            SimNode leader = elect();
            long term = term(leader);
            others(leader).getFirst().slowSyncUs = 700_000;
            for (int i = 1; i < 50; i++) {
                write(leader, i);
                pass(100);
            }
            assertTrue(leads(leader));
            assertEquals(term, term(leader));
        });
    }

    /// F04: the disk of a follower is set back to an earlier state. The follower gets the log
    /// again, also while nothing is written, and then counts for a majority.
    @Test void followerWhoseDiskWasSetBackCatchesUpAndCounts() {
        each(3, () -> {
            SimNode leader = elect();
            SimNode back = others(leader).getFirst();
            for (int i = 1; i <= 5; i++) {
                write(leader, i);
            }
            pass(500);
            back.crash("its disk is set back");
            back.disk.recover();
            back.disk.write(new RaftOutput.TruncateFrom(4));
            back.disk.sync();
            back.start();
            pass(1000);
            long committed = leader.raft().orElseThrow().commitIndex();
            assertEquals(committed, back.replica().applied());
            others(leader, back).getFirst().crash("off");
            write(leader, 6);
            pass(1000);
            assertEquals(committed + 1, leader.raft().orElseThrow().commitIndex());
        });
    }
}
