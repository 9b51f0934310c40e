package swarm.net.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.TaskNetwork;
import swarm.core.routes.NetworkTable;
import swarm.net.dns.DnsServer;

/// The iptables rules of a network, in chains of its own.
///
/// | table | chain | entered by | purpose |
/// |---|---|---|---|
/// | nat | `SWARM-N` | packets from the bridge | finds the block of a virtual address |
/// | nat | `SWARM-N-BLOCK` | new connections to a /24 | finds the service |
/// | nat | `SWARM-N-ADDRESS` | new connections to a virtual address | chooses a task; the \
/// address is hexadecimal |
/// | nat | `SWARM-N-SELF` | packets to the bridge | lets a task reach itself by a virtual \
/// address, and keeps the host's MASQUERADE rules off the network |
/// | raw | `SWARM-N`, `SWARM-N-BLOCK` | UDP packets from the bridge | sets their zone, see \
/// [Balancer] |
/// | mangle | `SWARM-N` | packets from the bridge of an internal network | drops those to the \
/// host, but for DNS queries |
/// | filter | `SWARM-N` | packets from the bridge | admits those to other containers, whatever \
/// else is refused |
/// | filter | `SWARM-N-VIPS`, `SWARM-N-BLOCK` | new connections | finds those to \
/// a virtual address |
/// | filter | `SWARM-N-REFUSE` | these | rejects them |
/// | filter | `SWARM-N-HOSTS` | the tunnel's port, if it is `closed` to other hosts | drops \
/// their packets |
///
/// @param lost the nodes that virtual addresses avoid
record FirewallRules(Network network, long port, boolean closed, List<NodeId> lost) {
    /// The hexadecimal digits that the addresses of a /24 share.
    private static final int BLOCK_DIGITS = 6;

    /// Returns the chain that packets from the bridge enter, and the beginning of the others'
    /// names. `device` is the network's tunnel.
    static String chain(String device) {
        return device.replace("vx", "SWARM-");
    }

    /// Returns the rules for a table. `local` recognises the tasks on this host, and `before` is
    /// what the kernel has.
    Ruleset of(NetworkTable table, Predicate<NetworkEndpoint> local, Ruleset before) {
        String chain = chain(Tunnel.device(network));
        Ruleset rules = new Ruleset();
        List<String> blocks = new ArrayList<>();
        table.blocks().groups().forEach((first, tasks) -> {
            String block = block(chain, first);
            blocks.add("-d " + first + "/24 -j " + block);
            rules.block(block, List.of(tasks, lost), before,
                    last -> services(chain, block, tasks.values(), last));
        });
        String from = "-i " + network.bridge();
        rules.enter("raw", "PREROUTING", from + " -p udp", chain).addAll(blocks);
        if (network.spec().internal()) {
            rules.enter("mangle", "PREROUTING", from, chain).addAll(guardHost());
        }
        rules.enter("nat", "PREROUTING", from, chain).addAll(destinations(blocks));
        rules.enter("filter", "INPUT", from, chain);
        rules.enter("filter", "FORWARD", from, chain).addAll(admitted(chain));
        rules.block(chain + "-VIPS", table.allocated(), before,
                _ -> refusals(chain, table.allocated().values()));
        if (closed) {
            rules.enter("filter", "INPUT", "! -i lo -p udp -m udp --dport " + port,
                    chain + "-HOSTS").add("-j DROP");
        }
        rules.enter("nat", "POSTROUTING", "-o " + network.bridge(), chain + "-SELF")
                .addAll(sources(table, local));
        return rules;
    }

    private List<String> guardHost() {
        return List.of(toGateway("udp", 53) + " -j RETURN", toGateway("tcp", 53) + " -j RETURN",
                "-m conntrack --ctstate NEW -m addrtype --dst-type LOCAL -j DROP");
    }

