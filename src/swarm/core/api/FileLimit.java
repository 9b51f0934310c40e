package swarm.core.api;

import java.util.List;
import swarm.core.model.Dependency;
import swarm.core.store.Change;
import swarm.core.store.Totals;

/// Bounds the secrets and configs of a swarm by the heap of a manager, which holds them all. Only
/// new content is refused, so a swarm above the limit can do everything else.
///
/// Departs: Docker has no such limit, and no fixed heap.
public record FileLimit(long heapBytes) {
    /// The rest of the heap is for the log, the other objects and the requests in progress.
    private static final int HEAP_PER_FILE = 3;
    /// A backup may come from a swarm above the limit, or from a slightly larger heap.
    private static final int HEAP_PER_RESTORED_FILE = 2;

    /// Returns the write, refused if it adds a secret or config beyond the limit.
    public WriteOperation guard(WriteOperation write) {
        return (latestView, moment) -> {
            WriteResult result = write.decide(latestView, moment);
            long added = result instanceof WriteResult.Propose(var changes, _) ? added(changes) : 0;
            boolean exceeds = latestView.totals().fileBytes() + added > heapBytes / HEAP_PER_FILE;
            return added > 0 && exceeds ? new WriteResult.Refuse(refusal()) : result;
        };
    }

    private static long added(List<Change> changes) {
        long bytes = 0;
        for (Change change : changes) {
            if (change instanceof Change.Create(Dependency file)) {
                bytes += Totals.of(file).fileBytes();
            }
        }
        return bytes;
    }

    private ApiResponse refusal() {
        return GrpcCode.FAILED_PRECONDITION.exception("cannot store the data: all secrets and "
                + "configs may have " + mebibytes(heapBytes / HEAP_PER_FILE) + " together, a third "
                + "of the leader's heap; remove unused ones, or start the managers with "
                + largerHeap()).answer();
    }

    /// Refuses a backup whose secrets and configs have this many bytes, if the heap is too small.
    void checkBackup(long fileBytes) throws ApiException {
        if (fileBytes > heapBytes / HEAP_PER_RESTORED_FILE) {
            throw new ApiException(413, "cannot restore the swarm: its secrets and configs have "
                    + "more than " + mebibytes(heapBytes / HEAP_PER_RESTORED_FILE) + ", half of "
                    + "this daemon's heap; start the daemon with " + largerHeap() + " or more");
        }
    }

    private String largerHeap() {
        return "JDK_JAVA_OPTIONS=-Xmx" + (2 * heapBytes >> 20) + "m";
    }

    private static String mebibytes(long bytes) {
        return (bytes >> 20) + " MiB";
    }
}
