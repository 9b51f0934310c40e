package swarm.core.dispatcher;

import swarm.core.model.NodeId;
import swarm.json.JsonName;

/// One run of a node's agent. `incarnation` is random and chosen when the agent starts. It
/// distinguishes an agent that reconnects from a second machine with a copy of the node's state.
public record AgentId(NodeId node, @JsonName("Boot") String incarnation) { }
