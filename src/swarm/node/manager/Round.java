package swarm.node.manager;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import swarm.core.manager.Manager;
import swarm.core.manager.ManagerInput;
import swarm.core.manager.ManagerOutput;
import swarm.core.protocol.Greeting;
import swarm.core.raft.Message;
import swarm.core.raft.RaftInput;
import swarm.core.raft.RaftOutput;
import swarm.core.roles.EpochStatus;
import swarm.core.store.View;
import swarm.io.disk.Wal;
import swarm.io.wire.EpochTracker;
import swarm.runtime.Invariant;

/// One round of a manager, which guarantees *durable before visible*:
/// 1. The manager steps every waiting input.
/// 2. Raft's writes are written to the log and synced once.
/// 3. The manager is notified of the sync. Further writes are written and synced in the same way.
/// 4. Only then are messages, answers and events sent, in order.
///
/// The exception is raft's AppendEntries, which are sent at once: the followers write new entries
/// while this manager's disk does. RaftOutput says why this is safe.
///
/// If a sync fails, no other output of the round is performed, and the node stops. If the disk has
/// no room for the writes, the round can be finished later.
///
/// The simulator runs this class too. No other class may perform a manager's outputs.
public final class Round {
    /// The longest chain is: a vote leads to leadership, that to a first
    /// entry, and that to its commit.
    private static final int SYNCS_MAX = 10;
    /// The number of writes that are compared with a rival's. One is not enough: a write that was
    /// repeated after a change of leader may follow different writes in two logs.
    private static final int WRITES_COMPARED = 100;

    private final Manager manager;
    private final Wal wal;
    private final Consumer<ManagerOutput> world;
    /// The visible outputs of the round, until its writes are durable.
    private final List<ManagerOutput> visible = new ArrayList<>();
    /// Whether the other managers' messages are dropped. Set by `publish`.
    private boolean paused;

    /// Creates the rounds of a manager on its log. `world` performs the visible
    /// outputs and must not wait.
    public Round(Manager manager, Wal wal, Consumer<ManagerOutput> world) {
        this.manager = manager;
        this.wal = wal;
        this.world = world;
    }

    /// Steps the inputs, then a tick if one is due, and performs the outputs.
    ///
    /// @throws OutOfSpaceException if the disk has no room; the next call must be to [#finish]
    /// @throws IOException if the log cannot be synced; the node must stop
    public void run(long now, Instant wallClock, List<ManagerInput> inputs) throws IOException {
        for (ManagerInput input : inputs) {
            if (!(paused && input instanceof ManagerInput.ToRaft(RaftInput.Received _))) {
                write(manager.step(now, wallClock, input));
            }
        }
        if (manager.deadline(now) <= now) {
            write(manager.step(now, wallClock, new ManagerInput.Tick()));
        }
        finish(now, wallClock);
    }

    /// Makes the round's writes durable and performs its other outputs. Throws like [#run].
    public void finish(long now, Instant wallClock) throws IOException {
        for (int syncs = 0; wal.dirty(); syncs++) {
            Invariant.check(syncs < SYNCS_MAX, "a round ends");
            write(manager.step(now, wallClock, manager.replicate()));
            wal.sync();
            write(manager.step(now, wallClock, manager.persisted()));
        }
        visible.forEach(world);
        visible.clear();
    }

    /// Passes the manager's state to the tracker, which may pause the manager. Call it before the
    /// first round and after each one. `addr` is the manager's advertised address.
    public void publish(EpochTracker epochs, String addr) {
        View committed = manager.committed();
        Supplier<View> wholeLog = manager.wholeLog();
        paused = epochs.onRound(new EpochStatus.ManagerState(addr,
                manager.isLeading() ? Greeting.Leader.SELF
                        : manager.hearsLeader() ? Greeting.Leader.OTHER : Greeting.Leader.NONE,
                id -> committed.answer(id).isPresent(),
                () -> wholeLog.get().lastWrites(WRITES_COMPARED)));
    }

    private void write(List<ManagerOutput> outputs) throws IOException {
        for (ManagerOutput output : outputs) {
            switch (output) {
                case ManagerOutput.FromRaft(RaftOutput.Write write) -> write(wal, write);
                case ManagerOutput.FromRaft(RaftOutput.Send(_, Message.Append _)) ->
                    world.accept(output);
                case ManagerOutput _ -> visible.add(output);
            }
        }
    }

    /// Performs one of raft's writes, without a sync.
    public static void write(Wal wal, RaftOutput.Write write) throws IOException {
        switch (write) {
            case RaftOutput.SaveHardState save -> wal.saveHardState(save.state());
            case RaftOutput.TruncateFrom truncate -> wal.truncateFrom(truncate.index());
            case RaftOutput.Append append -> wal.append(append.entries());
            case RaftOutput.ResetLog reset -> wal.resetTo(reset.nextIndex());
            case RaftOutput.DropBefore drop -> wal.dropBefore(drop.index());
        }
    }
}
