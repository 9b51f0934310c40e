package swarm.core.manager;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The clients' reads that are not answered yet. Reads in `unasked` wait for this manager to lead;
/// for those in `asked`, raft determines the read index. Both maps are ordered by the read's
/// number, which is the order of arrival. The number is also the token of the request to raft.
final class PendingReads {
    /// One client's read. It fails at `giveUpAt`, in monotonic ms.
    record PendingRead(long number, long token, long giveUpAt) { }

    private final TreeMap<Long, PendingRead> unasked = new TreeMap<>();
    private final TreeMap<Long, PendingRead> asked = new TreeMap<>();

    void add(PendingRead read) {
        unasked.put(read.number(), read);
    }

    /// Returns all reads without a request to raft, and records them as requested.
    List<PendingRead> ask() {
        List<PendingRead> all = new ArrayList<>(unasked.values());
        asked.putAll(unasked);
        unasked.clear();
        return all;
    }

    /// Removes and returns the read with this number, because raft has confirmed its read index.
    Optional<PendingRead> ready(long number) {
        return Optional.ofNullable(asked.remove(number));
    }

    /// Puts a read that raft refused back, so that it is requested again. Ignores
    /// numbers of other requests.
    void refused(long number) {
        Optional.ofNullable(asked.remove(number)).ifPresent(this::add);
    }

    /// Removes and returns all reads without a request to raft; another manager must answer them.
    List<PendingRead> takeUnasked() {
        List<PendingRead> all = new ArrayList<>(unasked.values());
        unasked.clear();
        return all;
    }

    boolean anyUnasked() {
        return !unasked.isEmpty();
    }

    /// Removes and returns the reads whose time is over.
    List<PendingRead> expired(long now) {
        List<PendingRead> late = new ArrayList<>();
        unasked.values().removeIf(read -> read.giveUpAt() <= now && late.add(read));
        asked.values().removeIf(read -> read.giveUpAt() <= now && late.add(read));
        return late;
    }

    /// Returns when a read must be requested or expires. `leading` tells
    /// whether this manager leads.
    long deadline(boolean leading, long now) {
        if (unasked.isEmpty() && asked.isEmpty()) {
            return Long.MAX_VALUE;
        }
        return leading && anyUnasked() ? now : Stream.concat(unasked.values().stream(),
                asked.values().stream()).mapToLong(PendingRead::giveUpAt).min()
                .orElse(Long.MAX_VALUE);
    }
}
