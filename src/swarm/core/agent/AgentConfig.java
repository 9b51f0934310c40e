package swarm.core.agent;

import swarm.core.engine.Container;
import swarm.core.model.DataPath;
import swarm.core.model.IpAddress;
import swarm.core.model.NodeId;
import swarm.core.model.TlsInfo;

/// The identity of an agent. Other nodes reach this node's tasks at `address`. The engine binds the
/// ports for that at `bindAddress`. With `dns`, the node answers names on the swarm's networks;
/// otherwise the engine knows only the containers of this node.
public record AgentConfig(NodeId node, String clusterId, Creator creator, String address,
        String bindAddress, boolean dns, TlsInfo tlsInfo) {
    String hostname() {
        return creator.hostname();
    }

    /// Returns whether a container has the owner label of this node.
    boolean owns(Container container) {
        return ContainerLabels.of(clusterId, node).equals(ContainerLabels.owner(container));
    }

    AgentConfig withDns() {
        return new AgentConfig(node, clusterId, creator, address, bindAddress, true, tlsInfo);
    }

    /// Returns the identity on a host with this data path. If no interface has its address, the
    /// engine binds ports on all of them.
    AgentConfig on(DataPath path) {
        String everywhere = IpAddress.isV4(path.address()) ? "0.0.0.0" : "::";
        return new AgentConfig(node, clusterId, creator, path.address(),
                path.addresses().contains(path.address()) ? path.address() : everywhere, dns,
                tlsInfo);
    }
}
