/// The state machine that keeps a node in its role, as a manager or a worker of the epoch that goes
/// on. Beside it, [swarm.core.roles.StartPlan], [swarm.core.roles.JoinPlan] and
/// [swarm.core.roles.LeavePlan] decide what a node does with its key, its address, and a state
/// directory that may be a copy.
///
/// They only decide. [swarm.node.RoleLoop] performs the machine's outputs, and
/// [swarm.node.Lifecycle] the plans.
///
/// Start with [swarm.core.roles.RoleMachine].
/// Next: `node`.
package swarm.core.roles;
