/// How a host becomes a member of a swarm: `init`, `join`, the leader's answers to it, the identity
/// that it keeps.
///
/// This package starts no thread; `node` does that for a member.
///
/// Start with [swarm.node.membership.SwarmInit].
/// Next: `node.recovery`.
package swarm.node.membership;
