package swarm.node.manager;

import java.util.List;
import java.util.Optional;
import swarm.core.model.NodeId;
import swarm.core.protocol.ManagerAddress;
import swarm.core.store.View;
import swarm.io.wire.AccessRules;
import swarm.node.membership.RpcDecision;

/// How far a manager may rely on the node records in its own view, which can be out of date. The
/// daemon and the simulator both decide with it.
///
/// @param startIndex the last index of the log when the manager started
public record KnownNodes(View view, long startIndex, boolean hearsLeader) {
    /// Whether every entry that the log held at the start is applied, and at least one entry.
    boolean current() {
        return view.index() >= Math.max(1, startIndex);
    }

    /// Returns the status of a node by its record. Until the view is current, unknown nodes are not
    /// rejected: this manager may need them for a quorum.
    public AccessRules.PeerStatus status(Optional<NodeId> peer) {
        AccessRules.PeerStatus known = RpcDecision.peerStatus(view, peer);
        return known == AccessRules.PeerStatus.UNKNOWN && !current()
                ? AccessRules.PeerStatus.EMPTY_STORE : known;
    }

    /// Returns the status of a node that connects as a member of raft. While there is no leader the
    /// records may be outdated: the next leader may have joined raft since, and only that leader
    /// can send its record. The certificate then decides.
    public AccessRules.PeerStatus raftStatus(Optional<NodeId> peer) {
        return hearsLeader ? status(peer) : AccessRules.PeerStatus.EMPTY_STORE;
    }

    /// Returns the managers' addresses to save. Empty while the view is older than the start,
    /// because the saved addresses are newer.
    public List<ManagerAddress> managers() {
        return current() ? RpcDecision.managers(view) : List.of();
    }
}
