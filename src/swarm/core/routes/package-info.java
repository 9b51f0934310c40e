/// Decides where the traffic of tasks goes: which tasks serve a published port or a name, and
/// how a node reaches them. It has a part on the leader and a part in each agent. The packages of
/// `net` apply the resulting tables.
///
/// Start with [swarm.core.routes.RoutePublisher] and [swarm.core.routes.NodeRoutes].
/// Next: `core.engine`.
package swarm.core.routes;
