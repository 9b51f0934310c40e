package swarm.net.dns;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The limit of the queries that all DNS servers of a daemon have in progress. A client gets a slot
/// only while it has fewer than are free. So one client has at most half of them, the next half of
/// the rest, and a client that has none finds one.
public final class QuerySlots {
    /// The threads, sockets and buffers of a forwarded datagram.
    private static final long SLOT_BYTES = 32 << 10;
    /// The name servers may use an eighth of the heap and of the open files.
    private static final int PART = 8;
    /// One client then has as many as the engine's resolver forwards at once.
    private static final int SLOTS_MAX = 2_048;
    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final long USUAL_FILES_MAX = 1_024;

    /// By client, its slots; clients without any are absent. Guarded by this, as `free`.
    private final TreeMap<String, Integer> taken = new TreeMap<>();
    /// The slots that no client has.
    private int free;

    QuerySlots(long heapBytes, long files) {
        free = (int) Math.min(SLOTS_MAX,
                Math.min(heapBytes / SLOT_BYTES, files / Resolver.SERVERS_MAX) / PART);
    }

    /// Returns the slots that this process can afford.
    public static QuerySlots ofThisProcess() {
        return new QuerySlots(Runtime.getRuntime().maxMemory(), filesMax());
    }

    private static long filesMax() {
        try (Stream<String> lines = Files.lines(LIMITS)) {
            return lines.filter(line -> line.matches("Max open files +[0-9]+ .*"))
                    .map(line -> Long.parseLong(line.split(" +")[3])).findFirst()
                    .orElse(USUAL_FILES_MAX);
        } catch (IOException noLinux) {
            return USUAL_FILES_MAX;
        }
    }

    /// Takes slots for a client and returns true, unless it has its share.
    synchronized boolean take(String client, int count) {
        if (taken.getOrDefault(client, 0) + count > free) {
            return false;
        }
        taken.merge(client, count, Integer::sum);
        free -= count;
        return true;
    }

    synchronized void release(String client, int count) {
        taken.merge(client, -count, Integer::sum);
        taken.remove(client, 0);
        free += count;
    }
}
