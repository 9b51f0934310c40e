/// Decides whether the version that was last asked of a service runs, waits or has failed. It is
/// one function of the service, its tasks and the nodes. `service wait`, the progress of `create`
/// and `update`, and `status` show its result.
///
/// Start with [swarm.core.deployment.DeploymentCheck].
/// Next: `core.api`.
package swarm.core.deployment;
