package sim.oracles;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import sim.DiskModel;
import sim.Replica;
import sim.SimNode;
import sim.worlds.RaftWorld;
import swarm.core.raft.Entry;
import swarm.core.raft.HardState;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.RaftOutput;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;

/// Checks everything that passes between the nodes and the world. It compares what a node
/// writes, sends and applies with the real content of its disk and with what all other nodes
/// did before. It shares no code with what it checks. It reads only outputs and platters,
/// and does not trust events.
///
/// - Election Safety: only one node sends a leader's messages in a term.
/// - Log Matching: an index and a term have one content and one predecessor, in all logs ever.
/// - Leader Completeness: a new leader's log has everything committed in earlier terms.
/// - State Machine Safety: only one entry per index is ever applied, and the
///   states after it are equal.
/// - A leader has the votes of a majority. A read returns all that was committed when it arrived.
/// - Durable before visible: what a message claims is on the sender's disk when it is sent.
/// - A commit is on the disks of a majority. Each write changes the state once. (Figure 3)
public final class RaftOracle {
    private final RaftWorld world;
    private final TreeMap<Long, MemberId> leaderOf = new TreeMap<>();
    private final TreeMap<MemberId, HardState> hardStates = new TreeMap<>();
    private final TreeMap<Long, TreeMap<MemberId, MemberId>> votesIn = new TreeMap<>();
    private final TreeMap<EntryId, EntryContent> knownEntries = new TreeMap<>();

    /// The last index that was committed when each read arrived, by token.
    private final TreeMap<Long, Long> committedAtRead = new TreeMap<>();

    /// Committed entries; entry i has index i + 1.
    private final List<CommittedEntry> committed = new ArrayList<>();
    private final TreeMap<Long, Long> appliedAt = new TreeMap<>();

    private record EntryId(long index, long term) implements Comparable<EntryId> {
        @Override public int compareTo(EntryId other) {
            int byIndex = Long.compare(index, other.index);
            return byIndex != 0 ? byIndex : Long.compare(term, other.term);
        }
    }

    private record EntryContent(byte[] data, long previousTerm) {}

    /// A committed entry, the committing leader's term, and the state after it (empty: not seen).
    private record CommittedEntry(Entry entry, long committedInTerm, byte[] state) {}

    public RaftOracle(RaftWorld world) {
        this.world = world;
    }

    public long commitIndex() {
        return committed.size();
    }

    /// Records the logs that nodes begin with. The first entry counts as committed by all.
    public void start(List<RecoveredState> disks) {
        Entry first = disks.getFirst().entries().getFirst();
        committed.add(new CommittedEntry(first, first.term(), new byte[0]));
        for (RecoveredState disk : disks) {
            long previousTerm = 0;
            for (Entry entry : disk.entries()) {
                knownEntries.put(new EntryId(entry.index(), entry.term()),
                        new EntryContent(entry.data(), previousTerm));
                previousTerm = entry.term();
            }
        }
    }

    // Writes.

    public void beforeWrite(SimNode node, RaftOutput.Write write) {
        DiskModel.State disk = node.disk.written();
        switch (write) {
            case RaftOutput.SaveHardState(HardState state) -> checkHardState(node.id, state);
            case RaftOutput.TruncateFrom(long index) -> checkTruncate(node, disk, index);
            case RaftOutput.Append(List<Entry> entries) -> checkAppend(node, disk, entries);
            case RaftOutput.ResetLog(long next) -> require(next == disk.snapshot().index() + 1,
                    node, "resets its log to where its snapshot does not end");
            case RaftOutput.DropBefore(long index) -> require(index <= disk.snapshot().index() + 1,
                    node, "drops entries that no snapshot stands for");
        }
    }

    private void checkHardState(MemberId id, HardState state) {
        HardState before = hardStates.getOrDefault(id, HardState.START);
        Violation.unless(state.term() >= before.term(), id + " goes back to an earlier term");
        Violation.unless(state.term() > before.term() || before.votedFor().isEmpty()
                || before.votedFor().equals(state.votedFor()), id + " votes twice in "
                + state.term());
    }

    /// A node in an earlier term than that of the commit was not counted for it. It may still lose
    /// the entry to a late message of its term's leader. (Figure 8)
    private void checkTruncate(SimNode node, DiskModel.State disk, long from) {
        for (long i = from; i <= Math.min(commitIndex(), disk.lastIndex()); i++) {
            Optional<Entry> entry = disk.entry(i);
            boolean isCommitted = entry.isPresent() && same(entry.get(), committed(i).entry)
                    && committed(i).committedInTerm <= disk.hard().term();
            require(!isCommitted, node, "cuts off the committed entry " + i);
        }
    }

