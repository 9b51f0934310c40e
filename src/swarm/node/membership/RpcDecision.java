package swarm.node.membership;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import swarm.ca.NodeSubject;
import swarm.core.api.Messages;
import swarm.core.api.NodeAdmission;
import swarm.core.api.WriteOperation;
import swarm.core.manager.ManagerOutput;
import swarm.core.model.Cluster;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.ManagerAddress;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.core.store.View;
import swarm.io.wire.AccessRules;
import swarm.io.wire.Protocol;

/// What the leader does with another node's request, decided from its view alone. [RpcServer]
/// performs it in the daemon, and the simulator performs it on its hosts.
public sealed interface RpcDecision {
    /// Send this reply.
    record Reply(RpcReply reply) implements RpcDecision { }

    /// Perform a write, then send the reply. If the write is refused, the refusal is the reply.
    record Write(WriteOperation operation, Supplier<RpcReply> reply) implements RpcDecision { }

    /// Signs a certificate with this role for the node that asks.
    interface Signer {
        String sign(NodeSubject.Role role);
    }

    /// Returns why a peer with this status may not send this request on this connection; empty if
    /// it may. Only the leader's decision counts: the store of another manager, or of one that has
    /// just begun to lead, may not have the peer's record yet.
    static Optional<String> refusal(Protocol protocol, RpcRequest request,
            AccessRules.PeerStatus peerStatus) {
        if (protocol != Protocol.ASK) {
            boolean open = request instanceof RpcRequest.Join
                    || request instanceof RpcRequest.IssueCertificate;
            return open ? Optional.empty() : Optional.of("only a member may ask this");
        }
        return switch (request) {
            case RpcRequest.Join _ -> Optional.of("a member does not join");
            case RpcRequest.JoinRaft _ ->
                AccessRules.refusal(AccessRules.Operation.JOIN_RAFT, peerStatus);
            case RpcRequest.Leave _ -> AccessRules.refusal(AccessRules.Operation.LEAVE, peerStatus);
            case RpcRequest.IssueCertificate _ -> Optional.empty();
            case RpcRequest.DialBack _, RpcRequest.Forward _, RpcRequest.SubscribeLogs _,
                    RpcRequest.ReachContainer _ ->
                AccessRules.refusal(AccessRules.Operation.FORWARD, peerStatus);
            case RpcRequest.DeliverStream _ ->
                AccessRules.refusal(AccessRules.Operation.PUBLISH_LOGS, peerStatus);
            case RpcRequest.PullImage _, RpcRequest.FindImage _, RpcRequest.PullVolume _ ->
                AccessRules.refusal(AccessRules.Operation.PULL_IMAGE, peerStatus);
            case RpcRequest.AttachContainer _, RpcRequest.DetachContainers _,
                    RpcRequest.UpdateContainers _ ->
                AccessRules.refusal(AccessRules.Operation.ATTACH, peerStatus);
        };
    }

    /// Returns the answer to a request that the own view of the asked manager does not allow. It is
    /// refused if the leader's complete view does not allow it either; otherwise the caller must
    /// ask again.
    static RpcDecision refuse(View view, Protocol protocol, RpcRequest request,
            Optional<NodeId> peer) {
        return refusal(protocol, request, peerStatus(view, peer)).map(why -> error(403, why))
                .orElse(new Reply(new RpcReply.NotLeader("")));
    }

    /// Returns the status of a node in a complete view.
    static AccessRules.PeerStatus peerStatus(View view, Optional<NodeId> peer) {
        return peer.flatMap(view::node).map(row -> row.manager().isPresent()
                        ? AccessRules.PeerStatus.MANAGER : AccessRules.PeerStatus.WORKER)
                .orElse(AccessRules.PeerStatus.UNKNOWN);
    }

    /// The node that asks, and the address that it calls from.
    record Caller(NodeId node, String addr) { }

