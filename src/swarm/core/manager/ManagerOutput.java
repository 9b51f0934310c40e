package swarm.core.manager;

import java.util.List;
import swarm.core.api.ApiResponse;
import swarm.core.api.QuorumStatus;
import swarm.core.dispatcher.AgentId;
import swarm.core.protocol.AgentMessage;
import swarm.core.raft.Entry;
import swarm.core.raft.RaftInput;
import swarm.core.raft.RaftOutput;
import swarm.core.raft.RaftStatus;
import swarm.core.raft.SnapshotMeta;
import swarm.core.store.Store;
import swarm.core.store.View;

/// The outputs of a manager. All except raft's writes are visible to others, so they are performed
/// only after the sync of their round.
public sealed interface ManagerOutput {
    /// A request of raft: a write, a message to send or a snapshot to fetch.
    record FromRaft(RaftOutput output) implements ManagerOutput { }

    /// A reply to the waiting client with this token.
    sealed interface Reply extends ManagerOutput {
        long token();
    }

    /// The final answer to a client's write or leadership transfer.
    record Answer(long token, ApiResponse answer) implements Reply { }

    /// No leader can be reached for a client's read or write, so it is not performed. Nor has any
    /// other manager performed it, as far as this manager knows. `answer` has the reason.
    record NoLeader(long token, ApiResponse answer) implements Reply { }

    /// The view that answers a client's read.
    record ReadView(long token, View view, QuorumStatus quorum) implements Reply { }

    /// The answer to [ManagerInput.InspectRaft]. `view` is the committed state.
    record RaftView(long token, RaftStatus status, List<Entry> entries, View view,
            MemberNames names) implements Reply { }

    /// Another manager leads, and this manager has not performed the client's read or write. The
    /// request must be sent to the leader, a write with the same request id. `addr` is empty if
    /// this manager is outside raft and knows no leader.
    record NotLeader(long token, String addr) implements Reply { }

    /// A message to a node's agent. It is lost if the agent has no link.
    record SendToAgent(AgentId agent, AgentMessage.ToAgent message) implements ManagerOutput { }

    /// The result of a committed entry. Each entry is reported once and in order, except for those
    /// that an installed snapshot replaces.
    record Applied(Store.Applied applied) implements ManagerOutput { }

    /// Make this view a durable snapshot in the background, then pass [#taken] to the manager.
    /// `kept` is the number of entries before the snapshot that the log keeps.
    record TakeSnapshot(SnapshotMeta meta, View view, long kept) implements ManagerOutput {
        /// Returns the input that reports the durable snapshot.
        public ManagerInput taken() {
            return new ManagerInput.ToRaft(new RaftInput.SnapshotTaken(meta, kept));
        }
    }

    /// An event for the log file.
    record Event(ManagerEvent event) implements ManagerOutput { }
}
