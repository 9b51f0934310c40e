package swarm.core.manager;

import java.util.Optional;
import swarm.core.api.WriteOperation;
import swarm.core.dispatcher.AgentId;
import swarm.core.protocol.AgentMessage;
import swarm.core.raft.MemberId;
import swarm.core.raft.RaftInput;
import swarm.core.raft.SnapshotMeta;
import swarm.core.raft.Witness;
import swarm.core.store.View;

/// The inputs of a manager. A token identifies a waiting client; the caller of `step` chooses it.
public sealed interface ManagerInput {
    /// The deadline has been reached.
    record Tick() implements ManagerInput { }

    /// An input for raft: a message of another member, a finished sync or snapshot.
    record ToRaft(RaftInput input) implements ManagerInput { }

    /// A link to a member of the Raft group is open. `release` is the member's release.
    record Linked(MemberId member, int release) implements ManagerInput { }

    /// A member that sends no messages has acknowledged those of this manager on its link.
    record Acknowledged(MemberId member) implements ManagerInput { }

    /// A dial to a member has failed, or the link to it has ended.
    record LinkFailed(MemberId member) implements ManagerInput { }

    /// A client's write. The manager that received it chose the request id and the `deadline` in
    /// monotonic ms. Both stay the same in every retry.
    record Write(long token, String requestId, WriteOperation operation, long deadline)
            implements ManagerInput { }

    /// A client's read. The view that answers it contains every write acknowledged before the read
    /// arrived. `deadline` is the same as for a write. A follower that has forwarded it may be its
    /// witness.
    record Read(long token, long deadline, Optional<Witness> witness) implements ManagerInput {
        public Read(long token, long deadline) {
            this(token, deadline, Optional.empty());
        }
    }

    /// A client's read of this manager's own state, which may be out of date. It is answered at
    /// once, together with the status of the quorum.
    record StaleRead(long token) implements ManagerInput { }

    /// A client's look at raft's state, and at the first few entries from the index `from` on.
    record InspectRaft(long token, long from) implements ManagerInput { }

    /// Transfer the leadership to another manager. Does nothing if this manager does not
    /// lead or is the only voter.
    record TransferLeadership(long token) implements ManagerInput { }

    /// The reply to raft's InstallSnapshot. `view` is the state at `meta.index()` and is durable;
    /// it is empty if the file was invalid and was deleted.
    record Installed(SnapshotMeta meta, Optional<View> view) implements ManagerInput { }

    /// A message of a node's agent. The link has authenticated the node.
    record FromAgent(AgentId agent, String addr, AgentMessage.ToManager message)
            implements ManagerInput { }

    /// The link to a node's agent was closed.
    record AgentDisconnected(AgentId agent) implements ManagerInput { }
}
