/// Decides which tasks should run. Its control loops compare services with their tasks, and
/// create, restart, update and delete tasks. Each is a [swarm.core.store.ControlLoop]: it decides
/// on the leader's latest view, without side effects, and handles only what changed. Its state
/// can be rebuilt from a view.
///
/// Choosing a node is left to `scheduler`, running containers to `agent`.
///
/// Start with [swarm.core.orchestrator.ReplicatedLoop].
/// Next: `core.scheduler`.
package swarm.core.orchestrator;
