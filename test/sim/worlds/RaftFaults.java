package sim.worlds;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;
import sim.Paths;
import sim.SimNode;
import swarm.core.raft.Configuration;
import swarm.core.raft.HardState;
import swarm.core.raft.MemberId;
import swarm.core.raft.RaftInput;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;

/// The faults of the world that has only raft: how long each lasts, and how it is repaired.
final class RaftFaults extends FaultSchedule<RaftFaults.Kind> {
    /// The faults, and the operations that are done at a bad moment.
    enum Kind {
        CRASH, CRASH_AT_OUTPUT, CRASH_LEADER, CRASH_ALL, FAIL_NEXT_LEADERS, PAUSE, PAUSE_LEADER,
        STALE_LEADER, PARTITION, ISOLATE, ONE_WAY, BRIDGE, FLAP, LOSS, DUPLICATE, DELAY,
        SLOW_DISK, FAILED_SYNC, CLOCK_LEAP, CLOCK_PACE,
        ADD, PROMOTE, REMOVE, CHANGES, TRANSFER, REFUSED_DIAL
    }

    private final RaftWorld world;

    /// How many of the next leaders are to fail at once.
    private int leadersToFail;

    RaftFaults(RaftWorld world, RandomGenerator random) {
        super(Kind.values(), world, random, new Gap(2, 8));
        this.world = world;
    }

    @Override void heal() {
        leadersToFail = 0;
        world.network.heal();
        for (SimNode node : world.nodes()) {
            node.slowSyncUs = 0;
            node.failSync = false;
            node.outputsUntilCrash = -1;
            node.disk.heal();
            node.changeClock(1_000_000, 0);
            node.resume();
            node.start();
        }
    }

    @Override void inject(Kind kind) {
        SimNode victim = world.find(world.anyNode(random)).orElseThrow();
        Optional<SimNode> leader = world.leader();
        SimNode likely = leader.filter(_ -> random.nextInt(3) == 0).orElse(victim);
        long lastsUs = random.nextLong(random.nextBoolean() ? 8 * SECOND_US : SECOND_US / 2);
        likely.note(kind);
        switch (kind) {
            case CRASH -> crash(victim, lastsUs);
            case CRASH_AT_OUTPUT -> crashAtOutput(likely, lastsUs);
            case CRASH_LEADER -> leader.ifPresent(node -> crash(node, lastsUs));
            case CRASH_ALL ->
                world.nodes().forEach(node -> crash(node, random.nextLong(lastsUs + 1)));
            case PAUSE -> pause(victim, lastsUs);
            case PAUSE_LEADER -> leader.ifPresent(node -> pause(node, lastsUs));
            case FAIL_NEXT_LEADERS -> failNextLeaders();
            case STALE_LEADER -> leader.ifPresent(node -> makeStaleLeader(node, lastsUs));
            case PARTITION -> cut(Paths.betweenSides(randomSide()), lastsUs);
            case ISOLATE -> cut(Paths.betweenSides(List.of(likely.id)), lastsUs);
            case ONE_WAY -> oneWay(likely, lastsUs);
            case BRIDGE -> bridge(victim.id, lastsUs);
            case FLAP -> flap(Paths.betweenSides(randomSide()), 2 + random.nextInt(10));
            case LOSS -> {
                world.network.lossRate = random.nextDouble(0.3);
                later(lastsUs, () -> world.network.lossRate = 0);
            }
            case DUPLICATE -> {
                world.network.duplicateRate = random.nextDouble(0.5);
                later(lastsUs, () -> world.network.duplicateRate = 0);
            }
            case DELAY -> delay(lastsUs);
            case SLOW_DISK -> slowDisk(likely, lastsUs);
            case FAILED_SYNC -> failSync(likely, lastsUs);
            case CLOCK_LEAP -> victim.changeClock(1_000_000, random.nextLong(3 * SECOND_US));
            case CLOCK_PACE -> likely.changeClock(clockPace(), 0);
            case ADD, PROMOTE, REMOVE -> leader.ifPresent(node -> requestChange(kind, node));
            case CHANGES -> leader.ifPresent(node -> requestChanges(node, lastsUs));
            case TRANSFER -> leader.ifPresent(node -> node.put(new RaftInput.Transfer(
                    world.nextToken(), random.nextBoolean() ? Optional.empty()
                    : Optional.of(victim.id))));
            case REFUSED_DIAL ->
                leader.ifPresent(node -> victim.put(new RaftInput.ConnectionRefused(node.id)));
        }
    }

    /// Returns the pace of a clock: slightly wrong, or far outside of what is tolerated.
    private long clockPace() {
        return random.nextBoolean() ? 950_000 + random.nextLong(100_000)
                : 200_000 + random.nextLong(2_000_000);
    }

    /// Makes the next leaders fail soon after their election, some before any
    /// other node has noticed it.
    private void failNextLeaders() {
        leadersToFail = 1 + random.nextInt(6);
    }

    /// Runs when a node has won an election.
    void onLeader(SimNode node) {
        if (leadersToFail > 0 && !world.calm) {
            leadersToFail--;
            count(Kind.FAIL_NEXT_LEADERS);
            long lastsUs = random.nextLong(3 * SECOND_US);
            if (random.nextBoolean()) {
                requestChanges(node, 0);
            }
            switch (random.nextInt(3)) {
                case 0 -> crashAtOutput(node, lastsUs);
                case 1 -> later(random.nextLong(5000), () -> crash(node, lastsUs));
                default -> cut(Paths.betweenSides(List.of(node.id)), lastsUs);
            }
        }
    }

