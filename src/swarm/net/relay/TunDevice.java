package swarm.net.relay;

import static swarm.runtime.CLibrary.call;
import static swarm.runtime.CLibrary.function;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import swarm.runtime.CLibrary;

/// Reads the IP packets that the kernel routes into a tun device. The JDK has no class for that, so
/// this one calls the C library. Used by the thread that has opened it.
///
/// Source: Documentation/networking/tuntap.rst in Linux.
final class TunDevice implements AutoCloseable {
    private static final int O_RDWR_NONBLOCK_CLOEXEC = 0x80802;
    private static final int TUNSETIFF = 0x400454ca;
    private static final short IFF_TUN_NO_PI = 0x1001;
    private static final short POLLIN = 1;
    /// The size of `struct ifreq`, and the offset of its flags.
    private static final int IFREQ_BYTES = 40;
    private static final int IFREQ_FLAGS = 16;
    /// The size of `struct pollfd`, and the offsets of the events that are awaited and returned.
    private static final int POLLFD_BYTES = 8;
    private static final int EVENTS = 4;
    private static final int REVENTS = 6;
    private static final int PACKET_BYTES_MAX = 0xffff;

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;
    private static final MemoryLayout LONG = CLibrary.LONG;
    private static final ValueLayout.OfShort SHORT = ValueLayout.JAVA_SHORT;
    private static final MethodHandle OPEN = function("open",
            FunctionDescriptor.of(INT, ValueLayout.ADDRESS, INT),
            Linker.Option.firstVariadicArg(2));
    private static final MethodHandle IOCTL = function("ioctl",
            FunctionDescriptor.of(INT, INT, LONG, ValueLayout.ADDRESS),
            Linker.Option.firstVariadicArg(2));
    private static final MethodHandle READ =
            function("read", FunctionDescriptor.of(LONG, INT, ValueLayout.ADDRESS, LONG));
    private static final MethodHandle POLL =
            function("poll", FunctionDescriptor.of(INT, ValueLayout.ADDRESS, LONG, INT));
    private static final MethodHandle CLOSE = function("close", FunctionDescriptor.of(INT, INT));

    private final Arena arena = Arena.ofAuto();
    private final MemorySegment buffer = arena.allocate(PACKET_BYTES_MAX);
    private final MemorySegment poll = arena.allocate(POLLFD_BYTES, Integer.BYTES);
    private final int file;

    /// @throws IOException if there is no such device, or another process reads it
    TunDevice(String name) throws IOException {
        MemorySegment request = arena.allocate(IFREQ_BYTES, Long.BYTES);
        request.setString(0, name);
        request.set(SHORT, IFREQ_FLAGS, IFF_TUN_NO_PI);
        file = call(() -> (int) OPEN.invokeExact(arena.allocateFrom("/dev/net/tun"),
                O_RDWR_NONBLOCK_CLOEXEC));
        if (file < 0 || call(() -> (int) IOCTL.invokeExact(file, TUNSETIFF, request)) < 0) {
            close();
            throw new IOException("cannot open the device " + name + " through /dev/net/tun");
        }
        poll.set(INT, 0, file);
        poll.set(SHORT, EVENTS, POLLIN);
    }

    /// Returns the next packet, which is valid until the next call; an empty one if none waits.
    MemorySegment read() {
        return buffer.asSlice(0, Math.max(0,
                call(() -> (int) READ.invokeExact(file, buffer, PACKET_BYTES_MAX))));
    }

    /// Waits until there is a packet, or for this time.
    ///
    /// @throws IOException if the device was removed
    void await(int ms) throws IOException {
        if (call(() -> (int) POLL.invokeExact(poll, 1, ms)) > 0
                && poll.get(SHORT, REVENTS) != POLLIN) {
            throw new IOException("the device of the relay was removed");
        }
    }

    @Override public void close() {
        call(() -> (int) CLOSE.invokeExact(file));
    }
}
