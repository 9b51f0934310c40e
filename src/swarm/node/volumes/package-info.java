/// Carries a volume or a path from node to node, through the leader, for `service move`.
///
/// [swarm.core.volumes.CopyGrant] decides who gets one. `engine.docker` reads and writes it.
///
/// Start with [swarm.node.volumes.VolumeForwarder].
/// Next: `node.exec`.
package swarm.node.volumes;
