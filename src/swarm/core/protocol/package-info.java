/// The messages between nodes: those of an agent's session, requests to the leader, and the
/// greeting that begins a link. They are only data. The packages of `io` carry them.
///
/// Start with [swarm.core.protocol.AgentMessage].
/// Next: `core.links`.
package swarm.core.protocol;
