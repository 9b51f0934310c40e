/// Continues a swarm after its quorum is lost, from one manager's log or from a backup. Either way
/// begins a new epoch.
///
/// Which epoch goes on is decided in `roles`.
///
/// Start with [swarm.node.recovery.ForceNewCluster].
/// Next: `node.manager`.
package swarm.node.recovery;
