package swarm.node.membership;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.ca.JoinToken;
import swarm.ca.MalformedException;
import swarm.ca.SigningKey;
import swarm.ca.SigningRequest;
import swarm.ca.Tls;
import swarm.core.api.Route;
import swarm.core.model.HostPort;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Phrases;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.core.roles.SavedEpoch;
import swarm.http.HttpException;
import swarm.io.transport.LeaderRpc;
import swarm.io.wire.Dialer;
import swarm.io.wire.EpochTracker;
import swarm.io.wire.HandshakeConfig;
import swarm.io.wire.Protocol;
import swarm.runtime.Time;

/// Joins this machine to a swarm. It asks a manager whose root certificate matches the
/// token; a manager that does not lead names the leader. A worker has joined when the
/// leader has stored its record.
///
/// A manager first gets a worker certificate, then joins raft like a promoted worker, authorized by
/// its token. The store has no record of it until the leader has dialled it back. Its `node.json`
/// is written after it has joined raft, so a join that is refused or interrupted leaves nothing.
public record SwarmJoin(NodeContext host, Route.Join wanted) {
    /// Timeout of the join, including the time in which the swarm has no leader.
    private static final long TIMEOUT_MS = 15_000;

    /// The state of the new node, and the request to join raft if the node is to be a manager.
    public record Joined(NodeState state, Optional<Route.Join> member) { }

    /// Joins the swarm.
    ///
    /// @throws IOException with a one-sentence message that names the cause; the
    /// node is in no swarm then
    public Joined join() throws IOException {
        JoinToken token = token();
        DataPathAddress.fixed(wanted.dataPathAddr(), advertised("127.0.0.1").host());
        SigningKey key = NodeState.key(host.files(), host.random());
        long askedMs = Time.wall().toEpochMilli();
        Dialer stranger = new Dialer(new HandshakeConfig(
                () -> Tls.joining(token, Time::wall, host.random()),
                NodeState.epochs(host.files(), () -> { })));
        LeaderRpc.FromLeader<RpcReply.Joined> fromLeader =
                new LeaderRpc(stranger, Protocol.JOIN, Time.now() + TIMEOUT_MS).ask(
                        remotes(wanted),
                        new RpcRequest.Join(wanted.joinToken(),
                                SigningRequest.make(key, host.random()).pem(),
                                wanted.availability().orElse(Node.Availability.ACTIVE), askedMs),
                        RpcReply.Joined.class);
        RpcReply.Joined joined = fromLeader.reply();
        if (!token.matches(NodeState.trust(host.files(), joined.root()))) {
            throw new IOException("remote CA does not match fingerprint.");
        }
        HostPort addr = advertised(fromLeader.addr());
        String node = NodeState.certify(host.files(), joined.certificate(), key).node().nodeId();
        RemoteManagers.open(host.files(), host.log()).replace(joined.managers());
        NodeState state = new NodeState(new NodeId(node), joined.cluster(), askedMs, 0,
                addr.host(), addr.port(), AdvertiseAddress.listen(wanted.listenAddr(), addr))
                .withDataPath(wanted.dataPathAddr());
        if (joined.role() == Node.Role.MANAGER) {
            return new Joined(state, Optional.of(wanted));
        }
        state.write(host.files());
        return new Joined(state, Optional.empty());
    }

    /// Asks the leader for the record of the node with this key, like a machine that is not in the
    /// swarm: the swarm may be in a later epoch than this node.
    public static LeaderRpc.FromLeader<RpcReply.IssuedCertificate> askLeader(JoinToken token,
            SigningKey key, List<String> managers, SecureRandom random) throws IOException {
        Dialer stranger = new Dialer(new HandshakeConfig(
                () -> Tls.joining(token, Time::wall, random),
                new EpochTracker(SavedEpoch.NONE, _ -> { })));
        return new LeaderRpc(stranger, Protocol.JOIN, Time.now() + TIMEOUT_MS).ask(managers,
                new RpcRequest.IssueCertificate(SigningRequest.make(key, random).pem()),
                RpcReply.IssuedCertificate.class);
    }

    /// Returns the address to advertise. Also called before the manager is asked, so that a wrong
    /// flag leaves no node record behind.
    private HostPort advertised(String manager) throws IOException {
        return AdvertiseAddress.chooseForJoin(wanted.advertiseAddr(), wanted.listenAddr(), manager);
    }

    private JoinToken token() throws IOException {
        try {
            return JoinToken.parse(wanted.joinToken());
        } catch (MalformedException e) {
            throw new HttpException(400, Phrases.INVALID_TOKEN);
        }
    }

    /// Returns the addresses of the managers to ask.
    public static List<String> remotes(Route.Join wanted) throws IOException {
        List<String> remotes = new ArrayList<>();
        for (String remote : wanted.remoteAddrs()) {
            remotes.add(AdvertiseAddress.parse(remote).text());
        }
        return remotes;
    }
}
