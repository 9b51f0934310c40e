package sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import sim.oracles.Violation;
import sim.worlds.RaftWorld;
import swarm.core.raft.Configuration;
import swarm.core.raft.Entry;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.Raft;
import swarm.core.raft.RaftEvent;
import swarm.core.raft.RaftInput;
import swarm.core.raft.RaftOutput;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;

/// One process on one machine: the real Raft with the round that RaftOutput describes, a disk that
/// takes time, a clock with a pace of its own, and a death that can come between any two outputs.
public final class SimNode extends SimProcess {
    /// Inputs above this number are dropped, as by a full socket.
    private static final int MAILBOX_MAX = 300;

    public final MemberId id;
    public final DiskModel disk;
    private final RaftWorld world;

    /// Empty while the process is not running.
    private Optional<Raft> raft = Optional.empty();
    private Replica replica = new Replica();

    private boolean retired;

    /// Whether a round is in progress, perhaps waiting for the disk.
    private boolean busy;
    private final List<RaftInput> mailbox = new ArrayList<>();

    /// When the next check of the deadline is planned.
    private long wakesAtUs = Long.MAX_VALUE;

    /// Requests without an answer, by token; and those in the log, by index.
    private final TreeMap<Long, ReplyHandler> requests = new TreeMap<>();
    private final TreeMap<Long, PendingWrite> writes = new TreeMap<>();

    /// Maximum random delay added to each sync, in microseconds.
    public long slowSyncUs;

    /// Whether the next sync fails.
    public boolean failSync;

    /// Outputs until the process dies; negative for never.
    public int outputsUntilCrash = -1;

    /// Receives the outcome of a request.
    public interface ReplyHandler {
        /// The request was done; `value` is what the read or the write found.
        void done(long value);

        /// The request was not done by this node. `leader` may be able to do it.
        void refused(Optional<MemberId> leader);
    }

    private record PendingWrite(long token, long term) {}

    public SimNode(MemberId id, RaftWorld world, RandomGenerator random) {
        super(world, id, random);
        this.id = id;
        this.world = world;
        this.disk = new DiskModel(world.realDisks
                ? Optional.of(new RealDisk(random.nextLong())) : Optional.empty());
    }

    @Override public boolean running() {
        return raft.isPresent();
    }

    public Optional<Raft> raft() {
        return raft;
    }

    public Replica replica() {
        return replica;
    }

    /// Changes the clock's pace, or moves it forward; the process notices.
    public void changeClock(long pace, long leapUs) {
        clock.change(pace, leapUs);
        if (running()) {
            later(0, this::wake);
        }
    }

    // Start and end of the process.

    public void start() {
        if (running()) {
            return;
        }
        beginLife();
        busy = false;
        wakesAtUs = Long.MAX_VALUE;
        outputsUntilCrash = -1;
        failSync = false;
        RecoveredState found = recover();
        replica = Replica.restore(disk.durable().bytes());
        raft = Optional.of(new Raft(world.config, id, found, random, clock.nowMs()));
        note("starts");
        wakeLater();
    }

    /// Reads the disk at a start. If the power fails meanwhile, the start is repeated.
    private RecoveredState recover() {
        try {
            return disk.recover();
        } catch (SimDisk.Crashed e) {
            note("loses its power while it starts");
            disk.crash(random, true);
            return disk.recover();
        }
    }

    public void crash(String how) {
        kill(how, true);
    }

    @Override void kill(String how, boolean power) {
        if (!running()) {
            return;
        }
        note("dies: " + how);
        beginLife();
        raft = Optional.empty();
        disk.crash(random, power);
        mailbox.clear();
        requests.clear();
        writes.clear();
        world.network.onProcessEnd(id);
    }

    /// Switches the machine off for good.
    public void retire() {
        crash("retired");
        retired = true;
    }

    public boolean retired() {
        return retired;
    }

    // Inputs.

    void receive(MemberId from, Message message) {
        if (mailbox.size() < MAILBOX_MAX) {
            put(new RaftInput.Received(from, message));
        }
    }

