package swarm.node;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import swarm.ca.JoinToken;
import swarm.ca.MalformedException;
import swarm.core.api.ApiResponse;
import swarm.core.api.Messages;
import swarm.core.api.Route;
import swarm.core.protocol.Greeting;
import swarm.core.protocol.RpcReply;
import swarm.io.transport.LeaderRpc;
import swarm.json.Json;
import swarm.node.membership.JoinClient;
import swarm.node.membership.LocalNode;
import swarm.node.membership.NodeFiles;
import swarm.runtime.Time;

/// A `join` on a node that is already in a swarm. It is refused, unless the node is a worker that
/// no manager serves and the token has the digest of the root certificate that the node trusts.
/// Such a worker gets the address of a new manager, and keeps its identity, certificate and tasks.
/// It follows that manager's epoch, whichever it is, because a user has chosen it.
///
/// The node proves by its certificate that it is a member. So the secret of the token is not needed
/// and may have changed.
///
/// The address is saved beside the old ones, after a leader has answered there. A node that stops
/// before that has changed nothing; one that stops later connects at its next start.
record SwarmRejoin(SwarmNode node, LocalNode self, Route.Join wanted) {
    /// How long the agent may take to connect: it may try every old address first.
    private static final long CONNECT_MS = 40_000;
    private static final long RETRY_MS = 100;

    /// Returns the response to the client.
    ///
    /// @throws IOException with a one-sentence message if the node is not back in its swarm
    ApiResponse rejoin() throws IOException {
        if (node.state().manager() || !isOwnSwarm() || !isCutOff()) {
            return ApiResponse.error(503, Messages.ALREADY_IN_A_SWARM);
        }
        String leader = findLeader();
        self.addresses.addReached(leader);
        Optional<Greeting> greeting = self.credentials.greet(leader, List.of());
        if (greeting.isPresent()) {
            self.credentials.epochs().follow(greeting.get().epoch());
        }
        node.epochChanged();
        if (!node.awaitReady(CONNECT_MS)) {
            throw new IOException("this node is not back in its swarm yet: the manager at " + leader
                    + " has not accepted it; it keeps trying, see the log of its daemon");
        }
        return ApiResponse.json(200, new Json.Str("This node is back in its swarm."));
    }

    private boolean isOwnSwarm() throws IOException {
        try {
            return JoinToken.parse(wanted.joinToken())
                    .matches(NodeFiles.readRoot(self.host.files()));
        } catch (MalformedException notAToken) {
            return false;
        }
    }

    /// Whether no manager serves this node. A session begins later than the managers answer, and
    /// ends later than they are lost, so this waits until both agree. They never do if the managers
    /// have no leader.
    private boolean isCutOff() {
        Time.poll(Time.now() + self.timeouts().leaderMs(), RETRY_MS,
                () -> (node.router().reachableManagers() > 0) == node.inSession());
        return !node.inSession();
    }

    /// Returns the address of the leader.
    private String findLeader() throws IOException {
        try {
            LeaderRpc.FromLeader<RpcReply.IssuedCertificate> leader =
                    new JoinClient(JoinToken.parse(wanted.joinToken()), self.host.random())
                    .findNode(self.credentials.identity().key(), JoinClient.remotes(wanted));
            if (leader.reply().role().isEmpty() && self.credentials.identity().hasIdOfKey()) {
                throw new IOException("the swarm has no record of it; run `swarm leave`, then join "
                        + "again");
            }
            return leader.addr();
        } catch (IOException | MalformedException why) {
            throw new IOException("cannot bring this node back into its swarm: "
                    + why.getMessage(), why);
        }
    }
}
