/// Consensus among the managers. They elect a leader, which commits log entries in one order.
///
/// A state machine without clock, thread, file or connection: Raft takes inputs and returns the
/// actions to perform. It does not interpret commands. It relies on its shell for one rule, durable
/// before visible: one sync covers a round's writes before its messages are sent. AppendEntries do
/// not wait for it.
///
/// F and a number, here and elsewhere, name a fault listed in test/FAULTS.md.
///
/// Start with [swarm.core.raft.Raft], then RaftState, Follower, Candidate and Leader, next
/// to Figure 2 of the paper.
/// Next: `core.manager`.
package swarm.core.raft;
