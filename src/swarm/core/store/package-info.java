/// The replicated state. Changes lead from one immutable [swarm.core.store.View] to the next. A
/// [swarm.core.store.Command] is the content of one log entry. The control loops see only views and
/// events.
///
/// It must not use a clock, ids or random values of its own: every manager replays the same
/// commands to the same state, so these values are in the command.
///
/// Start with [swarm.core.store.Store].
/// Next: `core.model`.
package swarm.core.store;
