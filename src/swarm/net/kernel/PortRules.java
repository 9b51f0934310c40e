package swarm.net.kernel;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import swarm.core.model.IpAddress;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.Peer;
import swarm.core.model.PortAddresses;
import swarm.core.model.PortConfig;
import swarm.core.routes.RouteTables;

/// The iptables rules that a node has once: those of its published ports, and those that close its
/// tunnel to strangers. swarm-net(7) follows a packet through them.
///
/// The node that a client has reached changes only the destination: to the address by which it
/// calls the task's node, and the task's port there. The task's node reads the caller from that
/// address and marks the connection, so that replies go back through the tunnel. Without the tunnel
/// the destination is the node's own address, and the source is changed too.
///
/// | table | `SWARM-NODE…` | purpose |
/// |---|---|---|
/// | nat | | finds the block of a published port |
/// | nat | `-PORTS-tcp8064` | finds the chain of a port among 64 |
/// | nat | `-tcp8080` | chooses a task |
/// | nat | `-INSIDE` | marks connections of this host and its containers |
/// | nat | `-TASKS`, `-TASK-tcp40001` | forwards an engine's port to its container |
/// | nat | `-MASQ` | replaces a client's address that means something else on the task's node |
/// | nat | `-DIRECT` | replaces a client's address on the way without the tunnel |
/// | mangle | `-ROUTED` | drops the connections that other hosts route to a task's own address |
/// | mangle | `-NEW`, `-FROM` | marks the caller; closes the engine's ports |
/// | mangle | `-MARK`, `-OUT` | routes replies by the mark; limits TCP's segments |
/// | raw | and `-PORTS-udp8064` | sets the zone of UDP clients, see [Balancer] |
/// | mangle | `-FORGED` | keeps containers from the tunnel's port of other nodes |
/// | filter | `-HOSTS` | admits only members to the tunnel's port |
/// | filter | `-IN`, `-FORWARD` | lets the tunnel reach tasks, and nothing else |
///
/// Nothing is accepted into a bridge from outside; the engine's own rule for the port does that. So
/// an outdated rule here does not publish the next container with that address.
final class PortRules {
    static final String OWNER = "SWARM-NODE";

    /// The mark of a connection that this host or one of its containers has opened.
    private static final String INSIDE = "0x53000001";
    private static final String IS_INSIDE = "-m connmark --mark " + INSIDE;
    /// The mark of a connection that goes to another node without the tunnel.
    private static final String DIRECT = "0x53000002";
    private static final String IS_DIRECT = "-m connmark --mark " + DIRECT;
    private static final String TUNNEL = PortTunnel.DEVICE;
    private static final String LOOPBACK = "127.0.0.0/8";
    private static final String NEW = "-m conntrack --ctstate NEW";
    private static final String TO_HOST = "-m addrtype --dst-type LOCAL";
    /// The headers of IPv4 and TCP.
    private static final int HEADER_BYTES = 40;
    private static final long DNS_PORT = 53;
    private static final int BLOCK_PORTS = 64;

    private final RouteTables tables;
    private final Host host;
    private final Ruleset rules = new Ruleset();
    /// The IPv4 addresses of the swarm's nodes.
    private final List<String> members;

    /// What the rules need to know of this machine.
    ///
    /// @param addresses its own
    /// @param inside    the beginnings of rules that match packets from containers
    /// @param outside   those that `inside` matches wrongly
    /// @param proxied   the bound addresses at which the engine serves this host and its containers
    record Host(List<String> addresses, List<String> inside, List<String> outside,
            Predicate<PortAddresses> proxied) { }

    private PortRules(RouteTables tables, Host host) {
        this.tables = tables;
        this.host = host;
        this.members = Stream.concat(
                tables.peers().values().stream().flatMap(peer -> peer.sources().stream()),
                tables.networks().stream().flatMap(table -> table.places().samples().stream())
                        .map(NetworkEndpoint::host))
                .distinct().filter(IpAddress::isV4).sorted().toList();
    }

