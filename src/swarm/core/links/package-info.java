/// The policies of the links between nodes: whom to dial or ask, when, and when to give up. The
/// threads of `io.transport` perform what these classes decide, and so does the simulator on its
/// own network.
///
/// It must not hold a link, nor read a message.
///
/// Start with [swarm.core.links.RaftLinkPolicy].
/// Next: `core.agent`.
package swarm.core.links;
