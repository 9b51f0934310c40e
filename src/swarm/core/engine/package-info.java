/// What an agent and its container engine exchange: calls, their answers, and events. They are
/// only data. `io.engine` performs the calls.
///
/// Start with [swarm.core.engine.EngineCall].
/// Next: `core.roles`.
package swarm.core.engine;