    /// Returns the rules, with those of the published ports that are `bound`: a rule would take a
    /// port from any program that listens there. `before` is what the kernel has.
    static Ruleset of(RouteTables tables, Host host, Set<String> bound, Ruleset before) {
        PortRules node = new PortRules(tables, host);
        if (tables.forwarding().isPresent() || !tables.networks().isEmpty()) {
            node.admitMembers();
            node.refuseRouted();
        }
        tables.forwarding().ifPresent(forwarding -> {
            Peer self = tables.self().orElseThrow();
            node.guardTunnel();
            node.routeReplies(self);
            forwarding.tasks().forEach(node::addTask);
            forwarding.closed().forEach(node::close);
            node.addPorts(self, forwarding.ports().stream()
                    .filter(port -> bound.contains(port.name())).toList(), before);
        });
        return node.rules;
    }

    /// A container's packet to another node's tunnel would get this node's address on its way, so
    /// it is dropped here.
    private void admitMembers() {
        String port = "-p udp -m udp --dport " + tables.port();
        List<String> input = rules.enter("filter", "INPUT", port, OWNER + "-HOSTS");
        List<String> forged = rules.enter("mangle", "FORWARD", port, OWNER + "-FORGED");
        input.add("-i lo -j ACCEPT");
        for (String member : members) {
            input.add("-s " + member + " -j ACCEPT");
            forged.add("-s " + member + " -j RETURN");
        }
        input.add("-j DROP");
        members.forEach(member -> forged.add("-d " + member + " -j DROP"));
        if (tables.needsRelay()) {
            rules.enter("raw", "PREROUTING", "-d " + Peer.RELAY, OWNER + "-RELAY").add("-j DROP");
        }
    }

    /// The engine leaves these to the policy of FORWARD, and accepts those to a published port. Its
    /// own bridges have other containers too, so there only the tasks with ports are closed.
    private void refuseRouted() {
        String tasks = OWNER + "-ROUTED-TASKS";
        List<String> chain = rules.enter("mangle", "FORWARD",
                "-m conntrack ! --ctstate RELATED,ESTABLISHED,DNAT", OWNER + "-ROUTED");
        chain.add("! -i br-vx+ -o br-vx+ -j DROP");
        host.outside().forEach(match -> chain.add(match + " -j " + tasks));
        host.inside().forEach(match -> chain.add(match + " -j RETURN"));
        chain.add("-j " + tasks);
        rules.chain("mangle", tasks);
    }

    /// A connection from the tunnel that no task takes is reset, which is also the answer to a
    /// probe.
    private void guardTunnel() {
        rules.enter("filter", "INPUT", "-i " + TUNNEL, OWNER + "-IN").addAll(List.of(
                "-m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT",
                "-p tcp " + NEW + " -j REJECT --reject-with tcp-reset", "-j DROP"));
        rules.enter("filter", "INPUT", IS_INSIDE, OWNER + "-INSIDE").add("-j ACCEPT");
        rules.enter("filter", "FORWARD", "", OWNER + "-FORWARD").addAll(List.of(
                "-m conntrack --ctstate DNAT --ctreplsrc " + Peer.PAIRS + " -j ACCEPT",
                "-i " + TUNNEL + " -m conntrack ! --ctstate DNAT -j DROP",
                IS_INSIDE + " -j ACCEPT", IS_DIRECT + " -j ACCEPT"));
        rules.enter("raw", "PREROUTING", "-d " + LOOPBACK + " -i " + TUNNEL, OWNER + "-IN")
                .add("-j DROP");
    }

