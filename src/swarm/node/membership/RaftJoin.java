package swarm.node.membership;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import swarm.ca.NodeSubject;
import swarm.core.model.Node;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.io.disk.Wal;
import swarm.io.wire.ConnectionLog;
import swarm.io.wire.LinkServer;
import swarm.io.wire.Protocol;

/// Makes a node that has a certificate a member of raft: [#ask] the leader, then [#save] the files
/// of a manager. A `join` with a manager's token and a promotion both take these two steps.
public record RaftJoin(LocalNode node) {
    /// Asks the leader to admit `member` to raft or, for a manager, to change its address. The
    /// token authorizes it or, if that is empty, the role in the node record. The leader dials
    /// back, so a node that is not a manager yet opens its port for that time.
    public RpcReply.JoinedRaft ask(List<String> managers, Node.Manager member, String token,
            Node.Availability availability) throws IOException {
        RpcRequest request = new RpcRequest.JoinRaft(token, node.signingRequest(), member,
                availability, node.state().joinedMs());
        if (node.state().manager()) {
            return send(managers, request);
        }
        try (LinkServer _ = LinkServer.open(AdvertiseAddress.socket(node.state().listen()),
                node.credentials.handshakeConfig(), this::onlyDialBack, _ -> { },
                new ConnectionLog(node.host.log(), "a connection failed"))) {
            return send(managers, request);
        }
    }

    /// Writes an empty log, the managers' addresses and a manager's certificate. `node.json` is
    /// written last, with the raft id: from then on the node is a manager.
    public void save(long raftId, RpcReply.JoinedRaft joined) throws IOException {
        NodeContext host = node.host;
        host.dir().deleteLog();
        Wal.create(host.dir().log(), host.seal(), Wal.SEGMENT_BYTES).close();
        node.addresses.replace(joined.managers());
        node.replaceCertificate(joined.certificate());
        node.credentials.epochs().adoptOwn(node.credentials.epochs().epoch());
        node.saveRaftId(raftId);
        host.log().info("this node is a manager now");
    }

    private RpcReply.JoinedRaft send(List<String> managers, RpcRequest request) throws IOException {
        return node.askLeader(managers, request, RpcReply.JoinedRaft.class, node.roleRequestMs());
    }

    private Optional<String> onlyDialBack(Protocol protocol, Optional<NodeSubject> peer) {
        return protocol == Protocol.HELLO && peer.filter(name -> name.manager()
                && name.clusterId().equals(node.state().cluster())).isPresent() ? Optional.empty()
                : Optional.of("this node is not a manager yet");
    }
}
