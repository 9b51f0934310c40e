/// `docker exec`, `inspect`, `logs`, `top`, `stats` and `cp` for a task on any node. The client's
/// HTTP request goes from its manager through the leader to the task's node, and there to the
/// engine. The node dials the leader ([swarm.io.transport.StreamBroker]), so it may be behind a
/// NAT. The input and output of `service run` take the same way.
///
/// It must not interpret what the client and the engine send each other.
///
/// Start with [swarm.node.exec.ContainerCall].
/// Next: `node.gateway`.
package swarm.node.exec;
