package swarm.net.dns;

import swarm.runtime.FairShare;
import swarm.runtime.ProcessLimits;

/// The limit of the queries that all DNS servers of a daemon have in progress. Each client gets a
/// [FairShare], so a client that has no slot finds one.
public final class QuerySlots {
    /// The threads, sockets and buffers of a forwarded datagram.
    private static final long SLOT_BYTES = 32 << 10;
    /// The name servers may use an eighth of the heap and of the open files.
    private static final int PART = 8;
    /// One client then has as many as the engine's resolver forwards at once.
    private static final int SLOTS_MAX = 2_048;
    private static final long USUAL_FILES_MAX = 1_024;

    private final long slots;
    /// Guarded by this.
    private final FairShare taken = new FairShare();

    QuerySlots(long heapBytes, long files) {
        slots = Math.min(SLOTS_MAX,
                Math.min(heapBytes / SLOT_BYTES, files / Resolver.SERVERS_MAX) / PART);
    }

    /// Returns the slots that this process can afford.
    public static QuerySlots ofThisProcess() {
        return new QuerySlots(ProcessLimits.heapBytes(), ProcessLimits.files(USUAL_FILES_MAX));
    }

    /// Takes slots for a client and returns true, unless it has its share.
    synchronized boolean take(String client, int count) {
        return taken.take(client, count, slots);
    }

    synchronized void release(String client, int count) {
        taken.release(client, count);
    }
}
