/// One manager as a state machine. It combines raft, the store, the control loops and the
/// dispatcher on one thread and with one order of events. A leader decides on its latest view,
/// which includes everything that it has proposed. Clients and agents see only committed state.
///
/// The manager must not wait, read a clock or do I/O. `node` steps it, and so does the simulator.
///
/// Start with [swarm.core.manager.Manager].
/// Next: `core.decisions`.
package swarm.core.manager;
