/// The state machine that keeps a node in its role, as a manager or a worker of the epoch that goes
/// on.
///
/// It only decides. [swarm.node.RoleLoop] performs its outputs.
///
/// Start with [swarm.core.roles.RoleMachine].
/// Next: `node`.
package swarm.core.roles;
