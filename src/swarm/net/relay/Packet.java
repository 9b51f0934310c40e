package swarm.net.relay;

import java.nio.ByteBuffer;
import java.util.BitSet;

/// The frames of the relay. A packet is the numbers of its sender and its receiver, two bytes each,
/// and then what a tunnel sends in a UDP datagram: the VXLAN header and an Ethernet frame.
///
///     00 04  00 02  08 00 00 00  00 10 01 00  …      from node 4 to node 2, in the tunnel 4097
///
/// A frame that begins with four zero bytes is a greeting, which shows that the link lives. A
/// manager's has one bit for each node that is connected to it.
///
/// Source: RFC 7348, section 5.
final class Packet {
    static final int HEAD_BYTES = 4;
    private static final int VXLAN_BYTES = 8;
    /// More than the largest MTU of a network. It bounds the memory of a link's queue.
    private static final int BYTES_MAX = 10 << 10;
    private static final int VXLAN_ID = HEAD_BYTES + 4;

    private Packet() { }

    static int sender(byte[] frame) {
        return ByteBuffer.wrap(frame).getChar(0);
    }

    static void setSender(byte[] frame, long number) {
        ByteBuffer.wrap(frame).putChar(0, (char) number);
    }

    static int receiver(byte[] frame) {
        return ByteBuffer.wrap(frame).getChar(2);
    }

    /// Whether a frame is a greeting.
    static boolean isGreeting(byte[] frame) {
        return frame.length >= HEAD_BYTES && receiver(frame) == 0;
    }

    /// Whether a frame has a length that a packet can have.
    static boolean fits(byte[] frame) {
        return frame.length > HEAD_BYTES + VXLAN_BYTES && frame.length <= BYTES_MAX;
    }

    /// Returns the VXLAN id of a packet.
    static long tunnel(byte[] frame) {
        return ByteBuffer.wrap(frame).getInt(VXLAN_ID) >>> Byte.SIZE;
    }

    static byte[] greeting(BitSet nodes) {
        byte[] bits = nodes.toByteArray();
        return ByteBuffer.allocate(HEAD_BYTES + bits.length).put(HEAD_BYTES, bits).array();
    }

    /// Returns the nodes in a greeting.
    static BitSet nodes(byte[] frame) {
        return BitSet.valueOf(ByteBuffer.wrap(frame).position(HEAD_BYTES));
    }
}
