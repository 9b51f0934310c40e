/// A node from its start to its end. [swarm.node.Lifecycle] performs `init`, `join` and `leave`,
/// and [swarm.node.SwarmNode] starts the parts of a node that is in a swarm.
///
/// Each state machine is owned by one thread, which takes its inputs, steps the machine and
/// performs its outputs. The manager and the agent have a platform thread and a bounded
/// [swarm.runtime.Mailbox]. The roles have a virtual thread and a set of inputs.
///
/// This package must not make decisions that a state machine could make.
///
/// Start with [swarm.node.Lifecycle].
/// Next: `node.membership`.
package swarm.node;
