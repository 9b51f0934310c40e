package swarm.core.agent;

import swarm.core.model.DataPath;
import swarm.core.model.IpAddress;
import swarm.core.model.NodeId;
import swarm.core.model.TlsInfo;

/// The identity of an agent. Other nodes reach this node's tasks at `address`. The engine binds the
/// ports for that at `bindAddress`. With `dns`, the node answers names on the swarm's networks;
/// otherwise the engine knows only the containers of this node.
public record AgentConfig(NodeId node, String clusterId, String hostname, String address,
        String bindAddress, boolean dns, TlsInfo tlsInfo) {
    /// Returns the identity on a host with this data path. If no interface has its address, the
    /// engine binds ports on all of them.
    AgentConfig on(DataPath path) {
        String everywhere = IpAddress.isV4(path.address()) ? "0.0.0.0" : "::";
        return new AgentConfig(node, clusterId, hostname, path.address(),
                path.addresses().contains(path.address()) ? path.address() : everywhere, dns,
                tlsInfo);
    }
}