    public void put(RaftInput input) {
        if (running()) {
            mailbox.add(input);
            if (!busy && mailbox.size() == 1) {
                later(1 + random.nextLong(50), this::round);
            }
        }
    }

    public void ask(RaftInput.Request request, ReplyHandler handler) {
        if (running()) {
            requests.put(request.token(), handler);
            world.oracle.beforeRead(request.token());
            put(request);
        }
    }

    private void wakeLater() {
        long deadline = raft.orElseThrow().deadline();
        if (!mailbox.isEmpty()) {
            later(1 + random.nextLong(50), this::round);
        } else if (deadline != Long.MAX_VALUE) {
            long inUs = clock.untilUs(deadline);
            if (world.time.nowUs() + inUs < wakesAtUs) {
                wakesAtUs = world.time.nowUs() + inUs;
                later(inUs, this::wake);
            }
        }
    }

    /// Runs a round if the deadline has passed. It may have moved since this call was planned.
    void wake() {
        wakesAtUs = Long.MAX_VALUE;
        if (!busy && clock.nowMs() >= raft.orElseThrow().deadline()) {
            round();
        } else if (!busy) {
            wakeLater();
        }
    }

    // The round.

    /// Processes the waiting inputs, and then a tick if the deadline has passed.
    private void round() {
        long deadline = raft.orElseThrow().deadline();
        if (busy || mailbox.isEmpty() && clock.nowMs() < deadline) {
            return;
        }
        busy = true;
        List<RaftOutput> outputs = new ArrayList<>();
        while (!mailbox.isEmpty()) {
            outputs.addAll(step(mailbox.removeFirst()));
        }
        if (clock.nowMs() >= raft.orElseThrow().deadline()) {
            outputs.addAll(step(new RaftInput.Tick()));
        }
        write(outputs, new ArrayList<>());
    }

    private List<RaftOutput> step(RaftInput input) {
        return raft.orElseThrow().step(clock.nowMs(), input);
    }

    /// Performs all writes in order, then one sync. AppendEntries are sent at once; all other
    /// outputs wait in `rest`.
    private void write(List<RaftOutput> outputs, List<RaftOutput> rest) {
        boolean wrote = false;
        outputs.addAll(step(new RaftInput.Replicate()));
        for (RaftOutput output : outputs) {
            if (output instanceof RaftOutput.Write write) {
                if (crashesNow()) {
                    return;
                }
                wrote = true;
                world.oracle.beforeWrite(this, write);
                disk.write(write);
            } else if (output instanceof RaftOutput.Send(MemberId to, Message.Append append)) {
                if (crashesNow()) {
                    return;
                }
                send(to, append);
            } else {
                rest.add(output);
            }
        }
        if (wrote) {
            long slow = slowSyncUs == 0 ? 0 : random.nextLong(slowSyncUs);
            later(200 + random.nextLong(600) + slow, () -> afterSync(rest));
        } else {
            perform(rest);
        }
    }

    private void afterSync(List<RaftOutput> rest) {
        if (failSync && !disk.failSync()) {
            kill("a sync failed", false);
            return;
        }
        disk.sync();
        Raft now = raft.orElseThrow();
        write(step(new RaftInput.Persisted(now.lastIndex(), now.lastTerm())), rest);
    }

    private void perform(List<RaftOutput> rest) {
        for (RaftOutput output : rest) {
            if (crashesNow()) {
                return;
            }
            perform(output);
        }
        disk.maintain();
        busy = false;
        wakeLater();
    }

    private boolean crashesNow() {
        boolean crashes = outputsUntilCrash == 0;
        outputsUntilCrash = Math.max(-1, outputsUntilCrash - 1);
        if (crashes) {
            crash("between two outputs");
        }
        return crashes;
    }

