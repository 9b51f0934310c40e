/// The messages between nodes, on the links of `wire`. There are agents' messages (`ManagerLink`,
/// `AgentLinks`), raft's (`RaftLinks`), snapshots, requests to the leader (`RpcRequest`,
/// `LeaderRpc`), and streams (`StreamBroker`). Each sender has a thread and a
/// bounded queue, so a slow or silent node delays no other.
///
/// This package only carries messages. What they cause is decided by the machines, and `node`
/// connects the two. The policies of `core.links` decide whom to dial, and when.
///
/// Start with [swarm.core.protocol.RpcRequest] and [swarm.io.transport.ManagerLink].
/// Next: `io.wire`.
package swarm.io.transport;
