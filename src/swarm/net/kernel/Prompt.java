package swarm.net.kernel;

import java.nio.ByteBuffer;
import swarm.core.routes.Translation;

/// A TCP segment that makes the client of an ended connection send a packet, so that the client
/// gets its reset even if it only listens. A reset cannot be sent directly: it needs the
/// connection's sequence number, which conntrack does not show.
///
/// The segment is a SYN from the address and port that the client has dialled. A client answers any
/// SYN on an open connection with an ACK, whatever its sequence number (RFC 5961 §4.2). The segment
/// has the flag ACK too, because conntrack would take a bare SYN for a new connection.
///
/// Without the segment, only the client's next packet gets the reset. So a client that only listens
/// needs keepalives if a firewall drops the segment, or if the daemon lacks CAP_NET_RAW. It also
/// needs them if the task's node has restarted the task without a manager, while the two nodes
/// could not reach each other.
///
/// @param client the client's IPv4 address, as a number
record Prompt(Translation dialled, long client, int clientPort) {
    /// The size of each header without options, that of IPv4 and that of TCP.
    private static final int HEADER_BYTES = 20;
    private static final int HEADER_WORDS = HEADER_BYTES / Integer.BYTES;
    private static final int PACKET_BYTES = 2 * HEADER_BYTES;
    private static final int IP_VERSION = 4;
    private static final byte TIME_TO_LIVE = 64;
    private static final byte TCP = 6;
    private static final byte SYN = 0x02;
    private static final byte ACK = 0x10;
    private static final char WINDOW = 0xffff;
    /// The offsets in the packet of the two addresses, and of TCP's checksum.
    private static final int ADDRESSES = 12;
    private static final int CHECKSUM = HEADER_BYTES + 16;

    /// Returns the segment in an IPv4 packet for a [RawSocket].
    byte[] packet() {
        ByteBuffer packet = ByteBuffer.allocate(PACKET_BYTES);
        putIpHeader(packet);
        putTcpHeader(packet);
        return packet.putChar(CHECKSUM, checksum(packet)).array();
    }

    /// RFC 791 §3.1. The kernel fills in the identification and this header's checksum.
    private void putIpHeader(ByteBuffer packet) {
        packet.put((byte) (IP_VERSION << 4 | HEADER_WORDS))
                .put((byte) 0) // type of service
                .putChar((char) PACKET_BYTES)
                .putInt(0) // identification and fragment
                .put(TIME_TO_LIVE).put(TCP)
                .putChar((char) 0) // checksum
                .putInt((int) dialled.destination()).putInt((int) client);
    }

    /// RFC 9293 §3.1, up to the checksum. The rest is 0.
    private void putTcpHeader(ByteBuffer packet) {
        packet.putChar((char) dialled.port()).putChar((char) clientPort)
                .putLong(0) // sequence and acknowledgement numbers
                .put((byte) (HEADER_WORDS << 4)).put((byte) (SYN | ACK))
                .putChar(WINDOW);
    }

    /// Returns the checksum of the segment with its pseudo-header: the protocol, the segment's
    /// length and the addresses. The sum is in ones' complement (RFC 1071 §1).
    private static char checksum(ByteBuffer packet) {
        int sum = TCP + HEADER_BYTES;
        for (int at = ADDRESSES; at < PACKET_BYTES; at += Character.BYTES) {
            sum += packet.getChar(at);
            sum = (char) sum + (sum >>> Character.SIZE);
        }
        return (char) ~sum;
    }
}