    private void routeReplies(Peer self) {
        List<String> from = rules.chain("mangle", OWNER + "-FROM");
        List<String> masquerade = rules.enter("nat", "POSTROUTING", "-o " + TUNNEL,
                OWNER + "-MASQ");
        masquerade.add(IS_INSIDE + " -j MASQUERADE");
        rules.enter("nat", "POSTROUTING", IS_DIRECT, OWNER + "-DIRECT").add("-j MASQUERADE");
        for (Peer peer : tables.tunnelPeers()) {
            from.add("-d " + self.calledBy(peer.number()) + " -j CONNMARK --set-mark "
                    + PortTunnel.mark(peer));
            peer.addresses().stream().filter(IpAddress::isV4).forEach(address -> masquerade.add(
                    "-s " + address + " -d " + peer.calledBy(self.number()) + " -j MASQUERADE"));
        }
        rules.chain("mangle", OWNER + "-NEW").addAll(
                List.of("-i " + TUNNEL + " -g " + OWNER + "-FROM", "-i lo -j RETURN"));
        rules.enter("mangle", "PREROUTING", "", OWNER + "-MARK").addAll(List.of(
                NEW + " " + TO_HOST + " -j " + OWNER + "-NEW",
                "-m connmark --mark " + PortTunnel.MARKS + " -j CONNMARK --restore-mark"));
        rules.enter("mangle", "OUTPUT", "-m connmark --mark " + PortTunnel.MARKS, OWNER + "-REPLY")
                .add("-j CONNMARK --restore-mark");
        // Without the first rule the tunnel's own packet would be routed by the mark too.
        long segment = Math.min(Network.ETHERNET_MTU, tables.mtu().orElse(Integer.MAX_VALUE))
                - Network.TUNNEL_BYTES - HEADER_BYTES;
        rules.enter("mangle", "POSTROUTING", "-o " + TUNNEL, OWNER + "-OUT").addAll(List.of(
                "-j MARK --set-mark 0",
                "-p tcp --tcp-flags SYN,RST SYN -j TCPMSS --set-mss " + segment));
    }

    /// This host and its containers reach a local task as they reach any port of the engine,
    /// through docker-proxy. Without that, clients on loopback are left to the daemon's proxy.
    private void addTask(RouteTables.LocalTask task) {
        String bound = task.addresses().host();
        rules.chain("mangle", OWNER + "-ROUTED-TASKS")
                .add("-d " + task.addresses().container() + " -j DROP");
        for (PortConfig port : task.ports()) {
            String protocol = "-p " + port.protocolOrTcp() + " ";
            String chain = taskChain(port.protocolOrTcp(), port.publishedPort());
            String match = protocol + "--dport " + port.publishedPort();
            rules.chain("nat", OWNER + "-TASKS").add(match + " -j " + chain);
            rules.chain("nat", chain).addAll(List.of(
                    !host.proxied().test(task.addresses()) ? "-s " + LOOPBACK + " -j ACCEPT"
                            : protocol + IS_INSIDE + (host.addresses().contains(bound)
                                    ? " -j DNAT --to-destination " + bound + ":"
                                    : " -j REDIRECT --to-ports ") + port.publishedPort(),
                    protocol + "-j DNAT --to-destination " + task.addresses().container() + ":"
                            + port.targetPort()));
        }
    }

    private void close(PortConfig port) {
        rules.chain("mangle", OWNER + "-NEW").add("-p " + port.protocolOrTcp() + " --dport "
                + port.publishedPort() + " -j " + membersOnly());
    }

    private static String taskChain(String protocol, long port) {
        return OWNER + "-TASK-" + protocol + port;
    }

    /// Returns the chain that drops the packets of strangers.
    private String membersOnly() {
        List<String> chain = rules.chain("mangle", OWNER + "-HOSTS");
        if (chain.isEmpty()) {
            members.forEach(member -> chain.add("-s " + member + " -j RETURN"));
            chain.add("-j DROP");
        }
        return OWNER + "-HOSTS";
    }

    private void addPorts(Peer self, List<RouteTables.Port> ports, Ruleset before) {
        rules.chain("nat", OWNER + "-TASKS");
        rules.enter("nat", "OUTPUT", TO_HOST, OWNER);
        List<String> all = rules.enter("nat", "PREROUTING", TO_HOST, OWNER);
        all.add("-i " + TUNNEL + " -g " + OWNER + "-TASKS");
        // The kernel refuses such a packet only after it has translated the address.
        all.add("-d " + LOOPBACK + " -m addrtype ! --src-type LOCAL -j RETURN");
        markInside();
        TreeMap<String, TreeMap<Long, List<RouteTables.Port>>> blocks = new TreeMap<>();
        for (RouteTables.Port port : ports) {
            blocks.computeIfAbsent(port.protocol(), _ -> new TreeMap<>()).computeIfAbsent(
                    port.number() - port.number() % BLOCK_PORTS, _ -> new ArrayList<>()).add(port);
        }
        blocks.values().forEach(ofProtocol ->
                ofProtocol.forEach((first, its) -> addBlock(self, first, its, before)));
    }

