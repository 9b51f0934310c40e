package swarm.core.raft;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import swarm.runtime.Invariant;

/// Encodes and decodes messages. The first byte is the message type. The fields follow in the order
/// of the record, big-endian: numbers take 8 bytes, booleans 1, and a position is an index and a
/// term. Byte arrays and lists follow a count of 4 bytes. An entry of an Append is its term, kind
/// (1 byte) and data; its index follows from its position in the list.
///
///     Heartbeat(term 3, round 7, commit 5):
///     06  00 00 00 00 00 00 00 03  00 00 00 00 00 00 00 07  00 00 00 00 00 00 00 05
///
/// The frame has the length and the checksum. Version and cluster were agreed when
/// the connection was opened.
public final class MessageCodec {
    private static final int ENTRY_HEAD = 8 + 1 + 4;
    private static final int FIXED_MAX = 64;

    private MessageCodec() {}

    /// The bytes are not a message. The connection that they came from is no longer usable.
    public static final class MalformedMessageException extends Exception {
        private static final long serialVersionUID = 1;

        MalformedMessageException(String found) {
            super("not a raft message: " + found);
        }
    }

    public static byte[] encode(Message message) {
        ByteBuffer out = ByteBuffer.allocate(FIXED_MAX + variableSize(message));
        switch (message) {
            case Message.PreVoteRequest m -> position(tag(out, 1, m), m.last());
            case Message.PreVoteReply m -> flag(tag(out, 2, m).putLong(m.asked()), m.granted());
            case Message.VoteRequest m -> flag(position(tag(out, 3, m), m.last()), m.transfer());
            case Message.VoteReply m -> flag(tag(out, 4, m), m.granted());
            case Message.Append m -> append(tag(out, 5, m), m);
            case Message.Heartbeat m -> tag(out, 6, m).putLong(m.round()).putLong(m.commit());
            case Message.HeartbeatReply m -> tag(out, 7, m).putLong(m.round());
            case Message.AppendAccepted m ->
                tag(out, 8, m).putLong(m.session()).putLong(m.match());
            case Message.AppendRefused m -> position(
                    tag(out, 9, m).putLong(m.session()).putLong(m.previousIndex()), m.hint());
            case Message.SnapshotChunk m -> chunk(tag(out, 10, m), m);
            case Message.SnapshotAccepted m ->
                tag(out, 11, m).putLong(m.session()).putLong(m.index()).putLong(m.nextOffset());
            case Message.TimeoutNow m -> tag(out, 12, m);
            case Message.StaleTerm m -> tag(out, 13, m);
            case Message.NotAMember m -> tag(out, 14, m);
        }
        byte[] bytes = new byte[out.position()];
        out.get(0, bytes);
        return bytes;
    }

    /// Decodes one message, which must use all the bytes.
    public static Message decode(byte[] bytes) throws MalformedMessageException {
        try {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            Message message = decode(in);
            if (in.hasRemaining()) {
                throw new MalformedMessageException(in.remaining() + " bytes too many");
            }
            return message;
        } catch (BufferUnderflowException | Invariant.Violation e) {
            throw new MalformedMessageException(bytes.length + " bytes, " + e.getMessage());
        }
    }

    private static Message decode(ByteBuffer in) throws MalformedMessageException {
        byte tag = in.get();
        long term = in.getLong();
        return switch (tag) {
            case 1 -> new Message.PreVoteRequest(term, position(in));
            case 2 -> new Message.PreVoteReply(term, in.getLong(), flag(in));
            case 3 -> new Message.VoteRequest(term, position(in), flag(in));
            case 4 -> new Message.VoteReply(term, flag(in));
            case 5 -> append(in, term);
            case 6 -> new Message.Heartbeat(term, in.getLong(), in.getLong());
            case 7 -> new Message.HeartbeatReply(term, in.getLong());
            case 8 -> new Message.AppendAccepted(term, in.getLong(), in.getLong());
            case 9 -> new Message.AppendRefused(term, in.getLong(), in.getLong(), position(in));
            case 10 -> chunk(in, term);
            case 11 ->
                new Message.SnapshotAccepted(term, in.getLong(), in.getLong(), in.getLong());
            case 12 -> new Message.TimeoutNow(term);
            case 13 -> new Message.StaleTerm(term);
            case 14 -> new Message.NotAMember(term);
            default -> throw new MalformedMessageException("kind " + tag);
        };
    }

