/// Connects the planner with the store. It reads a slot's roles and facts from a view, and turns
/// the planner's steps into changes of the slot's tasks and record.
///
/// When a slot is checked is left to `orchestrator`, and the choice of a node to `scheduler`.
///
/// Start with [swarm.core.slots.SlotState].
/// Next: `core.volumes`.
package swarm.core.slots;
