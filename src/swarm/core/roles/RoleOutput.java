package swarm.core.roles;

import java.util.List;
import swarm.core.model.Epoch;
import swarm.core.model.Node;
import swarm.core.protocol.ManagerAddress;
import swarm.core.protocol.RpcReply;

/// The outputs of [RoleMachine], to be performed in order. If one fails, the rest is dropped and
/// the next input is `Failed`. `Follow`, `Refuse` and `SignCertificate` are exceptions: they are
/// repeated later.
public sealed interface RoleOutput {
    /// Greet these managers, ask them about the writes, and pass each result to the tracker.
    record Greet(List<String> addrs, List<String> writes) implements RoleOutput { }

    /// Follow this epoch, close the agent's links, and answer with a `Hint`.
    record Follow(Epoch epoch) implements RoleOutput { }

    /// Record that the node does not follow this epoch.
    record Refuse(Epoch epoch) implements RoleOutput { }

    /// Ask the leader for the node's record and a new certificate.
    record AskForRecord(List<String> managers) implements RoleOutput { }

    /// Ask the leader to make this node a member of raft, or to change the member's address.
    record AskToJoinRaft(List<String> managers, Node.Manager member) implements RoleOutput { }

    /// Use this certificate from now on.
    record SaveCertificate(String certificate) implements RoleOutput { }

    /// Sign a certificate with the root's key in the own manager's log, and use it from now on.
    record SignCertificate() implements RoleOutput { }

    /// Use these addresses of the managers from now on.
    record SaveManagers(List<ManagerAddress> managers) implements RoleOutput { }

    /// Create an empty log, and save the certificate, the managers and the raft id.
    record CreateLog(long raftId, RpcReply.JoinedRaft joined) implements RoleOutput { }

    /// Start the manager on its log.
    record StartManager() implements RoleOutput { }

    /// Stop the manager, and keep its log.
    record StopManager() implements RoleOutput { }

    /// Stop the manager for good, and delete its log.
    record Resign() implements RoleOutput { }

    /// Leave the swarm, which has no record of the node.
    record Leave() implements RoleOutput { }

    /// Show the swarm why this node is not a manager; empty if there is no such problem. The
    /// operator who promoted the node works at another one, and does not see this node's log.
    record Report(String problem) implements RoleOutput { }

    /// Write a line to the daemon's log.
    record Log(String line) implements RoleOutput { }
}
