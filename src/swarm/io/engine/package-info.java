/// The interface of a container engine: calls with one result each, events of containers, their
/// output. It also has what both kinds of engine use, such as the files of secrets.
///
/// Tasks and clusters are unknown here.
///
/// Start with [swarm.io.engine.Engine].
/// Next: `io.engine.docker`.
package swarm.io.engine;