    private void checkAppend(SimNode node, DiskModel.State disk, List<Entry> entries) {
        long previousTerm = disk.log().isEmpty() ? disk.snapshot().term()
                : disk.log().getLast().term();
        require(entries.getFirst().index() == disk.lastIndex() + 1, node, "leaves a gap");
        for (Entry entry : entries) {
            EntryContent content = new EntryContent(entry.data(), previousTerm);
            EntryContent known =
                    knownEntries.putIfAbsent(new EntryId(entry.index(), entry.term()), content);
            require(known == null || known.previousTerm == previousTerm
                    && Arrays.equals(known.data, entry.data()), node,
                    "has another entry " + entry.index() + " of term " + entry.term());
            previousTerm = entry.term();
        }
    }

    // Messages.

    public void beforeSend(SimNode node, MemberId to, Message message) {
        DiskModel.State disk = node.disk.durable();
        hardStates.merge(node.id, disk.hard(), (a, b) -> b.term() >= a.term() ? b : a);
        require(disk.hard().term() >= message.term(), node, "speaks in a term it may forget");
        recordVote(node, to, message);
        if (disk.hard().term() > message.term()) {
            // The node went on to a later term in the same round, so it cannot
            // undo anything of this one.
            return;
        }
        switch (message) {
            case Message.PreVoteRequest _ -> checkIsVoter(node);
            case Message.VoteRequest _ -> {
                checkIsVoter(node);
                require(votedFor(disk, node.id), node,
                        "asks for votes without having kept its own");
            }
            case Message.VoteReply m -> require(!m.granted() || votedFor(disk, to), node,
                    "gives a vote that it may forget");
            case Message.AppendAccepted m -> require(disk.lastIndex() >= m.match(), node,
                    "accepts up to " + m.match() + " but may lose it");
            case Message.FromLeader m -> checkLeader(node, disk, m);
            case Message.PreVoteReply _, Message.AppendRefused _, Message.HeartbeatReply _,
                    Message.SnapshotAccepted _, Message.StaleTerm _, Message.NotAMember _ -> {
                // These claim nothing but their term.
            }
        }
    }

    private static void checkIsVoter(SimNode node) {
        require(configurations(node.disk.written()).stream().anyMatch(
                voters -> voters.contains(node.id)), node, "stands for election but is no voter");
    }

    private void recordVote(SimNode node, MemberId to, Message message) {
        Optional<MemberId> candidate = switch (message) {
            case Message.VoteReply m when m.granted() -> Optional.of(to);
            case Message.VoteRequest _ -> Optional.of(node.id);
            case Message _ -> Optional.empty();
        };
        candidate.ifPresent(c -> {
            TreeMap<MemberId, MemberId> votes =
                    votesIn.computeIfAbsent(message.term(), _ -> new TreeMap<>());
            MemberId before = votes.putIfAbsent(node.id, c);
            require(before == null || before.equals(c), node, "votes twice in " + message.term());
        });
    }

    private static boolean votedFor(DiskModel.State disk, MemberId candidate) {
        return disk.hard().votedFor().equals(Optional.of(candidate));
    }

    private void checkLeader(SimNode node, DiskModel.State disk, Message.FromLeader message) {
        MemberId known = leaderOf.putIfAbsent(message.term(), node.id);
        require(known == null || known.equals(node.id), node,
                "leads in term " + message.term() + " besides " + known);
        if (known == null) {
            require(hasMajorityOfVotes(node, disk), node, "leads without a majority's votes");
            for (long i = disk.snapshot().index() + 1; i <= commitIndex(); i++) {
                if (committed(i).committedInTerm < message.term()) {
                    Optional<Entry> entry = disk.entry(i);
                    require(entry.isPresent() && same(entry.get(), committed(i).entry), node,
                            "leads without the committed entry " + i);
                }
            }
        }
        switch (message) {
            case Message.Append m -> m.entries().forEach(entry ->
                    require(has(node.disk.written(), entry), node,
                            "sends entry " + entry.index() + " that its log does not have"));
            case Message.Heartbeat _, Message.SnapshotChunk _, Message.TimeoutNow _ -> {
                // Nothing more to check.
            }
        }
    }

    /// Whether a majority, including the node itself, has voted for it in its disk's term.
    private boolean hasMajorityOfVotes(SimNode node, DiskModel.State disk) {
        TreeMap<MemberId, MemberId> votes =
                new TreeMap<>(votesIn.getOrDefault(disk.hard().term(), new TreeMap<>()));
        disk.hard().votedFor().ifPresent(candidate -> votes.put(node.id, candidate));
        return majorityOfAny(node, id -> node.id.equals(votes.get(id)));
    }

