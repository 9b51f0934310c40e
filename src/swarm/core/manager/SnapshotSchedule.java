package swarm.core.manager;

import java.util.Optional;
import swarm.core.model.ClusterSpec;
import swarm.core.raft.Entry;
import swarm.core.raft.Raft;
import swarm.core.store.View;

/// Decides when a manager takes a snapshot: after the swarm's interval of entries, or after as many
/// bytes as its heap allows. Raft has its whole log in memory, also the data of removed configs.
///
/// Departs: swarmkit counts only entries. Raft §7 advises a size in bytes.
final class SnapshotSchedule {
    /// The log grows to about three times the limit: the entries that the last snapshot has kept,
    /// those of a snapshot in progress, and the next ones.
    private static final int HEAP_PER_LOG = 16;
    /// A log that has reached its size keeps at most this fraction of its new entries.
    private static final int ENTRIES_PER_KEPT = 4;

    private final long bytesMax;
    /// The last index of the newest snapshot, whether it is finished, in progress or failed.
    private long index;
    /// The data of the entries that were applied since.
    private long bytes;

    SnapshotSchedule(long heapBytes, long index) {
        this.bytesMax = heapBytes / HEAP_PER_LOG;
        this.index = index;
    }

    void onApplied(Entry entry) {
        bytes += entry.data().length;
    }

    /// Begins the next interval.
    void onSnapshot(long lastIndex) {
        index = lastIndex;
        bytes = 0;
    }

    /// Returns the request for a snapshot, if one is due.
    Optional<ManagerOutput.TakeSnapshot> step(View committed, Raft raft) {
        ClusterSpec.Raft wanted = committed.settings().raft();
        long entries = committed.index() - index;
        boolean isLarge = bytes > bytesMax;
        if (!isLarge && entries < Math.max(1, wanted.snapshotInterval())) {
            return Optional.empty();
        }
        long kept = wanted.logEntriesForSlowFollowers();
        onSnapshot(committed.index());
        return Optional.of(new ManagerOutput.TakeSnapshot(raft.snapshotMetaAt(index), committed,
                isLarge ? Math.min(kept, entries / ENTRIES_PER_KEPT) : kept));
    }
}
