package sim.worlds;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import sim.SimNetwork;
import sim.SimNode;
import sim.oracles.RaftOracle;
import sim.oracles.Violation;
import swarm.core.raft.Configuration;
import swarm.core.raft.Entry;
import swarm.core.raft.HardState;
import swarm.core.raft.MemberId;
import swarm.core.raft.Raft;
import swarm.core.raft.RaftConfig;
import swarm.core.raft.RaftEvent;
import swarm.core.raft.RaftInput;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;

/// A whole raft cluster in one thread, made and driven by one seed. Periods of faults
/// alternate with calms, in which every operation must finish.
public final class RaftWorld extends World {
    /// Ten election time-outs. In a calm everything must be settled within this time.
    private static final long PATIENCE_US = 15 * SECOND_US;

    public final RaftOracle oracle = new RaftOracle(this);
    public final SimNetwork network;
    final RaftFaults faults;
    public final RegisterClients clients;
    public final RaftConfig config;

    /// Whether nodes use the real log on a simulated disk, which is several times slower.
    public final boolean realDisks;

    /// Number of entries applied between two snapshots, number of entries kept besides a snapshot,
    /// and the longest pause of a client between two operations.
    public final long snapshotEvery;
    public final long keptEntries;
    final long thinkUs;

    private final RandomGenerator random;
    private final TreeMap<MemberId, SimNode> nodes = new TreeMap<>();
    private long tokens;
    private long lastMember;

    /// The number of elections won.
    long leaders;

    /// Creates a world whose parameters are drawn from the seed.
    public RaftWorld(long seed) {
        this(seed, new RaftConfig.Limits(40, 1, 4000, 10));
        int[] sizes = {3, 3, 4, 5, 5, 7};
        begin(disks(sizes[random.nextInt(sizes.length)]));
        clients.start();
    }

    /// Creates a world with these disks, in which only the scenario causes events.
    RaftWorld(long seed, List<RecoveredState> disks) {
        this(seed, RaftConfig.Limits.STANDARD);
        begin(disks);
    }

    private RaftWorld(long seed, RaftConfig.Limits least) {
        super(seed);
        SplittableRandom root = new SplittableRandom(seed);
        random = root.split();
        network = new SimNetwork(time, timeline, root.split());
        faults = new RaftFaults(this, root.split());
        clients = new RegisterClients(this, root.split(), 3 + random.nextInt(8),
                1 + random.nextInt(4));
        realDisks = random.nextInt(4) == 0;
        snapshotEvery = 10 + random.nextInt(60);
        thinkUs = SECOND_US / 4 * (1 + random.nextInt(8));
        config = new RaftConfig(new RaftConfig.Limits(
                least.appendBytesMax() + random.nextInt(400),
                least.appendsInFlightMax() + random.nextInt(6), least.uncommittedBytesMax(),
                least.chunkBytes() + random.nextInt(100)), true);
        keptEntries = random.nextInt(20);
    }

    /// Returns the disks of new machines of one cluster. Their first entry lists the members.
    static List<RecoveredState> disks(int voters) {
        List<MemberId> members = new ArrayList<>();
        for (int i = 1; i <= voters; i++) {
            members.add(new MemberId(i));
        }
        Entry first = new Entry(1, 1, Entry.Kind.CONFIGURATION,
                new Configuration(members, List.of()).encode());
        RecoveredState found =
                new RecoveredState(new HardState(1, Optional.empty()), SnapshotMeta.NONE,
                List.of(first));
        return Collections.nCopies(voters, found);
    }

    private void begin(List<RecoveredState> disks) {
        oracle.start(disks);
        disks.forEach(this::newMember);
        nodes.values().forEach(SimNode::start);
    }

    /// Adds a machine with this state on its disk. Its process is not started.
    SimNode newMember(RecoveredState disk) {
        MemberId id = new MemberId(++lastMember);
        SimNode node = new SimNode(id, this, random);
        nodes.put(id, node);
        network.connect(node);
        node.disk.begin(disk);
        return node;
    }

    @Override public void run(long virtualSeconds) {
        while (time.nowUs() < virtualSeconds * SECOND_US) {
            runFaults(faults, (30 + random.nextInt(30)) * SECOND_US);
            awaitRest();
            retireNonMembers();
        }
        clients.checkHistories();
        timeline.mix(oracle.commitIndex());
    }

    @Override public String summary() {
        return "seed " + seed + (realDisks ? " on real disks" : "") + ": events " + time.executed()
                + ", " + faults + ", leaders " + leaders + ", committed " + oracle.commitIndex()
                + ", operations " + clients.operations() + ", virtual s " + ms() / 1000
                + ", digest " + timeline.digest();
    }

    private void awaitRest() {
        long began = time.nowUs();
        while (!isAtRest()) {
            Violation.unless(time.nowUs() - began < PATIENCE_US,
                    "not at rest after the repair: " + clients.pending() + " requests pending");
            time.runFor(50_000);
        }
    }

    /// Whether a leader has committed its whole log, every member has applied it, and
    /// every request was answered.
    private boolean isAtRest() {
        return clients.pending() == 0 && leader().filter(leader -> {
            Raft raft = leader.raft().orElseThrow();
            List<MemberId> members = raft.configuration().others(leader.id);
            return raft.hasCommittedInTerm() && raft.lastIndex() == raft.commitIndex()
                    && members.stream().allMatch(id -> find(id).orElseThrow().replica().applied()
                            == raft.commitIndex());
        }).isPresent();
    }

    /// Returns the node that leads in the latest term, if there is one.
    Optional<SimNode> leader() {
        return nodes.values().stream()
                .filter(node -> node.raft().map(Raft::isLeader).orElse(false))
                .max((a, b) -> Long.compare(a.raft().orElseThrow().term(),
                        b.raft().orElseThrow().term()));
    }

    /// Switches off the machines that are not members after a calm. They never start again.
    private void retireNonMembers() {
        Configuration members = leader().orElseThrow().configuration();
        for (SimNode node : nodes()) {
            if (!members.contains(node.id)) {
                node.retire();
            }
        }
    }

    public Optional<SimNode> find(MemberId id) {
        return Optional.ofNullable(nodes.get(id));
    }

    /// Returns every machine that is not switched off for good.
    List<SimNode> nodes() {
        return nodes.values().stream().filter(node -> !node.retired()).toList();
    }

    MemberId anyNode(RandomGenerator by) {
        List<SimNode> from = nodes();
        return from.get(by.nextInt(from.size())).id;
    }

    long nextToken() {
        return ++tokens;
    }

    public void onEvent(SimNode node, RaftEvent event) {
        node.note(event);
        if (event instanceof RaftEvent.BecameLeader) {
            leaders++;
            faults.onLeader(node);
        }
    }

    void requestChange(SimNode leader, Configuration.Change change) {
        leader.put(new RaftInput.ChangeConfiguration(nextToken(), change));
    }
}
