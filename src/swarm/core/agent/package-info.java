/// The agent, which runs on each node. It turns the tasks that a manager assigned into calls to the
/// container engine, and the engine's answers into task statuses. It is a machine that never waits:
/// each step takes one input and returns outputs, in the order in which they must be performed.
/// [swarm.core.agent.TaskMachine] runs one task, one legal step at a time, and trusts only
/// inspections.
///
/// It must not depend on the store, nor on anything of the managers except their messages.
///
/// Start with [swarm.core.agent.Agent].
/// Next: `core.routes`.
package swarm.core.agent;
