package swarm.net.kernel;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import swarm.runtime.CLibrary;

/// Sends IPv4 packets with any source address, see raw(7). That needs the capability NET_RAW.
///
/// Each packet has its own socket. Packets for a host that has vanished wait for its link address,
/// and would fill the buffer of a shared one.
public final class RawSocket {
    private static final int AF_INET = 2;
    private static final int SOCK_RAW_NONBLOCK_CLOEXEC = 0x80803;
    /// With this protocol the caller writes the IP header, and the socket receives nothing.
    private static final int IPPROTO_RAW = 255;
    /// The size of `struct sockaddr_in`, and the offset of its address.
    private static final int SOCKADDR_BYTES = 16;
    private static final int SIN_ADDR = 4;

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;
    private static final MethodHandle SOCKET =
            CLibrary.function("socket", FunctionDescriptor.of(INT, INT, INT, INT));
    private static final MethodHandle SEND_TO = CLibrary.function("sendto", FunctionDescriptor.of(
            CLibrary.LONG, INT, ValueLayout.ADDRESS, CLibrary.LONG, INT, ValueLayout.ADDRESS, INT));
    private static final MethodHandle CLOSE =
            CLibrary.function("close", FunctionDescriptor.of(INT, INT));

    private RawSocket() { }

    /// Whether the kernel gives this process such a socket.
    public static boolean isAllowed() {
        int file = open();
        if (file >= 0) {
            close(file);
        }
        return file >= 0;
    }

    /// Sends a packet, which begins with its IP header, towards an address. It does not wait. A
    /// packet that the kernel refuses is lost, as it could be on its way.
    static void send(byte[] packet, long address) {
        int file = open();
        if (file < 0) {
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocateFrom(ValueLayout.JAVA_BYTE, packet);
            MemorySegment to = arena.allocate(SOCKADDR_BYTES, Integer.BYTES);
            to.set(ValueLayout.JAVA_SHORT, 0, (short) AF_INET);
            to.asByteBuffer().putInt(SIN_ADDR, (int) address);
            CLibrary.call(() ->
                    (int) SEND_TO.invokeExact(file, bytes, packet.length, 0, to, SOCKADDR_BYTES));
        } finally {
            close(file);
        }
    }

    /// Returns the descriptor of a new socket; -1 if the kernel refuses.
    private static int open() {
        return CLibrary.call(() ->
                (int) SOCKET.invokeExact(AF_INET, SOCK_RAW_NONBLOCK_CLOEXEC, IPPROTO_RAW));
    }

    private static void close(int file) {
        CLibrary.call(() -> (int) CLOSE.invokeExact(file));
    }
}