    private static int variableSize(Message message) {
        return switch (message) {
            case Message.Append m ->
                m.entries().stream().mapToInt(e -> ENTRY_HEAD + e.data().length).sum();
            case Message.SnapshotChunk m ->
                m.meta().configuration().length + m.chunk().bytes().length;
            case Message.PreVoteRequest _, Message.PreVoteReply _, Message.VoteRequest _,
                    Message.VoteReply _, Message.Heartbeat _, Message.HeartbeatReply _,
                    Message.AppendAccepted _, Message.AppendRefused _, Message.SnapshotAccepted _,
                    Message.TimeoutNow _, Message.StaleTerm _, Message.NotAMember _ -> 0;
        };
    }

    private static ByteBuffer tag(ByteBuffer out, int kind, Message message) {
        return out.put((byte) kind).putLong(message.term());
    }

    private static ByteBuffer position(ByteBuffer out, Position position) {
        return out.putLong(position.index()).putLong(position.term());
    }

    private static Position position(ByteBuffer in) {
        return new Position(in.getLong(), in.getLong());
    }

    private static void flag(ByteBuffer out, boolean flag) {
        out.put((byte) (flag ? 1 : 0));
    }

    private static boolean flag(ByteBuffer in) {
        byte found = in.get();
        Invariant.check(found == 0 || found == 1, "a flag is 0 or 1: found {}", found);
        return found == 1;
    }

    private static void bytes(ByteBuffer out, byte[] bytes) {
        out.putInt(bytes.length).put(bytes);
    }

    private static byte[] bytes(ByteBuffer in) {
        int length = in.getInt();
        Invariant.check(length >= 0 && length <= in.remaining(),
                "a count of bytes present: count {}, {} bytes left", length, in.remaining());
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    private static void append(ByteBuffer out, Message.Append m) {
        position(out.putLong(m.session()), m.previous()).putLong(m.commit());
        out.putInt(m.entries().size());
        for (Entry entry : m.entries()) {
            out.putLong(entry.term()).put((byte) entry.kind().ordinal());
            bytes(out, entry.data());
        }
    }

    private static Message append(ByteBuffer in, long term) {
        long session = in.getLong();
        Position previous = position(in);
        long commit = in.getLong();
        int count = in.getInt();
        Invariant.check(count >= 0 && count <= in.remaining() / ENTRY_HEAD,
                "a count of entries present: count {}, {} bytes left", count, in.remaining());
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            long entryTerm = in.getLong();
            int kind = in.get();
            Invariant.check(kind >= 0 && kind < Entry.Kind.values().length,
                    "a known kind: found {}", kind);
            entries.add(new Entry(previous.index() + i, entryTerm, Entry.Kind.values()[kind],
                    bytes(in)));
        }
        return new Message.Append(term, session, previous, commit, entries);
    }

    private static void chunk(ByteBuffer out, Message.SnapshotChunk m) {
        out.putLong(m.session()).putLong(m.meta().index()).putLong(m.meta().term());
        bytes(out, m.meta().configuration());
        out.putLong(m.offset());
        bytes(out, m.chunk().bytes());
        flag(out, m.chunk().last());
    }

    private static Message chunk(ByteBuffer in, long term) {
        long session = in.getLong();
        SnapshotMeta meta = new SnapshotMeta(in.getLong(), in.getLong(), bytes(in));
        Configuration.decode(meta.configuration());
        Message.Chunk chunk = new Message.Chunk(in.getLong(), bytes(in), flag(in));
        return new Message.SnapshotChunk(term, session, meta, chunk);
    }
}
