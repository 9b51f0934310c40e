package swarm.core.roles;

import java.util.Optional;
import swarm.core.agent.AgentOutput;
import swarm.core.model.Node;
import swarm.core.protocol.RpcReply;

/// The next action that brings a node closer to the role in its node record. After each action
/// the record is read again. [RoleMachine] turns the actions into outputs.
public enum RoleAction {
    /// Stop the manager: raft has removed this member for good.
    RESIGN,
    /// Join raft, if this node has not yet, and start the manager.
    BEGIN,
    /// Report the node's new address, because its record has another one.
    MOVE,
    /// Keep the manager running until raft has removed this member.
    STAY,
    /// Do nothing: role and address agree with the record.
    REST,
    /// Leave the swarm, because it has removed the node.
    LEAVE;

    /// Returns the next action. `manager` is the node's member of raft and its advertised address;
    /// the raft id is 0 if the node has not joined raft. `runs` tells whether the node's manager
    /// runs. The leader's reply has the node's record.
    public static RoleAction next(Node.Manager manager, boolean runs,
            RpcReply.IssuedCertificate issuedCertificate) {
        Optional<Node.Manager> raftMember = issuedCertificate.member();
        boolean wanted = issuedCertificate.role().equals(Optional.of(Node.Role.MANAGER));
        if (issuedCertificate.role().isEmpty()) {
            return LEAVE;
        }
        if (manager.raftId() != 0
                && raftMember.filter(had -> had.raftId() == manager.raftId()).isEmpty()) {
            return RESIGN;
        }
        if (wanted && !runs) {
            return BEGIN;
        }
        if (runs && !wanted) {
            return STAY;
        }
        return runs && !raftMember.orElseThrow().addr().equals(manager.addr()) ? MOVE : REST;
    }

    /// Returns the next action of a manager whose epoch is over. It keeps its log until an operator
    /// promotes it. A record with a raft id belongs to a copy of this node, which was forced.
    static RoleAction ofSuperseded(RpcReply.IssuedCertificate record) {
        boolean promoted =
                record.role().equals(Optional.of(Node.Role.MANAGER)) && record.member().isEmpty();
        return promoted ? RESIGN : REST;
    }

    /// Whether the desired role and the managers in a message to the agent differ from what this
    /// node is, so that the leader must be asked for the record now.
    public static boolean isNeeded(AgentOutput.RoleAndManagers message, String advertised,
            boolean runs) {
        boolean wanted = message.role() == Node.Role.MANAGER;
        return wanted != runs || wanted != message.managers().contains(advertised);
    }
}
