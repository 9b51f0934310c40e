package swarm.core.roles;

import java.util.TreeMap;
import swarm.core.agent.AgentOutput;
import swarm.core.protocol.Greeting;
import swarm.core.protocol.RpcReply;

/// The inputs of [RoleMachine].
public sealed interface RoleInput {
    /// The deadline has come.
    record Tick() implements RoleInput { }

    /// Something does not agree with the node's record, so the leader must be asked now.
    record Hint() implements RoleInput { }

    /// The desired role and the managers, from the agent's session.
    record FromSession(AgentOutput.RoleAndManagers message) implements RoleInput { }

    /// The public key that must have signed the node's certificate; empty if any key may have.
    record Signer(String publicKey) implements RoleInput { }

    /// There is a new rival, or the manager has paused for one.
    record Rival() implements RoleInput { }

    /// The result of `Greet`: the greetings of the managers that have answered, by address.
    record Greeted(TreeMap<String, Greeting> replies) implements RoleInput { }

    /// The leader's reply to `AskForRecord`.
    record NodeRecord(RpcReply.IssuedCertificate reply) implements RoleInput { }

    /// The leader's reply to `AskToJoinRaft`.
    record JoinedRaft(RpcReply.JoinedRaft reply) implements RoleInput { }

    /// A request to the leader has failed, or an output that followed from its reply.
    record Failed(String why) implements RoleInput { }
}
