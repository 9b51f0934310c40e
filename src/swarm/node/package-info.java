/// Runs the state machines of a node. Each is owned by one platform thread, which takes inputs from
/// a bounded [swarm.runtime.Mailbox], steps the machine and performs its outputs. One class,
/// [swarm.node.Round], guarantees *durable before visible*.
///
/// This package must not make decisions that a state machine could make.
///
/// Start with [swarm.node.SwarmNode].
/// Next: `node.membership`.
package swarm.node;