    private void perform(RaftOutput output) {
        switch (output) {
            case RaftOutput.Write _ -> throw new Violation("a write after the sync");
            case RaftOutput.Send(MemberId to, Message message) -> send(to, message);
            case RaftOutput.SendSnapshotChunk chunk -> sendChunk(chunk);
            case RaftOutput.StoreSnapshotChunk(SnapshotMeta _, long offset, byte[] bytes) ->
                disk.storeChunk(offset, bytes);
            case RaftOutput.InstallSnapshot(SnapshotMeta meta) ->
                later(500 + random.nextLong(20_000), () -> install(meta));
            case RaftOutput.Committed(List<Entry> entries) -> {
                world.oracle.beforeCommit(this, entries);
                entries.forEach(this::apply);
            }
            case RaftOutput.Accepted(long token, long index, long term) ->
                writes.put(index, new PendingWrite(token, term));
            case RaftOutput.ReadReady(long token, long index) -> readReady(token, index);
            case RaftOutput.Transferred(long token, MemberId _) -> answer(token, 0);
            case RaftOutput.Refused(long token, RaftOutput.Refusal reason) ->
                refuse(token, reason);
            case RaftOutput.ProbeConnection(MemberId peer) -> world.network.dial(id, peer);
            case RaftOutput.Event(RaftEvent event) -> world.onEvent(this, event);
        }
    }

    private void send(MemberId to, Message message) {
        world.oracle.beforeSend(this, to, message);
        world.network.send(id, to, message);
    }

    private void sendChunk(RaftOutput.SendSnapshotChunk chunk) {
        DiskModel.State state = disk.durable();
        if (state.snapshot().index() != chunk.header().meta().index()) {
            return;
        }
        int from = (int) chunk.header().offset();
        int to = Math.min(state.bytes().length, from + chunk.bytesMax());
        byte[] piece = Arrays.copyOfRange(state.bytes(), from, to);
        send(chunk.to(), chunk.header().withData(piece, to == state.bytes().length));
    }

    private void install(SnapshotMeta meta) {
        boolean good = random.nextInt(20) > 0;
        if (good) {
            disk.saveSnapshot(meta, disk.partialSnapshot());
            replica = Replica.restore(disk.partialSnapshot());
            world.oracle.afterRestore(this, meta);
        }
        put(new RaftInput.SnapshotInstalled(meta, good));
    }

    private void apply(Entry entry) {
        world.oracle.beforeApply(this, entry);
        long found = replica.apply(entry);
        world.oracle.afterApply(this, entry);
        Optional.ofNullable(writes.remove(entry.index())).ifPresent(w -> {
            if (w.term == entry.term()) {
                answer(w.token, found);
            } else {
                refuse(w.token, new RaftOutput.NotLeader(Optional.empty()));
            }
        });
        long since = replica.applied() - disk.written().snapshot().index();
        if (since == world.snapshotEvery) {
            takeSnapshot();
        }
    }

    /// Takes a snapshot now; it becomes durable later.
    private void takeSnapshot() {
        long index = replica.applied();
        byte[] bytes = replica.snapshot();
        SnapshotMeta meta = raft.orElseThrow().snapshotMetaAt(index);
        later(1000 + random.nextLong(50_000), () -> {
            if (disk.written().snapshot().index() < index) {
                disk.saveSnapshot(meta, bytes);
                put(new RaftInput.SnapshotTaken(meta, world.keptEntries));
            }
        });
    }

    private void readReady(long token, long index) {
        Violation.unless(replica.applied() >= index, "a read is ready before its entries are");
        world.oracle.beforeAnswer(this, token, index);
        Optional.ofNullable(requests.remove(token)).ifPresent(handler ->
                handler.done(replica.read(world.clients.keyOfRead(token))));
    }

    private void answer(long token, long value) {
        Optional.ofNullable(requests.remove(token)).ifPresent(handler -> handler.done(value));
    }

    private void refuse(long token, RaftOutput.Refusal reason) {
        Optional<MemberId> leader = switch (reason) {
            case RaftOutput.NotLeader(Optional<MemberId> other) -> other;
            case RaftOutput.Busy _ -> Optional.of(id);
            case RaftOutput.Invalid _ -> Optional.empty();
        };
        Optional.ofNullable(requests.remove(token)).ifPresent(handler -> handler.refused(leader));
    }

    public Configuration configuration() {
        return raft.orElseThrow().configuration();
    }
}
