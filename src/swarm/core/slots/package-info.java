/// Connects the planner with the store, and owns the rules for a slot's data. It reads a slot's
/// roles and facts from a view, and turns the planner's steps into changes of tasks and records.
///
/// A `model.Slot` is an identity. Its `SlotRecord` is stored, and has the home, which outlives the
/// service; the record's `SlotRoles` end with the service. A [SlotState] is record, tasks and
/// service in one view, and a `planner.SlotPlan` is the part of it that the planner changes.
///
/// | rule on data | class |
/// |---|---|
/// | what is data, and whether it is on a share | [SlotStorage], [SlotVolumes], [Shares] |
/// | where a slot's home is, and which copies are old | [SlotHome], [DataHomes], [NewHome] |
/// | which slots move together, and how far a move is | [MoveGroup], [SlotRelocation] |
/// | when a writer must end before the next starts | [SoleWriter], [LostWriters], [Fences] |
///
/// When a slot is checked is left to `orchestrator`, the choice of a node to `scheduler`, and the
/// sharing of a volume between services to `volumes`.
///
/// Start with [swarm.core.slots.SlotState].
/// Next: `core.volumes`.
package swarm.core.slots;
