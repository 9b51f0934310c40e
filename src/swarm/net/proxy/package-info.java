/// Published ports. Every node listens on each port that the swarm publishes, and forwards its
/// traffic to a running task on any node. The agent gives [swarm.net.proxy.Mesh] the backends of
/// the ports. Which tasks these are is decided in `dispatcher`. This package uses neither services
/// nor engines, and closes no connection because a task should stop.
///
/// Start with [swarm.net.proxy.Mesh].
/// Next: `net.kernel`.
package swarm.net.proxy;