    /// Admits a node that shows a token. A worker is in the swarm once its record is written. A
    /// manager gets only a certificate, and must send `JoinRaft` next.
    static RpcDecision join(View view, RpcRequest.Join join, Caller caller, Instant now,
            Signer signer) {
        Optional<Node.Role> role = NodeAdmission.roleOf(view, join.token());
        if (role.isEmpty()) {
            return error(400, Messages.INVALID_TOKEN);
        }
        Optional<String> wrongClock =
                NodeAdmission.clockSkewError(Instant.ofEpochMilli(join.askedMs()), now);
        if (wrongClock.isPresent()) {
            return error(400, wrongClock.get());
        }
        if (join.keptKey() && view.node(caller.node()).isEmpty()) {
            return new Reply(new RpcReply.NewKeyNeeded());
        }
        long lastMs = view.node(caller.node()).map(Node::joinedMs).orElse(0L);
        if (lastMs > join.askedMs()) {
            return new Reply(new RpcReply.JoinAgain(lastMs + 1));
        }
        Cluster cluster = view.cluster().orElseThrow();
        RpcReply.Joined joined = new RpcReply.Joined(cluster.id(), role.get(),
                signer.sign(NodeSubject.Role.WORKER), cluster.tlsInfo().trustRoot(),
                managers(view));
        return role.get() == Node.Role.MANAGER ? new Reply(joined)
                : new Write(NodeAdmission.worker(join.token(),
                        new NodeAdmission.Requester(caller.node(), join.askedMs()),
                        join.availability(), caller.addr()), () -> joined);
    }

    /// Makes a node a member of raft after it was dialled back. This needs a manager's token, or no
    /// token if an operator has promoted the node.
    static Write joinRaft(View view, RpcRequest.JoinRaft joinRaft, NodeId node,
            Signer signer) {
        Optional<String> token = Optional.of(joinRaft.token()).filter(text -> !text.isEmpty());
        return new Write(NodeAdmission.joinRaft(token,
                new NodeAdmission.Requester(node, joinRaft.joinedMs()), joinRaft.member(),
                joinRaft.availability()), () -> new RpcReply.JoinedRaft(
                        signer.sign(NodeSubject.Role.MANAGER), managers(view)));
    }

    /// Returns the write for either notice of a node that leaves.
    static WriteOperation leave(RpcRequest.Leave leave, NodeId node) {
        NodeAdmission.Requester requester = new NodeAdmission.Requester(node, leave.joinedMs());
        return leave.stopped() ? NodeAdmission.endSharedTasks(requester)
                : NodeAdmission.leave(requester);
    }

    /// Returns the node's record and a new certificate. The certificate's role follows raft
    /// membership, not the desired role. A node that has left gets the answer "unknown", so that it
    /// finishes a `leave` that a crash interrupted.
    static RpcReply issueCertificate(View view, NodeId node, Signer signer) {
        return view.node(node).filter(row -> !row.left()).map(row ->
                new RpcReply.IssuedCertificate(Optional.of(row.spec().role()), row.manager(),
                        signer.sign(row.manager().isPresent() ? NodeSubject.Role.MANAGER
                                : NodeSubject.Role.WORKER)))
                .orElse(new RpcReply.IssuedCertificate(Optional.empty(), Optional.empty(), ""));
    }

    /// Returns the reply that passes on what this manager has answered. `NoLeader` becomes
    /// `NotLeader` without an address: another manager may know the leader. The manager that
    /// received the client's request decides what to answer.
    static RpcReply reply(ManagerOutput.Reply answer) {
        return switch (answer) {
            case ManagerOutput.Answer done -> new RpcReply.Result(done.answer());
            case ManagerOutput.NotLeader notLeader -> new RpcReply.NotLeader(notLeader.addr());
            case ManagerOutput.NoLeader _, ManagerOutput.ReadView _, ManagerOutput.RaftView _ ->
                new RpcReply.NotLeader("");
        };
    }

    /// Returns the members of raft, from their node records.
    static List<ManagerAddress> managers(View view) {
        return view.nodes().stream().flatMap(node -> node.manager().stream())
                .map(member -> new ManagerAddress(member.raftId(), member.addr())).toList();
    }

    private static RpcDecision error(int status, String why) {
        return new Reply(RpcReply.error(status, why));
    }
}
