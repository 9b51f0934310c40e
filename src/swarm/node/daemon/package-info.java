/// The daemon's process, from its flags to its exit status.
///
/// It opens the other parts in order, and must not know how they work.
///
/// Start with [swarm.node.daemon.Daemon].
/// Next: `io.disk`.
package swarm.node.daemon;
