/// Connects the leader with the nodes' agents. It keeps sessions, counts heartbeats, sends
/// assignments as numbered differences, and stores task statuses in batches. It is one of the
/// leader's control loops, but also sends messages. It decides on the latest view and sends
/// agents only what is committed.
///
/// It does not call engines. Its state is in memory only, and a new leader requests
/// it from the agents again.
///
/// Start with [swarm.core.dispatcher.Dispatcher].
/// Next: `core.protocol`.
package swarm.core.dispatcher;
