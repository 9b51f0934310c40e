package swarm.node.membership;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import swarm.ca.Certificate;
import swarm.ca.JoinToken;
import swarm.ca.MalformedException;
import swarm.ca.SigningKey;
import swarm.ca.SigningRequest;
import swarm.ca.Tls;
import swarm.core.api.Route;
import swarm.core.model.Node;
import swarm.core.model.Phrases;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.core.roles.JoinPlan;
import swarm.core.roles.SavedEpoch;
import swarm.http.HttpException;
import swarm.io.transport.LeaderRpc;
import swarm.io.wire.Dialer;
import swarm.io.wire.EpochTracker;
import swarm.io.wire.HandshakeConfig;
import swarm.io.wire.Protocol;
import swarm.runtime.Time;

/// The requests of a machine that has a token and no certificate. It asks managers whose root
/// certificate matches the token; a manager that does not lead names the leader.
public record JoinClient(JoinToken token, SecureRandom random) {
    /// Timeout of a request, including the time in which the swarm has no leader.
    private static final long TIMEOUT_MS = 15_000;

    static JoinClient of(String token, SecureRandom random) throws IOException {
        try {
            return new JoinClient(JoinToken.parse(token), random);
        } catch (MalformedException e) {
            throw new HttpException(400, Phrases.INVALID_TOKEN);
        }
    }

    /// Asks the leader to admit the node with this key.
    LeaderRpc.FromLeader<RpcReply> join(Route.Join wanted, SigningKey key, JoinPlan plan,
            EpochTracker epochs) throws IOException {
        return leader(epochs).ask(remotes(wanted), new RpcRequest.Join(wanted.joinToken(),
                SigningRequest.make(key, random).pem(),
                wanted.availability().orElse(Node.Availability.ACTIVE), plan.askedMs(),
                plan.keptKey()), RpcReply.class);
    }

    /// Asks the leader for the record of the node with this key, in whichever epoch the swarm is.
    public LeaderRpc.FromLeader<RpcReply.IssuedCertificate> findNode(SigningKey key,
            List<String> managers) throws IOException {
        return leader(new EpochTracker(SavedEpoch.NONE, _ -> { })).ask(managers,
                new RpcRequest.IssueCertificate(SigningRequest.make(key, random).pem()),
                RpcReply.IssuedCertificate.class);
    }

    void checkRoot(Certificate root) throws IOException {
        if (!token.matches(root)) {
            throw new IOException("remote CA does not match fingerprint.");
        }
    }

    private LeaderRpc leader(EpochTracker epochs) {
        HandshakeConfig config =
                new HandshakeConfig(() -> Tls.joining(token, Time::wall, random), epochs);
        return new LeaderRpc(new Dialer(config), Protocol.JOIN, Time.now() + TIMEOUT_MS);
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
