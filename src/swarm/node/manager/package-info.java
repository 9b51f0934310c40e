/// Runs a node's manager: the thread that owns the machine and its log, the port for other nodes,
/// and the way of a request to the leader. One class, [swarm.node.manager.Round], guarantees
/// *durable before visible*.
///
/// What a manager decides is in `core.manager`.
///
/// Start with [swarm.node.manager.LocalManager].
/// Next: `node.agent`.
package swarm.node.manager;
