package swarm.core.manager;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import sim.TestObjects;
import swarm.core.api.WriteOperation;
import swarm.core.dispatcher.AgentId;
import swarm.core.model.Cluster;
import swarm.core.model.ClusterSpec;
import swarm.core.model.Epoch;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Placement;
import swarm.core.model.Resources;
import swarm.core.model.TlsInfo;
import swarm.core.model.Version;
import swarm.core.raft.Configuration;
import swarm.core.raft.Entry;
import swarm.core.raft.HardState;
import swarm.core.raft.MemberId;
import swarm.core.raft.RaftOutput;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Store;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// The only manager of a swarm, with a log in memory and a clock that the test moves. It steps the
/// manager without a `Round`, so that a test can delay a sync and see what the manager itself holds
/// back. [TestManager] has the daemon's rounds.
public final class SingleManager {
    static final NodeId NODE = new NodeId("0000000000000000000000001");
    static final AgentId AGENT = new AgentId(NODE, "boot");
    static final MemberId MEMBER = new MemberId(7);
    private static final int TURNS_MAX = 1_000;
    static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

    final List<Entry> log = new ArrayList<>();
    final List<ManagerOutput> visible = new ArrayList<>();
    final Manager manager;
    /// Whether each step is followed by a sync.
    boolean syncsEachStep = true;
    long now = 1_000;
    /// The largest number of entries applied in one step.
    long appliedPerStepMax;
    private HardState hardState = new HardState(1, Optional.empty());
    private boolean unsynced;

    SingleManager(long snapshotInterval) {
        this(snapshotInterval, Long.MAX_VALUE);
    }

    SingleManager(long snapshotInterval, long heapBytes) {
        log.addAll(RecoveredState.firstServer(MEMBER).entries());
        log.add(new Entry(2, 1, Entry.Kind.COMMAND, firstCommand(snapshotInterval).toBytes()));
        manager = new Manager(new Manager.Self(NODE, MEMBER, heapBytes),
                new RecoveredState(hardState, SnapshotMeta.NONE, log), View.empty(), new Random(5),
                now);
        run(5_000);
    }

    /// Creates a manager on the same disk, as after a restart; no time has passed.
    SingleManager(SingleManager before) {
        log.addAll(before.log);
        hardState = before.hardState;
        now = before.now;
        manager = new Manager(new Manager.Self(NODE, MEMBER),
                new RecoveredState(hardState, SnapshotMeta.NONE, log), View.empty(), new Random(6),
                now);
    }

    /// Returns a manager that begins with a view as its snapshot, for a [StepMeter].
    public static Manager from(View view, long now) {
        SnapshotMeta snapshot = new SnapshotMeta(view.index(), 1,
                new Configuration(List.of(MEMBER), List.of()).encode());
        return new Manager(new Manager.Self(NODE, MEMBER),
                new RecoveredState(new HardState(1, Optional.empty()), snapshot, List.of()), view,
                new SplittableRandom(view.index()), now);
    }

    /// Returns the state of a new swarm.
    public static View firstView() {
        return Store.apply(View.empty(), 1, firstCommand(1_000_000)).view();
    }

    /// Passes one input, then ticks until nothing is due.
    void step(ManagerInput input) {
        perform(manager.step(now, wallClock(), input));
        settle();
    }

    /// Passes a client's write that has just arrived.
    void write(long token, String requestId, WriteOperation operation) {
        step(new ManagerInput.Write(token, requestId, operation, now + TestManagers.REQUEST_MS));
    }

    /// Passes a client's read that has just arrived.
    void read(long token) {
        step(new ManagerInput.Read(token, now + TestManagers.REQUEST_MS));
    }

    /// Advances the time by `ms`, and stops at every deadline.
    void run(long ms) {
        long end = now + ms;
        settle();
        while (manager.deadline(now) <= end) {
            now = Math.max(now, manager.deadline(now));
            settle();
        }
        now = end;
    }

    void sync() {
        if (unsynced) {
            unsynced = false;
            perform(manager.step(now, wallClock(), manager.persisted()));
        }
    }

    /// Returns the answer to a token, if there is one.
    Optional<ManagerOutput> answer(long token) {
        return visible.stream().filter(output -> switch (output) {
            case ManagerOutput.Answer answer -> answer.token() == token;
            case ManagerOutput.ReadView read -> read.token() == token;
            case ManagerOutput.NoLeader none -> none.token() == token;
            case ManagerOutput.FromRaft _, ManagerOutput.SendToAgent _,
                    ManagerOutput.TakeSnapshot _, ManagerOutput.RaftView _,
                    ManagerOutput.Applied _, ManagerOutput.Event _,
                    ManagerOutput.NotLeader _ -> false;
        }).findFirst();
    }

    /// Ticks until nothing is due. Fails if something stays due at the same moment, because
    /// the loop would never end.
    private void settle() {
        for (int ticks = 0; manager.deadline(now) <= now; ticks++) {
            if (ticks == TURNS_MAX) {
                throw new AssertionError("still due at " + now + " after " + ticks + " ticks");
            }
            perform(manager.step(now, wallClock(), new ManagerInput.Tick()));
        }
    }

    private Instant wallClock() {
        return BEGIN.plusMillis(now);
    }

    private void perform(List<ManagerOutput> outputs) {
        appliedPerStepMax = Math.max(appliedPerStepMax, outputs.stream()
                .filter(ManagerOutput.Applied.class::isInstance).count());
        for (ManagerOutput output : outputs) {
            if (output instanceof ManagerOutput.FromRaft(RaftOutput.Write write)) {
                unsynced = true;
                write(write);
            } else {
                visible.add(output);
            }
        }
        if (syncsEachStep) {
            sync();
        }
    }

    private void write(RaftOutput.Write write) {
        switch (write) {
            case RaftOutput.SaveHardState save -> hardState = save.state();
            case RaftOutput.TruncateFrom cut -> log.removeIf(e -> e.index() >= cut.index());
            case RaftOutput.Append append -> log.addAll(append.entries());
            case RaftOutput.ResetLog _ -> log.clear();
            case RaftOutput.DropBefore _ -> { }
        }
    }

    static Command firstCommand(long snapshotInterval) {
        ClusterSpec initial = TestObjects.settings();
        ClusterSpec spec = new ClusterSpec("default", new TreeMap<>(), initial.orchestration(),
                new ClusterSpec.Raft(snapshotInterval, Optional.of(0L), 500, 10, 1),
                initial.dispatcher(), initial.caConfig(), initial.taskDefaults(),
                initial.encryptionConfig());
        Cluster cluster = new Cluster("c", Version.NONE, BEGIN, BEGIN, spec, TlsInfo.NONE, false,
                List.of(), 24, 4789, new Cluster.JoinTokens("w", "m"), Cluster.Signer.of("key"),
                "", new Epoch(1, "l", "n", Instant.EPOCH), false);
        Node node = new Node(NODE, Version.NONE, BEGIN, BEGIN,
                new Node.Spec("", new TreeMap<>(), Node.Role.MANAGER, Node.Availability.ACTIVE),
                new Node.Description("node1", new Placement.Platform("x86_64", "linux"),
                        new Resources(2_000_000_000L, 1L << 34),
                        Node.Description.EMPTY.engine(), TlsInfo.NONE),
                new Node.Status(Node.State.UNKNOWN, "", "127.0.0.1"),
                Optional.of(new Node.Manager(MEMBER.number(), "127.0.0.1:2377")));
        return new Command(BEGIN, List.of(Transaction.of(
                List.of(new Change.Create(cluster), new Change.Create(node)))));
    }
}