    private List<String> destinations(List<String> blocks) {
        String toDaemon = " -m mark ! --mark " + NameRules.DIVERTED + " -j DNAT --to-destination "
                + network.gateway() + ":" + DnsServer.PORT;
        List<String> chain = new ArrayList<>();
        chain.add(toGateway("udp", 53) + toDaemon);
        chain.add(toGateway("tcp", 53) + toDaemon);
        chain.addAll(blocks);
        return chain;
    }

    private List<String> admitted(String chain) {
        return List.of("-m conntrack --ctstate NEW -j " + chain + "-VIPS",
                "-o " + network.bridge() + " -j ACCEPT",
                toGateway("udp", DnsServer.PORT) + " -j ACCEPT",
                toGateway("tcp", DnsServer.PORT) + " -j ACCEPT");
    }

    /// Returns the chains that reject a packet which still has a virtual address, because `nat` had
    /// no task for it. Otherwise it would get a conntrack entry without a task, and so would all
    /// its retransmissions. The chains do not change with the tasks.
    private static Ruleset refusals(String chain, List<String> addresses) {
        Ruleset rules = new Ruleset();
        List<String> blocks = rules.chain("filter", chain + "-VIPS");
        for (String address : addresses) {
            String first = NetworkTable.block(address);
            List<String> block = rules.chain("filter", block(chain, first));
            if (block.isEmpty()) {
                blocks.add("-d " + first + "/24 -j " + block(chain, first));
            }
            block.add("-d " + address + " -j " + chain + "-REFUSE");
        }
        if (!addresses.isEmpty()) {
            rules.chain("filter", chain + "-REFUSE")
                    .addAll(List.of("-p tcp -j REJECT --reject-with tcp-reset", "-j REJECT"));
        }
        return rules;
    }

    private static String block(String chain, String first) {
        return chain + "-" + hexadecimal(first).substring(0, BLOCK_DIGITS);
    }

    private String toGateway(String protocol, int number) {
        return "-d " + network.gateway() + " -p " + protocol + " --dport " + number;
    }

    private List<String> sources(NetworkTable table, Predicate<NetworkEndpoint> local) {
        List<String> sources = new ArrayList<>();
        sources.addAll(table.places().select(local).stream().filter(table::holdsAddress)
                .map(NetworkEndpoint::address).sorted()
                .map(address -> "-s " + address + " -d " + address + " -j SNAT --to-source "
                        + network.gateway()).toList());
        // Every node has the gateway's address, so a reply to that would not come back.
        sources.add("-s " + network.subnet() + " " + SharedSubnets.IS_UNMARKED + " -j ACCEPT");
        // An engine without docker-proxy would give the proxy's clients the gateway's address.
        sources.add("-s " + Peer.PAIRS + " -j ACCEPT");
        return sources;
    }

    /// Returns the chains of a block of virtual addresses, behind which these tasks are.
    private Ruleset services(String chain, String block, List<NetworkEndpoint> tasks,
            Ruleset before) {
        TreeMap<String, List<NetworkEndpoint>> behind = new TreeMap<>();
        tasks.forEach(task -> behind.computeIfAbsent(task.virtualIp(), _ -> new ArrayList<>())
                .add(task));
        Ruleset rules = new Ruleset();
        Balancer balancer = new Balancer(before, block, rules);
        behind.forEach((address, its) -> {
            List<String> targets = NetworkTable.reachable(its, lost).stream()
                    .map(task -> "DNAT --to-destination " + task.address()).toList();
            String service = chain + "-" + hexadecimal(address);
            rules.chain("nat", block).add("-d " + address + " -j " + service);
            rules.chain("nat", service).addAll(Balancer.turns("", targets));
            rules.chain("raw", block).add(
                    "-d " + address + " -j " + balancer.zone(address, service));
        });
        return rules;
    }

    private static String hexadecimal(String address) {
        return TaskNetwork.macAddress(address).substring("02:42:".length()).replace(":", "");
    }
}
