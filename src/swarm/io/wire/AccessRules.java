package swarm.io.wire;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import swarm.ca.NodeSubject;

/// The rules for opening connections and for sending requests on them. A certificate proves the
/// node's id; what the node may do is in its record in the store. Two exceptions: a manager whose
/// store is still empty trusts the role in the certificate, because the leader sends it the
/// records; and the manager that dials back is unknown to the node that it dials.
///
///                   none  no record  worker  manager  empty store
///     JOIN          yes   yes        yes     yes      yes
///     ASK                 yes        yes     yes      yes
///     AGENT, DATA                    yes     yes
///     RAFT                                   yes      certificate
///     HELLO               cert.      cert.   cert.    certificate
///
///     JOIN_RAFT           yes        yes     yes      yes
///     LEAVE                          yes     yes
///     PUBLISH_LOGS                   yes     yes
///     PULL_IMAGE                     yes     yes
///     ATTACH                         yes     yes
///     FORWARD                                yes
///
/// A node that was removed has no record, so its certificate gives it no more than a stranger has:
/// it may ask whether it is known, and to become a manager, for which it must show the token. No
/// list of removed nodes is needed. A node may ask for its record and for a new certificate over
/// any connection, because the request is signed with the key that it is for.
///
/// A certificate of another cluster counts for JOIN only, as none.
public final class AccessRules {
    /// The role of a node as currently stored.
    public enum PeerStatus {
        /// The store has no record of the node: it was removed, or never was a member.
        UNKNOWN,
        WORKER,
        MANAGER,
        /// The store has no records at all yet: this manager waits for the leader's.
        EMPTY_STORE
    }

    /// The requests that a node can send to a manager.
    public enum Operation {
        /// Become a manager. The request contains the token again.
        JOIN_RAFT,
        /// Leave the swarm.
        LEAVE,
        /// Send the output of the node's tasks or an image, which the manager has requested.
        PUBLISH_LOGS,
        /// Get the image or a moved volume of one of the node's tasks from another node.
        PULL_IMAGE,
        /// Get an address on a network for a container of the node.
        ATTACH,
        /// Handle a client's request that this node received.
        FORWARD
    }

    private static final Set<PeerStatus> MEMBERS =
            EnumSet.of(PeerStatus.WORKER, PeerStatus.MANAGER);

    private AccessRules() { }

    /// Returns why a connection is refused, as a sentence. Empty if it is allowed.
    public static Optional<String> refusal(Protocol protocol, Optional<NodeSubject> peer,
            String clusterId, PeerStatus peerStatus) {
        if (protocol == Protocol.JOIN) {
            return Optional.empty();
        }
        if (peer.isEmpty()) {
            return Optional.of("a node without a certificate has to join first");
        }
        if (!peer.get().clusterId().equals(clusterId)) {
            return Optional.of("this node belongs to another swarm (" + peer.get().clusterId()
                    + ", here is " + clusterId + ")");
        }
        return switch (protocol) {
            case JOIN, ASK -> Optional.empty();
            case AGENT, DATA -> unless(MEMBERS.contains(peerStatus), peerStatus);
            case RAFT -> peerStatus == PeerStatus.EMPTY_STORE ? unlessManager(peer.get())
                    : unless(peerStatus == PeerStatus.MANAGER, peerStatus);
            case HELLO -> unlessManager(peer.get());
        };
    }

    /// Returns why a request on an open connection is refused. Empty if it is allowed.
    public static Optional<String> refusal(Operation operation, PeerStatus peerStatus) {
        return switch (operation) {
            case JOIN_RAFT -> Optional.empty();
            case LEAVE, PUBLISH_LOGS, PULL_IMAGE, ATTACH ->
                unless(MEMBERS.contains(peerStatus), peerStatus);
            case FORWARD -> unless(peerStatus == PeerStatus.MANAGER, peerStatus);
        };
    }

    private static Optional<String> unlessManager(NodeSubject peer) {
        return peer.manager() ? Optional.empty()
                : Optional.of("this node's certificate is not a manager's");
    }

    private static Optional<String> unless(boolean allowed, PeerStatus peerStatus) {
        return allowed ? Optional.empty() : Optional.of(switch (peerStatus) {
            case UNKNOWN -> "this node is not part of the swarm";
            case WORKER, MANAGER -> "this node is not a manager";
            case EMPTY_STORE -> "the manager that was asked does not know the swarm's nodes yet";
        });
    }
}