    /// Pauses and isolates a leader while another one takes over. The first leader then wakes up
    /// with a full mailbox and is still isolated.
    private void makeStaleLeader(SimNode node, long lastsUs) {
        pause(node, lastsUs);
        cut(Paths.betweenSides(List.of(node.id)), lastsUs + SECOND_US);
    }

    private void crash(SimNode node, long lastsUs) {
        node.crash("power");
        later(lastsUs, node::start);
    }

    private void crashAtOutput(SimNode node, long lastsUs) {
        if (world.realDisks && random.nextBoolean()) {
            node.disk.crashAfter(random.nextInt(12));
        } else {
            node.outputsUntilCrash = random.nextInt(12);
        }
        later(lastsUs, node::start);
    }

    private void failSync(SimNode node, long lastsUs) {
        node.failSync = true;
        later(lastsUs, node::start);
    }

    private void cut(BiPredicate<MemberId, MemberId> paths, long lastsUs) {
        world.network.cut(paths);
        later(lastsUs, () -> world.network.uncut(paths));
    }

    /// Loses all messages from one node, or all messages to it.
    private void oneWay(SimNode node, long lastsUs) {
        boolean mute = random.nextBoolean();
        cut((from, to) -> (mute ? from : to).equals(node.id), lastsUs);
    }

    /// Cuts the paths between two sides. Only one node can still reach both.
    private void bridge(MemberId bridge, long lastsUs) {
        BiPredicate<MemberId, MemberId> sides = Paths.betweenSides(randomSide());
        cut((from, to) -> !from.equals(bridge) && !to.equals(bridge) && sides.test(from, to),
                lastsUs);
    }

    private void flap(BiPredicate<MemberId, MemberId> paths, int timesLeft) {
        if (timesLeft > 0) {
            long lastsUs = 20_000 + random.nextLong(SECOND_US);
            cut(paths, lastsUs);
            later(2 * lastsUs, () -> flap(paths, timesLeft - 1));
        }
    }

    private TreeSet<MemberId> randomSide() {
        List<MemberId> members = new ArrayList<>(world.nodes().stream().map(n -> n.id).toList());
        Collections.shuffle(members, Random.from(random));
        int size = members.isEmpty() ? 0 : random.nextInt(members.size());
        return new TreeSet<>(members.subList(0, size));
    }

    /// Delays all packets slightly, or a few of them by the length of whole elections.
    private void delay(long lastsUs) {
        boolean all = random.nextBoolean();
        world.network.delay(all ? 1 : random.nextDouble(0.4),
                all ? random.nextLong(SECOND_US / 2) + 1 : 5 * SECOND_US);
        later(lastsUs, () -> world.network.delay(0, 0));
    }

    private void slowDisk(SimNode node, long lastsUs) {
        node.slowSyncUs = random.nextLong(700_000) + 1;
        later(lastsUs, () -> node.slowSyncUs = 0);
    }

    /// Returns a new machine, or one that was removed and still has its disk.
    private MemberId newcomer(Configuration now) {
        List<MemberId> strangers = world.nodes().stream().map(node -> node.id)
                .filter(id -> !now.contains(id)).toList();
        if (!strangers.isEmpty() && random.nextBoolean()) {
            return strangers.get(random.nextInt(strangers.size()));
        }
        SimNode added = world.newMember(new RecoveredState(HardState.START, SnapshotMeta.NONE,
                List.of()));
        added.start();
        return added.id;
    }

    /// Requests membership changes one after the other, faster than they commit, perhaps from a
    /// leader without a majority on its side.
    private void requestChanges(SimNode leader, long lastsUs) {
        if (random.nextBoolean() && lastsUs > 0) {
            TreeSet<MemberId> side = randomSide();
            side.add(leader.id);
            cut(Paths.betweenSides(side), lastsUs);
        }
        List<Kind> kinds = List.of(Kind.ADD, Kind.PROMOTE, Kind.REMOVE, Kind.REMOVE);
        for (int i = 1 + random.nextInt(5); i > 0; i--) {
            Kind kind = kinds.get(random.nextInt(kinds.size()));
            later(random.nextLong(lastsUs == 0 ? 1 : SECOND_US), () -> {
                if (leader.running()) {
                    requestChange(kind, leader);
                }
            });
        }
    }

    /// Requests a membership change from the leader. It may refuse; the answer does not matter.
    private void requestChange(Kind kind, SimNode leader) {
        Configuration now = leader.configuration();
        List<MemberId> learners = now.learners();
        MemberId voter = now.voters().get(random.nextInt(now.voters().size()));
        boolean room = now.voters().size() + learners.size() < 7;
        if (kind == Kind.ADD && room) {
            world.requestChange(leader, new Configuration.AddLearner(newcomer(now)));
        } else if (kind == Kind.PROMOTE && !learners.isEmpty()) {
            MemberId learner = learners.get(random.nextInt(learners.size()));
            world.requestChange(leader, new Configuration.Promote(learner));
        } else if (kind == Kind.REMOVE && now.voters().size() > 2) {
            world.requestChange(leader, new Configuration.Remove(voter));
        }
    }
}
