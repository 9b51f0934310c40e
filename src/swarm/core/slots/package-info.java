/// Connects the planner with the store. It reads a slot's roles and facts from a view, and turns
/// the planner's steps into changes of the slot's tasks and record.
///
/// | type | what it is |
/// |---|---|
/// | [swarm.core.model.Slot] | the identity of a slot |
/// | [swarm.core.model.SlotRecord] | the stored object, with the home that outlives a service |
/// | [swarm.core.model.SlotRoles] | the part of that record which ends with the service |
/// | [swarm.core.slots.SlotState] | record, tasks and service, as read from one view |
/// | [swarm.core.planner.SlotPlan] | the part of that state which the planner changes |
///
/// When a slot is checked is left to `orchestrator`, and the choice of a node to `scheduler`.
///
/// Start with [swarm.core.slots.SlotState].
/// Next: `core.volumes`.
package swarm.core.slots;
