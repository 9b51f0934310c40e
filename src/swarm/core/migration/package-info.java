/// Converts what releases before 0.7.0 have stored to the present form, so that no other rule needs
/// to know of it. A new leader does that through the log, before it decides anything else. The
/// records in `core.model` keep the old fields, which old logs and snapshots need to be decoded.
///
/// Start with [swarm.core.migration.Migration].
/// Next: `core.orchestrator`.
package swarm.core.migration;
