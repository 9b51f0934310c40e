/// Runs a node's agent: the thread that owns the machine, and the parts that perform its outputs in
/// the engine, the kernel and the state directory.
///
/// What an agent decides is in `core.agent`.
///
/// Start with [swarm.node.agent.AgentLoop].
/// Next: `node.logs`.
package swarm.node.agent;
