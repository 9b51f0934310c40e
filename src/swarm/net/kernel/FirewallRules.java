package swarm.net.kernel;

import java.util.List;
import java.util.function.Predicate;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.TaskNetwork;
import swarm.core.routes.NetworkTable;

/// The iptables rules of a network, in chains of its own.
///
/// | table | chain | entered by | purpose |
/// |---|---|---|---|
/// | nat | `SWARM-N` | packets from the bridge | finds the service of a virtual address |
/// | nat | `SWARM-N-ADDRESS` | new connections to a virtual address | chooses a task; the \
/// address is hexadecimal |
/// | nat | `SWARM-N-SELF` | packets to the bridge | lets a task reach itself by a virtual address |
/// | raw | `SWARM-N` | UDP packets from the bridge | sets their zone, see [Balancer] |
/// | mangle | `SWARM-N` | packets from the bridge of an internal network | drops those to the \
/// host, but for DNS queries |
/// | filter | `SWARM-N` | packets from the bridge | admits those to other containers, whatever \
/// else is refused |
/// | filter | `SWARM-N-HOSTS` | the tunnel's port, if it is `closed` to other hosts | drops \
/// their packets |
record FirewallRules(Network network, long port, boolean closed) {
    /// Returns the chain that packets from the bridge enter, and the beginning of the others'
    /// names. `device` is the network's tunnel.
    static String chain(String device) {
        return device.replace("vx", "SWARM-");
    }

    /// Returns the rules for a table. `local` recognises the tasks on this host, and `before` is
    /// what the kernel has.
    Ruleset of(NetworkTable table, Predicate<NetworkEndpoint> local, Ruleset before) {
        String chain = chain(Tunnel.device(network));
        String from = "-i " + network.bridge();
        Ruleset rules = new Ruleset();
        rules.enter("filter", "INPUT", from, chain);
        rules.enter("filter", "FORWARD", from, chain).add("-o " + network.bridge() + " -j ACCEPT");
        List<String> nat = rules.enter("nat", "PREROUTING", from, chain);
        List<String> raw = rules.enter("raw", "PREROUTING", from + " -p udp", chain);
        NameRules.add(rules, chain, table);
        Balancer balancer = new Balancer(before, chain, rules);
        table.byVirtualIp().forEach((address, tasks) -> {
            String service = chain + "-" + TaskNetwork.macAddress(address)
                    .substring("02:42:".length()).replace(":", "");
            nat.add("-d " + address + " -j " + service);
            balancer.choose(service, "",
                    tasks.stream().map(task -> "DNAT --to-destination " + task).toList());
            raw.add("-d " + address + " -j " + balancer.zone(address, service));
        });
        rules.enter("nat", "POSTROUTING", "-o " + network.bridge(), chain + "-SELF").addAll(
                table.byAddress().values().stream().filter(local).map(NetworkEndpoint::address)
                .map(address -> "-s " + address + " -d " + address + " -j SNAT --to-source "
                        + network.gateway()).toList());
        if (network.spec().internal()) {
            rules.enter("mangle", "PREROUTING", from, chain).addAll(List.of(
                    "-d " + network.gateway() + " -p udp --dport 53 -j RETURN",
                    "-d " + network.gateway() + " -p tcp --dport 53 -j RETURN",
                    "-m conntrack --ctstate NEW -m addrtype --dst-type LOCAL -j DROP"));
        }
        if (closed) {
            rules.enter("filter", "INPUT", "! -i lo -p udp -m udp --dport " + port,
                    chain + "-HOSTS").add("-j DROP");
        }
        return rules;
    }
}
