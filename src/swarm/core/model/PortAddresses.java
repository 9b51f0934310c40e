package swarm.core.model;

/// The two ends of a container's ports for other nodes: the engine has bound them at the address
/// `host`, and forwards them to the address `container`.
public record PortAddresses(String host, String container) { }
