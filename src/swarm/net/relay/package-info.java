/// The relay, which carries the packets of tunnels over TLS: for workers behind a NAT, which no
/// other node can reach, and for encrypted networks. Nodes connect to the managers, and a manager
/// passes on what is not for itself.
///
/// This package must not decide which packets take the relay; the kernel's tables do (`overlay`).
///
/// Start with [swarm.net.relay.Relay].
/// Next: `cli`.
package swarm.net.relay;
