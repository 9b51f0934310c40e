package swarm.net.proxy;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HexFormat;
import swarm.runtime.FairShare;
import swarm.runtime.ProcessLimits;

/// The part of the process's open files and heap that all published ports together may use, so
/// that traffic cannot end the daemon. Clients get a [FairShare] of the sockets.
///
/// Used only by the proxy's thread.
public final class Budget {
    /// The heap of a socket: the JDK's objects, and the data that it can always hold back.
    private static final int SOCKET_BYTES = 2 << 10;
    /// Linux's usual hard limit, assumed if the real one cannot be read.
    private static final long FILES_USUAL = 4_096;
    /// An IPv6 host can choose the second half of its address freely (RFC 8981).
    private static final int PREFIX_BYTES = 8;

    private final long filesMax;
    private final long socketsMax;
    private final long heldBytesMax;
    private final FairShare sockets = new FairShare();
    /// The number of sockets that ports are bound with.
    private int listeners;
    /// The data that waits for slow receivers.
    private long heldBytes;

    /// The budget of a process with this heap and this limit of open files.
    public Budget(long heapBytes, long files) {
        filesMax = files / 2;
        socketsMax = heapBytes / 8 / SOCKET_BYTES;
        heldBytesMax = heapBytes / 16;
    }

    static Budget ofProcess() {
        return new Budget(ProcessLimits.heapBytes(), ProcessLimits.files(FILES_USUAL));
    }

    /// Returns the name of the client with this address.
    static String client(InetAddress address) {
        return address instanceof Inet6Address
                ? HexFormat.of().formatHex(address.getAddress(), 0, PREFIX_BYTES)
                : address.getHostAddress();
    }

    /// Takes sockets for a client. Returns false if it has used up its share.
    boolean take(String client, int count) {
        return sockets.take(client, count, Math.min(socketsMax, filesMax - listeners));
    }

    void release(String client, int count) {
        sockets.release(client, count);
    }

    /// Takes a socket for a port. Clients cannot prevent that, and a quarter of the files is
    /// left to them.
    boolean takeListener() {
        if (listeners >= filesMax * 3 / 4) {
            return false;
        }
        listeners++;
        return true;
    }

    void releaseListener() {
        listeners--;
    }

    /// Counts data that begins to wait for its receiver or, if negative, has left.
    void hold(int bytes) {
        heldBytes += bytes;
    }

    /// Returns how many bytes a connection may read at once, all of which it may have to hold.
    int readable(int wanted) {
        return heldBytes + wanted <= heldBytesMax ? wanted : SOCKET_BYTES / 2;
    }
}
