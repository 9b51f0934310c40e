/// Puts the leader's committed changes into lines for the daemon's log, so that no control loop
/// logs. `test/golden/log/night.txt` records such a log.
///
/// Start with [swarm.core.decisions.Decisions].
/// Next: `core.replies`.
package swarm.core.decisions;
