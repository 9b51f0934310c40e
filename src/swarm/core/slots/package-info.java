/// The facts about a slot: its home, its holder, its attempts, and whether it has finished. They
/// are in one stored record, and one function derives the next record from the last.
///
/// Tasks are created and stopped by `orchestrator`, and placed by `scheduler`. Both read the facts.
///
/// Start with [swarm.core.slots.SlotState].
/// Next: `core.volumes`.
package swarm.core.slots;
