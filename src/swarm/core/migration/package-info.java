/// Converts what earlier releases have stored to the present form, so that no other rule needs to
/// know of it. A new leader converts the swarm's state through the log, before it decides anything
/// else. The records in `core.model` keep the old fields, which old logs and snapshots need to be
/// decoded. [swarm.core.migration.OldFiles] converts a node's own files.
///
/// Start with [swarm.core.migration.Migration].
/// Next: `core.orchestrator`.
package swarm.core.migration;
