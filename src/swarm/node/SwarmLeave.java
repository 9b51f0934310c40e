package swarm.node;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import swarm.core.api.Messages;
import swarm.core.model.Problem;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.core.roles.LeavePlan;
import swarm.core.roles.SavedEpoch;
import swarm.io.disk.StateDir;
import swarm.node.membership.LocalNode;
import swarm.node.membership.NodeContext;
import swarm.node.membership.NodeFiles;
import swarm.node.membership.Origin;
import swarm.runtime.NodeTimeouts;
import swarm.runtime.Time;

/// The steps of `swarm leave` on a running node: whether it may leave, the notices to the managers,
/// and its files. Between these, [Lifecycle] stops the node and removes its containers.
record SwarmLeave(SwarmNode node, LocalNode self) {
    private static final long RETRY_MS = 10;

    /// Returns why the node may not leave without `--force`; empty unless it stays a manager.
    Optional<String> refusal() throws IOException {
        if (!self.state().manager() || node.router().awaitDemotion()) {
            return Optional.empty();
        }
        return self.superseded().map(Problem::text).or(() -> Optional.of(Messages.leavingManager(
                node.managerAddresses().size(), node.router().reachableManagers())));
    }

    /// Collects the facts. That may wait for the managers' answer to the agent.
    LeavePlan plan() throws IOException {
        boolean copied = Origin.isCopy(self.host);
        boolean sent = wasSent(self.host);
        return new LeavePlan(copied, sent,
                LeavePlan.dependsOnRefusal(copied, sent) && staysRefused());
    }

    /// Whether this or an earlier daemon has begun to notify the managers.
    static boolean wasSent(NodeContext host) throws IOException {
        return host.files().read(StateDir.LEAVE_SENT).isPresent();
    }

    /// Notifies the managers that this node leaves, if one can be reached in time. A
    /// leader first transfers the leadership. A manager waits until raft has removed it, because a
    /// member that stops before its removal counts as failed. Returns whether the leader knows.
    boolean announce() {
        saveSent();
        node.stopRoles();
        List<String> others = self.otherManagers();
        if (others.isEmpty()) {
            return false;
        }
        // A leader may be slow, but a node that has long had none does not expect one now.
        NodeTimeouts timeouts = node.isCutOff() ? NodeTimeouts.SHORTEST : self.timeouts();
        node.handOver();
        try {
            self.askLeader(others, new RpcRequest.Leave(self.state().joinedMs()),
                    RpcReply.Result.class, timeouts.leaderMs());
            return true;
        } catch (IOException untold) {
            self.host.log().warn("the other managers may not know that this node leaves", untold);
            return false;
        }
    }

    /// Deletes the files of the node. It must have stopped, so that it meets no further rival.
    void deleteFiles(LeavePlan plan) throws IOException {
        SavedEpoch epoch = self.credentials.epochs().saved();
        NodeFiles.endMembership(self.host,
                plan.keepsKey(epoch.isForcedBesideRival(self.state().node())));
    }

    /// Notifies the leader that the containers are gone. The node's files are deleted by then, so
    /// this is tried only once, with the certificate in memory.
    void reportStopped() {
        try {
            self.askLeader(self.otherAddresses(), new RpcRequest.Leave(self.state().joinedMs(),
                    true), RpcReply.Result.class, self.timeouts().leaderMs());
        } catch (IOException untold) {
            self.host.log().warn("the managers may not know that the tasks have stopped", untold);
        }
    }

    private void saveSent() {
        try {
            self.host.files().replace(StateDir.LEAVE_SENT, new byte[0]);
        } catch (IOException full) {
            self.host.log().warn("cannot save " + StateDir.LEAVE_SENT, full);
        }
    }

    /// Whether the managers refuse this node after a wait for its session. A daemon that has just
    /// started has no answer yet, and one whose host has rebooted is refused for a moment.
    private boolean staysRefused() {
        Time.poll(Time.now() + self.timeouts().unitMs(), RETRY_MS,
                () -> node.inSession() || !node.hasOtherManagers() || node.isCutOff());
        return node.refused();
    }
}
