package swarm.core.manager;

import java.util.List;
import swarm.core.model.Cluster;
import swarm.core.model.StoredObject;
import swarm.core.raft.Entry;
import swarm.core.store.View;
import swarm.runtime.NodeTimeouts;

/// The timeouts that a manager finds in its log at the start, and the index of their entry. They
/// count until that entry is applied, because the first election comes before any commit.
record LoggedTimeouts(NodeTimeouts timeouts, long index) {
    static LoggedTimeouts find(View snapshot, List<Entry> tail) {
        for (Entry entry : tail.reversed()) {
            for (StoredObject object : LastKnownView.objects(entry, "HeartbeatPeriod")) {
                if (object instanceof Cluster cluster) {
                    return new LoggedTimeouts(cluster.spec().timeouts(), entry.index());
                }
            }
        }
        return new LoggedTimeouts(snapshot.settings().timeouts(), snapshot.index());
    }

    /// Returns the timeouts in force.
    NodeTimeouts orNewer(View committed) {
        return committed.index() > index ? committed.settings().timeouts() : timeouts;
    }
}
