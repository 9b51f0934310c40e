package swarm.net.kernel;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import swarm.runtime.CLibrary;

/// A socket to the kernel's packet filter, see netlink(7). The kernel prepares its answers during
/// the calls that send and receive, so no call waits. Used by the thread that has opened it.
final class NetlinkSocket implements AutoCloseable {
    /// The size of `struct nlmsghdr`, and the offset of its type.
    private static final int HEADER_BYTES = 16;
    private static final int TYPE = 4;
    private static final int AF_NETLINK = 16;
    private static final int SOCK_RAW_NONBLOCK_CLOEXEC = 0x80803;
    private static final int NETLINK_NETFILTER = 12;
    private static final short NLMSG_ERROR = 2;
    private static final short NLMSG_DONE = 3;
    private static final short REQUEST_ACK = 0x5;
    private static final short REQUEST_DUMP = 0x301;
    /// The kernel makes no larger datagrams.
    private static final int BUFFER_BYTES = 32 << 10;

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;
    private static final FunctionDescriptor TRANSFER =
            FunctionDescriptor.of(CLibrary.LONG, INT, ValueLayout.ADDRESS, CLibrary.LONG);
    private static final MethodHandle SOCKET =
            CLibrary.function("socket", FunctionDescriptor.of(INT, INT, INT, INT));
    private static final MethodHandle WRITE = CLibrary.function("write", TRANSFER);
    private static final MethodHandle READ = CLibrary.function("read", TRANSFER);
    private static final MethodHandle CLOSE =
            CLibrary.function("close", FunctionDescriptor.of(INT, INT));

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment memory = arena.allocate(BUFFER_BYTES, Long.BYTES);
    private final ByteBuffer buffer = memory.asByteBuffer().order(ByteOrder.nativeOrder());
    private final int file;

    interface Receiver {
        /// Takes the payload of a message, from the position to the limit. It is valid during the
        /// call.
        void accept(ByteBuffer payload) throws IOException;
    }

    NetlinkSocket() throws IOException {
        file = CLibrary.call(() ->
                (int) SOCKET.invokeExact(AF_NETLINK, SOCK_RAW_NONBLOCK_CLOEXEC, NETLINK_NETFILTER));
        if (file < 0) {
            arena.close();
            throw new IOException("the kernel refuses a netlink socket");
        }
    }

    /// Sends a command. Returns the kernel's error number, or 0.
    int command(short type, ByteBuffer payload) throws IOException {
        send(type, REQUEST_ACK, payload);
        return receive(_ -> { });
    }

    /// Requests a list, and passes each item on. Returns the kernel's error number, or 0.
    int dump(short type, ByteBuffer payload, Receiver each) throws IOException {
        send(type, REQUEST_DUMP, payload);
        return receive(each);
    }

    private void send(short type, short flags, ByteBuffer payload) throws IOException {
        int length = HEADER_BYTES + payload.remaining();
        buffer.clear().putInt(length).putShort(type).putShort(flags).putLong(0).put(payload);
        if (CLibrary.call(() -> (int) WRITE.invokeExact(file, memory, length)) != length) {
            throw new IOException("the kernel refuses a netlink request");
        }
    }

    private int receive(Receiver each) throws IOException {
        while (true) {
            int end = CLibrary.call(() -> (int) READ.invokeExact(file, memory, BUFFER_BYTES));
            if (end < HEADER_BYTES) {
                throw new IOException("the kernel does not answer a netlink request");
            }
            for (int at = 0; at < end; at += align(buffer.getInt(at))) {
                buffer.clear().limit(at + buffer.getInt(at)).position(at + HEADER_BYTES);
                short type = buffer.getShort(at + TYPE);
                if (type == NLMSG_ERROR || type == NLMSG_DONE) {
                    return -buffer.getInt();
                }
                each.accept(buffer);
            }
        }
    }

    /// Returns the length of a message or attribute with its padding.
    static int align(int length) {
        return Math.ceilDiv(length, Integer.BYTES) * Integer.BYTES;
    }

    @Override public void close() {
        CLibrary.call(() -> (int) CLOSE.invokeExact(file));
        arena.close();
    }
}
