/// Gives each node the image that a service means, also without a registry.
///
/// [swarm.io.transport.StreamBroker] carries images between the nodes. `engine.docker` verifies
/// them.
///
/// Start with [swarm.node.images.ImageResolver].
/// Next: `node.volumes`.
package swarm.node.images;
