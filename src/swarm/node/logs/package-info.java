/// `service logs`: the output of tasks on all nodes as one stream for a client.
///
/// [swarm.io.transport.StreamBroker] carries it between the nodes.
///
/// Start with [swarm.node.logs.ServiceLogs].
/// Next: `node.images`.
package swarm.node.logs;
