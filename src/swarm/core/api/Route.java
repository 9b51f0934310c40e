package swarm.core.api;

import java.util.List;
import java.util.Optional;
import swarm.core.model.ClusterSpec;
import swarm.core.model.LogOptions;
import swarm.core.model.Node;
import swarm.core.store.Snapshot;
import swarm.core.store.View;
import swarm.json.Unsigned;

/// The destination of a request, chosen without looking at any state. All checks that
/// need no view have been made.
public sealed interface Route {
    static Route write(WriteOperation.Handler handler) {
        return new Write(WriteOperation.of(handler));
    }

    /// Answered at once: the request is invalid in every state.
    record Refused(ApiResponse answer) implements Route {
        Refused(int status, String message) {
            this(ApiResponse.error(status, message));
        }
    }

    /// Answered by a manager. Only a stale read is answered without a leader.
    sealed interface Swarm extends Route { }

    /// A read of the swarm's state.
    record Read(Query query) implements Swarm { }

    /// A read of this manager's own copy of the state. It may be old, and is marked as such.
    record Stale(Query query) implements Swarm { }

    /// A write to the swarm's state.
    record Write(WriteOperation operation) implements Swarm { }

    /// A change of this node's own membership.
    record Membership(MembershipCommand command) implements Route { }

    /// The whole state, for a backup. The leader answers `index`, and the manager that was asked
    /// sends its own state once it has the entry with that index.
    record Backup(Read index) implements Route { }

    /// The output of a service's tasks or of one task.
    record Logs(LogTarget target) implements Route { }

    /// A stream of the events of the swarm and of the node's engine.
    record Events(EventFilter query) implements Route { }

    /// A request about this daemon itself.
    record Local(LocalEndpoint kind) implements Route { }

    /// Not about the swarm: passed to the engine unchanged.
    record PassThrough() implements Route { }

    /// The endpoints about the daemon, its engine and its own copy of raft's state.
    enum LocalEndpoint { PING, VERSION, INFO, RAFT_STATUS, RAFT_LOG }

    /// A request to join, leave or unlock.
    sealed interface MembershipCommand { }

    /// Create a swarm on this node. With `forceNewCluster` the settings in `spec` are those that
    /// the client sent; absent ones stay as they are in the old swarm.
    record Init(String listenAddr, String advertiseAddr, String dataPathAddr,
            @Unsigned long dataPathPort, boolean forceNewCluster, Optional<ClusterSpec> spec,
            boolean autoLockManagers, Optional<Node.Availability> availability,
            List<String> defaultAddrPool, @Unsigned long subnetSize)
            implements MembershipCommand { }

    /// Create a swarm on this node from the state in a backup, which is empty until the request's
    /// body is read.
    record Restore(Init init, View backup) implements MembershipCommand {
        /// Returns what to check if the backup's format cannot show a cut; otherwise "".
        public String warning() {
            return backup.release() >= Snapshot.SIZE_SINCE ? ""
                    : "this backup of an earlier version does not show whether it is "
                    + "complete; check the numbers of its services (" + backup.services().size()
                    + ") and tasks (" + backup.tasks().size() + ")";
        }
    }

    /// Join a swarm.
    record Join(String listenAddr, String advertiseAddr, String dataPathAddr,
            List<String> remoteAddrs, String joinToken, Optional<Node.Availability> availability)
            implements MembershipCommand { }

    /// Leave the swarm.
    record Leave(boolean force) implements MembershipCommand { }

    /// Unlock a locked manager.
    record Unlock(String unlockKey) implements MembershipCommand { }

    /// The task, or the service if `task` is false, whose output is
    /// requested, and which part of it.
    record LogTarget(boolean task, String id, LogOptions options) { }
}
