package swarm.net.dns;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A DNS query with one question, and the replies to it. A reply repeats the question and refers to
/// its name at offset 12.
///
/// ```
///  0  id, flags (QR opcode AA TC RD | RA Z RCODE), numbers of questions and of three kinds of data
/// 12  name (each label after its length, then 0), type, class
///     each record: 0xc00c, type, class, time to live, length, data
/// ```
/// (RFC 1035, section 4)
public record DnsMessage(byte[] bytes, int end, String name, int type) {
    static final int A = 1;
    static final int PTR = 12;
    static final int MX = 15;
    static final int AAAA = 28;
    static final int NO_ERROR = 0;
    static final int SERVER_FAILURE = 2;
    static final int NAME_ERROR = 3;
    static final int REFUSED = 5;
    /// The maximum of a datagram, without and with EDNS. (RFC 6891, section 6.2.5)
    static final int DATAGRAM_BYTES_MAX = 512;
    static final int EDNS_BYTES_MAX = 4_096;
    static final int STREAM_BYTES_MAX = 65_535;

    private static final int HEADER_BYTES = 12;
    private static final int RECORD_BYTES = 12;
    private static final int LABEL_BYTES_MAX = 63;
    private static final short NAME_OF_QUESTION = (short) 0xc00c;
    /// The type of the record in which a client announces EDNS.
    private static final int OPT = 41;
    private static final int CODE_BITS = 0xf;
    private static final short INTERNET = 1;
    /// Tasks come and go, so clients must not cache an address.
    private static final int TIME_TO_LIVE_S = 0;
    private static final int REPLY = 0x8400;
    private static final int TRUNCATED = 0x0200;
    private static final int RECURSION_DESIRED = 0x0100;
    private static final int RECURSION_AVAILABLE = 0x0080;

    /// Returns the query in these bytes, its name in lower case. Empty if they are malformed, or
    /// not a query with one question.
    static Optional<DnsMessage> parse(byte[] bytes) {
        if (bytes.length < HEADER_BYTES) {
            return Optional.empty();
        }
        try {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            boolean reply = in.getShort(2) < 0;
            int questions = in.getShort(4);
            in.position(HEADER_BYTES);
            StringBuilder name = new StringBuilder();
            for (int length = in.get(); length != 0; length = in.get()) {
                if (length < 0 || length > LABEL_BYTES_MAX) {
                    return Optional.empty();
                }
                byte[] label = new byte[length];
                in.get(label);
                name.append(name.isEmpty() ? "" : ".")
                        .append(new String(label, StandardCharsets.ISO_8859_1));
            }
            int type = in.getShort();
            in.getShort();
            return reply || questions != 1 ? Optional.empty() : Optional.of(new DnsMessage(bytes,
                    in.position(), name.toString().toLowerCase(Locale.ROOT), type));
        } catch (BufferUnderflowException truncated) {
            return Optional.empty();
        }
    }

    /// Returns the address in a name of the form `5.1.0.10.in-addr.arpa`; empty if it has another
    /// form.
    String reversed() {
        String[] parts = name.split("\\.");
        return !name.endsWith(".in-addr.arpa") || parts.length != 6 ? ""
                : parts[3] + "." + parts[2] + "." + parts[1] + "." + parts[0];
    }

    /// Returns the size of the largest datagram that the client takes. With EDNS that is the class
    /// of a record without a name, after the question.
    int datagramBytesMax() {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return bytes.length < end + 5 || in.get(end) != 0 || in.getShort(end + 1) != OPT
                ? DATAGRAM_BYTES_MAX
                : Math.clamp(in.getChar(end + 3), DATAGRAM_BYTES_MAX, EDNS_BYTES_MAX);
    }

    /// Returns whether the bytes are a reply with the id of this query.
    boolean isAnsweredBy(byte[] reply) {
        return reply.length >= HEADER_BYTES && reply[2] < 0
                && Arrays.equals(reply, 0, 2, bytes, 0, 2);
    }

    /// Returns whether a reply leaves the question to the next server.
    static boolean isFailure(byte[] reply) {
        return List.of(SERVER_FAILURE, REFUSED).contains(code(reply));
    }

    static int code(byte[] reply) {
        return reply[3] & CODE_BITS;
    }

    /// Returns whether a reply has records that answer its question.
    static boolean hasRecords(byte[] reply) {
        return ByteBuffer.wrap(reply).getShort(6) != 0;
    }

    /// Returns the reply without records.
    byte[] reply(int code) {
        return reply(code, List.of(), 0);
    }

    /// Returns the reply that makes the client ask again over TCP.
    byte[] truncated() {
        return reply(NO_ERROR | TRUNCATED);
    }

    /// Returns the reply with these records. If some do not fit, the client must ask again over
    /// TCP.
    byte[] reply(int code, List<byte[]> records, int bytesMax) {
        ByteBuffer out = ByteBuffer.allocate(end + records.stream()
                .mapToInt(data -> RECORD_BYTES + data.length).sum()).put(bytes, 0, end);
        int count = 0;
        for (byte[] data : records) {
            if (out.position() + RECORD_BYTES + data.length > bytesMax) {
                break;
            }
            out.putShort(NAME_OF_QUESTION).putShort((short) type).putShort(INTERNET)
                    .putInt(TIME_TO_LIVE_S).putShort((short) data.length).put(data);
            count++;
        }
        int flags = REPLY | RECURSION_AVAILABLE | code | bytes[2] << 8 & RECURSION_DESIRED
                | (count < records.size() ? TRUNCATED : 0);
        out.putShort(2, (short) flags).putShort(4, (short) 1).putShort(6, (short) count)
                .putInt(8, 0);
        return Arrays.copyOf(out.array(), out.position());
    }

    /// Returns a host name as the data of a record.
    public static byte[] encoded(String name) {
        ByteBuffer out = ByteBuffer.allocate(name.length() + 2);
        for (String label : name.split("\\.")) {
            out.put((byte) label.length()).put(label.getBytes(StandardCharsets.ISO_8859_1));
        }
        return out.put((byte) 0).array();
    }
}
