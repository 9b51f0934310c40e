/// An engine whose containers are child processes, for labs and machines without Docker.
///
/// It isolates nothing.
///
/// Start with [swarm.io.engine.process.ProcessEngine].
/// Next: `net.proxy`.
package swarm.io.engine.process;
