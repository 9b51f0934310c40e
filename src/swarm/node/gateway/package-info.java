/// Docker's API on the daemon's socket. A request goes to the swarm, to the engine, or to both.
///
/// What the swarm answers is decided in `api`.
///
/// Start with [swarm.node.gateway.ApiServer].
/// Next: `node.daemon`.
package swarm.node.gateway;
