package swarm.core.model;

import swarm.json.JsonName;

/// The address of a whole service on one network, with the prefix length of the subnet. (Docker's
/// `EndpointVirtualIP`)
public record VirtualIp(@JsonName("NetworkID") String networkId, String addr) { }
