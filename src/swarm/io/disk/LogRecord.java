package swarm.io.disk;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import swarm.core.raft.Entry;
import swarm.core.raft.HardState;
import swarm.core.raft.MemberId;

/// A record of the log after decryption. The first byte is its type.
///
///     1 HEAD   previous segment 8, number of its valid records 4, records in this first batch 4,
///              term 8, voted 1, vote 8, index of the next entry 8
///     2 STATE  term 8, voted 1, vote 8
///     3 ENTRY  index 8, term 8, kind 1 (1 NOOP, 2 COMMAND, 3 CONFIGURATION), data
///     4 CUT    remove the entries from index 8 on
///     5 RESET  remove all entries; the next one has index 8
///     6 MANY   several ENTRY records, each after its length 4
///
/// `voted` is 0 (no vote), 1 (`vote` is a member), 2 (`vote` is the index up to which entries were
/// lost) or 3 (the log has diverged). The last two replace the vote: such a server does not vote.
///
/// Entries that are written together are stored as one MANY record, because sealing each of them
/// would cost more than everything else. Reading unpacks them again.
///
/// Invariants: every segment begins with a HEAD and has only one, so term and vote survive the
/// deletion of older segments. The size of a HEAD is constant.
/// Source: Raft Figure 2, persistent state.
sealed interface LogRecord {
    int HEAD_BYTES = 1 + 8 + 4 + 4 + 17 + 8;
    byte ENTRY = 3;
    byte MANY = 6;
    byte VOTED = 1;
    byte LOST = 2;
    byte DIVERGED = 3;

    /// Starts a segment and refers to the previous one.
    record Head(long previous, int previousRecords, int batchRecords, HardState state, long next)
            implements LogRecord {}

    /// Replaces term and vote.
    record State(HardState state) implements LogRecord {}

    /// Appends an entry.
    record Added(Entry entry) implements LogRecord {}

    /// Removes the entries from `from` on.
    record Cut(long from) implements LogRecord {}

    /// Removes all entries. The next one has index `next`.
    record Reset(long next) implements LogRecord {}

    /// Encodes this record.
    default byte[] encode() {
        return switch (this) {
            case Head head -> put(ByteBuffer.allocate(HEAD_BYTES).put((byte) 1)
                    .putLong(head.previous).putInt(head.previousRecords).putInt(head.batchRecords),
                    head.state).putLong(head.next).array();
            case State state -> put(ByteBuffer.allocate(18).put((byte) 2), state.state).array();
            case Added added -> encode(added.entry);
            case Cut cut -> ByteBuffer.allocate(9).put((byte) 4).putLong(cut.from).array();
            case Reset reset -> ByteBuffer.allocate(9).put((byte) 5).putLong(reset.next).array();
        };
    }

    /// Returns the size of `encode()` in bytes.
    default int bytes() {
        return this instanceof Added added ? 18 + added.entry.data().length : encode().length;
    }

    private static byte[] encode(Entry entry) {
        return ByteBuffer.allocate(18 + entry.data().length).put(ENTRY)
                .putLong(entry.index()).putLong(entry.term())
                .put((byte) (entry.kind().ordinal() + 1)).put(entry.data()).array();
    }

    private static ByteBuffer put(ByteBuffer out, HardState state) {
        out.putLong(state.term());
        if (!state.diverged() && state.lostIndex() == 0) {
            return out.put(state.votedFor().isPresent() ? VOTED : 0)
                    .putLong(state.votedFor().map(MemberId::number).orElse(0L));
        }
        return out.put(state.diverged() ? DIVERGED : LOST).putLong(state.lostIndex());
    }

    /// Returns the size of a number of entries, `bytes` long in total, after joining them.
    static int joinedBytes(int entries, int bytes) {
        return entries == 1 ? bytes : 1 + entries * Integer.BYTES + bytes;
    }

    /// Joins consecutive entries into the bytes that are sealed as one record.
    static byte[] joined(List<byte[]> entries) {
        if (entries.size() == 1) {
            return entries.getFirst();
        }
        int bytes = entries.stream().mapToInt(each -> each.length).sum();
        ByteBuffer out = ByteBuffer.allocate(joinedBytes(entries.size(), bytes)).put(MANY);
        entries.forEach(each -> out.putInt(each.length).put(each));
        return out.array();
    }

    /// Decodes the records that were sealed as one. Returns an empty list if the bytes are invalid.
    static List<LogRecord> unpacked(byte[] bytes) {
        if (bytes.length == 0 || bytes[0] != MANY) {
            return decode(bytes).stream().toList();
        }
        List<LogRecord> records = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(bytes, 1, bytes.length - 1);
        while (in.remaining() >= Integer.BYTES) {
            int length = in.getInt();
            int end = in.position() + length;
            Optional<LogRecord> each = length < 0 || length > in.remaining() ? Optional.empty()
                    : decode(Arrays.copyOfRange(bytes, in.position(), end));
            if (each.isEmpty()) {
                return List.of();
            }
            records.add(each.get());
            in.position(end);
        }
        return records;
    }

    /// Decodes one record. Returns empty if the bytes are invalid.
    private static Optional<LogRecord> decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            return switch (in.get()) {
                case 1 -> Optional.of(new Head(in.getLong(), in.getInt(), in.getInt(),
                        state(in), in.getLong()));
                case 2 -> Optional.of(new State(state(in)));
                case ENTRY -> entry(in);
                case 4 -> Optional.of(new Cut(in.getLong()));
                case 5 -> Optional.of(new Reset(in.getLong()));
                default -> Optional.empty();
            };
        } catch (BufferUnderflowException tooShort) {
            return Optional.empty();
        }
    }

    private static HardState state(ByteBuffer in) {
        long term = in.getLong();
        byte voted = in.get();
        long vote = in.getLong();
        return new HardState(term,
                voted == VOTED ? Optional.of(new MemberId(vote)) : Optional.empty(),
                voted == LOST ? vote : 0, voted == DIVERGED);
    }

    private static Optional<LogRecord> entry(ByteBuffer in) {
        long index = in.getLong();
        long term = in.getLong();
        int kind = in.get() - 1;
        byte[] data = new byte[in.remaining()];
        in.get(data);
        return Arrays.stream(Entry.Kind.values()).filter(known -> known.ordinal() == kind)
                .findFirst().map(known -> new Added(new Entry(index, term, known, data)));
    }
}