    /// Records what is committed when a read first arrives. The read must not return less.
    public void beforeRead(long token) {
        committedAtRead.putIfAbsent(token, commitIndex());
    }

    public void beforeAnswer(SimNode node, long token, long index) {
        require(index >= committedAtRead.remove(token), node, "reads from the past, at " + index);
    }

    // Commits and applied entries.

    /// Checks that a leader counts replicas only for entries of its own term, which commit the
    /// earlier ones with them. (§5.4.2)
    public void beforeCommit(SimNode node, List<Entry> entries) {
        long term = node.disk.durable().hard().term();
        boolean isLeader = node.id.equals(leaderOf.get(term));
        Entry last = entries.getLast();
        require(!isLeader || last.index() <= commitIndex() || last.term() == term, node,
                "commits entry " + last.index() + " of the earlier term " + last.term());
    }

    public void beforeApply(SimNode node, Entry entry) {
        if (entry.index() <= commitIndex()) {
            require(same(entry, committed(entry.index()).entry), node,
                    "applies another entry " + entry.index());
            return;
        }
        require(entry.index() == commitIndex() + 1, node, "applies an entry that is not committed");
        require(majorityOfAny(node, id -> hasDurable(id, entry)), node, "commits entry "
                + entry.index() + " that no majority is sure to keep");
        committed.add(new CommittedEntry(entry, node.disk.durable().hard().term(), new byte[0]));
    }

    private boolean hasDurable(MemberId id, Entry entry) {
        return world.find(id).filter(node -> has(node.disk.durable(), entry)).isPresent();
    }

    private static boolean has(DiskModel.State disk, Entry entry) {
        return disk.snapshot().index() >= entry.index()
                || disk.entry(entry.index()).filter(e -> same(e, entry)).isPresent();
    }

    private static boolean majorityOfAny(SimNode node, Predicate<MemberId> claim) {
        return configurations(node.disk.written()).stream().anyMatch(
                voters -> 2 * voters.stream().filter(claim).count() > voters.size());
    }

    /// Returns the voters of the newest configuration in a log and of the one before it, read from
    /// their bytes. The round that commits an entry may have appended the newest one after that.
    private static List<List<MemberId>> configurations(DiskModel.State disk) {
        List<byte[]> all = new ArrayList<>();
        all.add(disk.snapshot().configuration());
        for (Entry entry : disk.log()) {
            boolean afterSnapshot = entry.index() > disk.snapshot().index();
            if (afterSnapshot && entry.kind() == Entry.Kind.CONFIGURATION) {
                all.add(entry.data());
            }
        }
        return all.subList(Math.max(0, all.size() - 2), all.size()).stream()
                .filter(bytes -> bytes.length > 0).map(RaftOracle::voters).toList();
    }

    private static List<MemberId> voters(byte[] configuration) {
        ByteBuffer in = ByteBuffer.wrap(configuration);
        List<MemberId> voters = new ArrayList<>();
        for (int i = in.getInt(); i > 0; i--) {
            voters.add(new MemberId(in.getLong()));
        }
        return voters;
    }

    public void afterApply(SimNode node, Entry entry) {
        if (node.replica().changed()) {
            long id = Replica.Command.decode(entry.data()).id();
            Long before = appliedAt.putIfAbsent(id, entry.index());
            require(before == null || before == entry.index(), node,
                    "does write " + id + " again at " + entry.index() + ", first at " + before);
        }
        compareState(node, entry.index());
    }

    public void afterRestore(SimNode node, SnapshotMeta meta) {
        require(node.replica().applied() == meta.index(), node, "loads another snapshot's bytes");
        require(meta.index() <= commitIndex(), node, "loads a snapshot of what is not committed");
        compareState(node, meta.index());
    }

    private void compareState(SimNode node, long index) {
        CommittedEntry known = committed(index);
        byte[] state = node.replica().snapshot();
        if (known.state.length == 0) {
            committed.set((int) index - 1,
                    new CommittedEntry(known.entry, known.committedInTerm, state));
        } else {
            require(Arrays.equals(known.state, state), node, "has another state after " + index);
        }
    }

    private CommittedEntry committed(long index) {
        return committed.get((int) index - 1);
    }

    private static boolean same(Entry a, Entry b) {
        return a.index() == b.index() && a.term() == b.term() && a.kind() == b.kind()
                && Arrays.equals(a.data(), b.data());
    }

    private static void require(boolean holds, SimNode node, String failure) {
        Violation.unless(holds, "node " + node.id + " " + failure);
    }
}
