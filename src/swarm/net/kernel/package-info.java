/// The data path in a node's kernel. The engine has a bridge for each network, and
/// [swarm.net.kernel.Overlay] adds what makes it one network on all nodes: a tunnel to the other
/// hosts, virtual addresses of services, and a DNS server. Another tunnel carries published ports.
/// Nothing is flooded or learnt: the managers send the address and the host of each task
/// (`dispatcher`), and the kernel gets them as static entries. swarm-net(7) describes the result.
///
/// This package must not choose addresses or call the container engine.
///
/// Start with [swarm.net.kernel.Overlay].
/// Next: `net.dns`.
package swarm.net.kernel;
