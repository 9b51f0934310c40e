/// Assigns pending tasks to nodes. Filters exclude nodes and explain why; the
/// placement tree ranks the rest. A task with data returns to the node that has it.
///
/// Tasks are neither created nor moved here.
///
/// Start with [swarm.core.scheduler.Placer], which chooses the node. The control loop that calls
/// it is [swarm.core.scheduler.Scheduler].
/// Next: `core.dispatcher`.
package swarm.core.scheduler;
