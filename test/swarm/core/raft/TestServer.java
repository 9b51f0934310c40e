package swarm.core.raft;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// Test driver for one server: the test steps it by hand, its writes succeed at once,
/// and its outputs are kept for inspection. Server 1 is under test; the others exist
/// only as ids in messages.
final class TestServer {
    static final RaftConfig CONFIG =
            new RaftConfig(new RaftConfig.Limits(1000, 4, 5000, 10), true);

    /// A server without a configuration: it waits for a leader and never starts an election.
    static final RecoveredState EMPTY =
            new RecoveredState(HardState.START, SnapshotMeta.NONE, List.of());

    static final long START_MS = 1_000_000;

    final Raft raft;
    final List<RaftOutput> outputs = new ArrayList<>();

    /// The log entries on the disk.
    final List<Entry> disk = new ArrayList<>();
    long now = START_MS;

    TestServer(RecoveredState found) {
        this(found, 1);
    }

    TestServer(RecoveredState found, long self) {
        this(found, self, 1);
    }

    TestServer(RecoveredState found, long self, long seed) {
        raft = new Raft(CONFIG, id(self), found, new Random(seed), now);
        disk.addAll(found.entries());
    }

    static MemberId id(long number) {
        return new MemberId(number);
    }

    static List<MemberId> ids(long... numbers) {
        return Arrays.stream(numbers).mapToObj(MemberId::new).toList();
    }

    /// Creates a log as the paper draws it: the terms of its entries from index 1 on. Entry 1 makes
    /// the servers 1 to `voters` voters.
    static RecoveredState log(int voters, long term, long... terms) {
        return new RecoveredState(new HardState(term, Optional.empty()), SnapshotMeta.NONE,
                entries(voters, terms));
    }

    static List<Entry> entries(int voters, long... terms) {
        List<Entry> entries = new ArrayList<>();
        for (long entryTerm : terms) {
            entries.add(command(entries.size() + 1, entryTerm));
        }
        long[] numbers = new long[voters];
        Arrays.setAll(numbers, i -> i + 1);
        Configuration all = new Configuration(ids(numbers), List.of());
        entries.set(0, new Entry(1, terms[0], Entry.Kind.CONFIGURATION, all.encode()));
        return entries;
    }

    static Entry command(long index, long term) {
        return new Entry(index, term, Entry.Kind.COMMAND, new byte[] {(byte) term});
    }

    /// Runs one round with one input, as RaftOutput describes it, and returns its outputs.
    List<RaftOutput> step(RaftInput input) {
        List<RaftOutput> all = new ArrayList<>();
        List<RaftOutput> some = raft.step(now, input);
        while (!some.isEmpty()) {
            all.addAll(some);
            some.forEach(this::write);
            boolean wrote = some.stream().anyMatch(o -> o instanceof RaftOutput.Write);
            some = wrote ? raft.step(now, persisted()) : List.of();
        }
        outputs.addAll(all);
        return all;
    }

    private void write(RaftOutput output) {
        switch (output) {
            case RaftOutput.Append(List<Entry> entries) -> disk.addAll(entries);
            case RaftOutput.TruncateFrom(long index) -> disk.removeIf(e -> e.index() >= index);
            case RaftOutput.ResetLog _ -> disk.clear();
            case RaftOutput _ -> {
                // Not part of the disk state that the tests check.
            }
        }
    }

    RaftInput.Persisted persisted() {
        return new RaftInput.Persisted(raft.lastIndex(), raft.lastTerm());
    }

    List<RaftOutput> receive(long from, Message message) {
        return step(new RaftInput.Received(id(from), message));
    }

    /// Advances the time to the next deadline.
    List<RaftOutput> timeOut() {
        now = Math.max(now, raft.deadline());
        return step(new RaftInput.Tick());
    }

    /// Times out, then wins the pre-vote and the election with the given voters.
    List<RaftOutput> lead(long... voters) {
        timeOut();
        long asked = raft.term();
        for (long voter : voters) {
            receive(voter, new Message.PreVoteReply(asked, asked, true));
        }
        List<RaftOutput> last = new ArrayList<>();
        for (long voter : voters) {
            last.addAll(receive(voter, new Message.VoteReply(asked + 1, true)));
        }
        return last;
    }

    static <T> List<T> ofType(Class<T> type, List<RaftOutput> outputs) {
        return outputs.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /// Returns the messages of one type to any receiver, in order.
    static <T extends Message> List<T> messages(Class<T> type, List<RaftOutput> outputs) {
        return ofType(RaftOutput.Send.class, outputs).stream().map(RaftOutput.Send::message)
                .filter(type::isInstance).map(type::cast).toList();
    }

    static List<Long> committed(List<RaftOutput> outputs) {
        return ofType(RaftOutput.Committed.class, outputs).stream()
                .flatMap(c -> c.entries().stream()).map(Entry::index).toList();
    }
}
