package swarm.node.manager;

import java.io.IOException;
import java.util.concurrent.Executor;
import swarm.io.disk.Seal;
import swarm.io.disk.Snapshots;
import swarm.io.disk.Wal;
import swarm.node.membership.NodeContext;
import swarm.runtime.Time;

/// Seals a manager's files again when autolock has drawn a new data key. It also looks at them
/// after each start, because a crash may have interrupted that. Used by the manager's thread.
final class DataKeyRenewal {
    /// An attempt on a full disk may write a whole snapshot in vain.
    private static final long RETRY_MS = 60_000;

    private final NodeContext host;
    private final Wal wal;
    private final Snapshots snapshots;
    /// The lock's number of rotations that the files follow; -1 if unknown. Reset by any thread.
    private volatile int followed = -1;
    /// The earliest time of the next step, in monotonic ms. Set by any thread.
    private volatile long retryAt = Time.now();

    DataKeyRenewal(NodeContext host, Wal wal, Snapshots snapshots) {
        this.host = host;
        this.wal = wal;
        this.snapshots = snapshots;
    }

    /// Seals one segment, or at last has the snapshot sealed by the thread that writes snapshots.
    /// Returns whether more steps are due.
    boolean step(Executor ofSnapshots) {
        int rotations = host.files().lock().rotations();
        if (followed == rotations || Time.now() < retryAt || wal.dirty()) {
            return false;
        }
        try {
            Seal seal = host.seal();
            if (wal.renew(seal)) {
                return true;
            }
            followed = rotations;
            ofSnapshots.execute(() -> renewSnapshots(seal));
        } catch (IOException e) {
            onFailure(e);
        }
        return false;
    }

    private void renewSnapshots(Seal seal) {
        try {
            snapshots.renew(seal);
        } catch (IOException e) {
            onFailure(e);
        }
    }

    private void onFailure(IOException cause) {
        host.log().warn("cannot seal the log with the new data key; trying again in a minute",
                cause);
        retryAt = Time.now() + RETRY_MS;
        followed = -1;
    }
}
