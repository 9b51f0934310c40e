/// The DNS server of a network. It answers the names of services, tasks and containers, and asks
/// the host's servers for all others. `net.kernel` starts it and redirects the queries to it.
///
/// Start with [swarm.net.dns.DnsServer].
/// Next: `net.relay`.
package swarm.net.dns;