    /// Adds ports of one protocol whose numbers are in the block that begins with `first`.
    private void addBlock(Peer self, long first, List<RouteTables.Port> ports, Ruleset before) {
        String protocol = ports.getFirst().protocol();
        String block = OWNER + "-PORTS-" + protocol + first;
        String jump = "-p " + protocol + " --dport " + first + ":" + (first + BLOCK_PORTS - 1)
                + " -j " + block;
        rules.chain("nat", OWNER).add(jump);
        if (protocol.equals("udp")) {
            zones().add(jump);
        }
        List<String> gateways = first > DNS_PORT ? List.of()
                : tables.networks().stream().map(table -> table.network().gateway()).toList();
        rules.block(block, List.of(ports, tables.peers(), gateways), before, last -> {
            Ruleset chains = new Ruleset();
            Balancer balancer = new Balancer(last, OWNER, block, chains);
            for (RouteTables.Port port : ports) {
                String match = "-p " + protocol + " --dport " + port.number();
                String chain = OWNER + "-" + protocol + port.number();
                chains.chain("nat", block).add(port.subnet().map(its -> "-d " + its + " ")
                        .orElse("") + match + " -j " + chain);
                if (port.number() == DNS_PORT) {
                    gateways.forEach(its -> chains.chain("nat", chain)
                            .add("-d " + its + " -j RETURN"));
                }
                chains.chain("nat", chain).add("-j " + OWNER + "-INSIDE");
                balancer.choose(chain, "-p " + protocol + " ", targets(self, port));
                markDirect(port, chains.chain("nat", chain));
                if (protocol.equals("udp")) {
                    chains.chain("raw", block)
                            .add(match + " -j " + balancer.zone("" + port.number(), chain));
                }
            }
            return chains;
        });
    }

    /// Returns the targets of a port. Those without the tunnel come first, so their rules are last.
    private List<String> targets(Peer self, RouteTables.Port port) {
        return port.destinations().stream()
                .sorted(Comparator.comparing(to -> to.direct().isEmpty()))
                .map(to -> target(self, port.protocol(), to)).toList();
    }

    private String target(Peer self, String protocol, RouteTables.Destination to) {
        if (to.direct().isEmpty() && to.node().equals(self.node())) {
            return taskChain(protocol, to.port());
        }
        return "DNAT --to-destination " + to.direct().orElseGet(
                () -> tables.peers().get(to.node()).calledBy(self.number())) + ":" + to.port();
    }

    /// Marks the connections that reach the rules for destinations without the tunnel. A packet
    /// from loopback cannot leave that way, so those clients are left to the proxy.
    private static void markDirect(RouteTables.Port port, List<String> chain) {
        int direct = port.destinations().stream().filter(to -> to.direct().isPresent()).toList()
                .size();
        if (direct > 0) {
            chain.add(chain.size() - direct, "-j CONNMARK --set-mark " + DIRECT);
            chain.addFirst("-s " + LOOPBACK + " -j RETURN");
        }
    }

    /// Returns the chain for UDP packets to this host.
    private List<String> zones() {
        if (rules.rules("raw", OWNER).isEmpty()) {
            rules.enter("raw", "OUTPUT", "-p udp " + TO_HOST, OWNER);
            rules.enter("raw", "PREROUTING", "! -i " + TUNNEL + " -p udp " + TO_HOST, OWNER);
        }
        return rules.chain("raw", OWNER);
    }

    private void markInside() {
        List<String> chain = rules.chain("nat", OWNER + "-INSIDE");
        host.outside().forEach(match -> chain.add(match + " -j RETURN"));
        Stream.concat(Stream.of("-m addrtype --src-type LOCAL"), host.inside().stream())
                .forEach(match -> chain.add(match + " -j CONNMARK --set-mark " + INSIDE));
    }
}
