package swarm.net.kernel;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import swarm.core.model.IpAddress;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.Peer;
import swarm.core.model.PortAddresses;
import swarm.core.model.PortConfig;
import swarm.core.routes.RouteTables;
import swarm.core.routes.Translation;

/// The iptables rules that a node has once: those of its published ports, and those that close its
/// tunnel to strangers. [PortTunnel] follows a packet through them.
///
/// The node that a client has reached changes only the destination: to the address by which it
/// calls the task's node, and the task's port there. The task's node reads the caller from that
/// address and marks the connection, so that replies go back through the tunnel. Without the tunnel
/// the destination is the node's own address, and the source is changed too.
///
/// Each chain is made by one method. The methods are in the order in which a packet meets them:
/// PREROUTING (raw, mangle, nat), then INPUT or FORWARD, then POSTROUTING. Only of two chains that
/// one built-in chain enters, the later one is in front.
///
/// Nothing is accepted into a bridge from outside; the engine's own rule for the port does that. So
/// an outdated rule here does not publish the next container with that address.
final class PortRules {
    static final String OWNER = "SWARM-NODE";

    private static final String INSIDE = "0x" + Integer.toHexString(Translation.INSIDE);
    private static final String IS_INSIDE = "-m connmark --mark " + INSIDE;
    private static final String DIRECT = "0x" + Integer.toHexString(Translation.DIRECT);
    private static final String IS_DIRECT = "-m connmark --mark " + DIRECT;
    private static final String LOCAL = "0x" + Integer.toHexString(Translation.LOCAL);
    private static final String HAS_CALLER = "-m connmark --mark " + PortTunnel.MARKS;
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
    /// @param wildcardUdp gives the UDP ports that docker-proxy may have bound at all addresses
    record Host(List<String> addresses, List<String> inside, List<String> outside,
            Predicate<PortAddresses> proxied, Supplier<Set<Long>> wildcardUdp) { }

    /// The published ports of one protocol among the 64 numbers from `first` on.
    private record Block(String protocol, long first, List<RouteTables.Port> ports) {
        static List<Block> of(List<RouteTables.Port> ports, Set<String> bound) {
            TreeMap<String, TreeMap<Long, Block>> blocks = new TreeMap<>();
            for (RouteTables.Port port : ports) {
                if (bound.contains(port.name())) {
                    blocks.computeIfAbsent(port.protocol(), _ -> new TreeMap<>())
                            .computeIfAbsent(port.number() - port.number() % BLOCK_PORTS,
                                    first -> new Block(port.protocol(), first, new ArrayList<>()))
                            .ports().add(port);
                }
            }
            return blocks.values().stream().flatMap(its -> its.values().stream()).toList();
        }

        boolean isUdp() {
            return protocol.equals("udp");
        }

        String name() {
            return OWNER + "-PORTS-" + protocol + first;
        }

        String jump() {
            return "-p " + protocol + " --dport " + first + ":" + (first + BLOCK_PORTS - 1) + " -j "
                    + name();
        }
    }

    private PortRules(RouteTables tables, Host host) {
        this.tables = tables;
        this.host = host;
        this.members = members(tables).filter(IpAddress::isV4).toList();
    }

    private static Stream<String> members(RouteTables tables) {
        return Stream.concat(
                tables.peers().values().stream().flatMap(peer -> peer.sources().stream()),
                tables.networks().stream().flatMap(table -> table.places().samples().stream())
                        .map(NetworkEndpoint::host))
                .distinct().sorted();
    }

    /// Returns the rules, with those of the published ports that are `bound`: a rule would take a
    /// port from any program that listens there. `before` is what the kernel has.
    static Ruleset of(RouteTables tables, Host host, Set<String> bound, Ruleset before) {
        PortRules node = new PortRules(tables, host);
        if (tables.forwarding().isPresent() || !tables.networks().isEmpty()) {
            node.guardRelay();
            admitMembers(node.rules, node.members, tables.port());
            dropForged(node.rules, node.members, tables.port());
            node.dropRouted();
        }
        tables.forwarding().ifPresent(forwarding -> node.forward(forwarding,
                Block.of(forwarding.ports(), bound), before));
        return node.rules;
    }

    /// Returns the rules for ip6tables, which only close the tunnel.
    static Ruleset forIpv6(RouteTables tables) {
        List<String> members =
                members(tables).filter(IpAddress::isV6).map(Tunnel::canonical).toList();
        Ruleset rules = new Ruleset();
        admitMembers(rules, members, tables.port());
        dropForged(rules, members, tables.port());
        return rules;
    }

    private void forward(RouteTables.Forwarding forwarding, List<Block> blocks, Ruleset before) {
        guardLoopback();
        findZone(blocks);
        markPackets();
        sortNew(forwarding.closed());
        markCaller();
        findBlock(blocks, forwarding.hostUdp());
        blocks.forEach(block -> addBlock(block, before));
        markInside();
        findTask(forwarding.tasks());
        guardHost(forwarding.probes(), before);
        admitInside();
        admitForwarded();
        markOwnReplies();
        enterTunnel();
        dropOutsideTunnel();
        masqueradeInTunnel();
        masqueradeDirect();
    }

    // The chains of a node with any tunnel.

    /// Only this host's tunnels send into the relay.
    private void guardRelay() {
        if (tables.needsRelay()) {
            rules.enter("raw", "PREROUTING", "-d " + Peer.RELAY, OWNER + "-RELAY").add("-j DROP");
        }
    }

    private static void admitMembers(Ruleset rules, List<String> members, long port) {
        List<String> chain = rules.enter("filter", "INPUT", toTunnel(port), OWNER + "-HOSTS");
        chain.add("-i lo -j ACCEPT");
        members.forEach(member -> chain.add("-s " + member + " -j ACCEPT"));
        chain.add("-j DROP");
    }

    /// A container's packet to another node's tunnel would get this node's address on its way.
    private static void dropForged(Ruleset rules, List<String> members, long port) {
        List<String> chain = rules.enter("mangle", "FORWARD", toTunnel(port), OWNER + "-FORGED");
        members.forEach(member -> chain.add("-s " + member + " -j RETURN"));
        members.forEach(member -> chain.add("-d " + member + " -j DROP"));
    }

    private static String toTunnel(long port) {
        return "-p udp -m udp --dport " + port;
    }

    /// Drops the connections that other hosts route to a task's own address. The engine leaves
    /// these to the policy of FORWARD, and accepts those to a published port.
    private void dropRouted() {
        String tasks = dropRoutedToTasks();
        List<String> chain = rules.enter("mangle", "FORWARD",
                "-m conntrack ! --ctstate RELATED,ESTABLISHED,DNAT", OWNER + "-ROUTED");
        chain.add("! -i br-vx+ -o br-vx+ -j DROP");
        host.outside().forEach(match -> chain.add(match + " -j " + tasks));
        host.inside().forEach(match -> chain.add(match + " -j RETURN"));
        chain.add("-j " + tasks);
    }

    /// Returns the chain for the engine's own bridges. They have other containers too, so there
    /// only the tasks with ports are closed.
    private String dropRoutedToTasks() {
        String name = OWNER + "-ROUTED-TASKS";
        List<String> chain = rules.chain("mangle", name);
        tables.forwarding().ifPresent(forwarding -> forwarding.tasks()
                .forEach(task -> chain.add("-d " + task.addresses().container() + " -j DROP")));
        return name;
    }

    // The chains of published ports: PREROUTING, and OUTPUT for this host's own clients.

    private void guardLoopback() {
        rules.enter("raw", "PREROUTING", "-d " + LOOPBACK + " -i " + TUNNEL, OWNER + "-IN")
                .add("-j DROP");
    }

    /// Sends UDP clients to the block that sets their zone, see [Balancer].
    private void findZone(List<Block> blocks) {
        List<String> jumps = blocks.stream().filter(Block::isUdp).map(Block::jump).toList();
        if (!jumps.isEmpty()) {
            rules.enter("raw", "OUTPUT", "-p udp " + TO_HOST, OWNER);
            rules.enter("raw", "PREROUTING", "! -i " + TUNNEL + " -p udp " + TO_HOST, OWNER)
                    .addAll(jumps);
        }
    }

    /// Gives packets the mark of their connection's caller, by which replies are routed.
    private void markPackets() {
        rules.enter("mangle", "PREROUTING", "", OWNER + "-MARK").addAll(List.of(
                NEW + " " + TO_HOST + " -j " + OWNER + "-NEW",
                HAS_CALLER + " -j CONNMARK --restore-mark"));
    }

    /// A new connection from the tunnel gets its mark. Of the others, only members reach the
    /// engine's ports that are `closed`.
    private void sortNew(List<PortConfig> closed) {
        List<String> chain = rules.chain("mangle", OWNER + "-NEW");
        chain.add("-i " + TUNNEL + " -g " + OWNER + "-FROM");
        chain.add("-i lo -j RETURN");
        if (!closed.isEmpty()) {
            String strangers = dropStrangers();
            closed.forEach(port -> chain.add(to(port) + " -j " + strangers));
        }
    }

    private String dropStrangers() {
        String name = OWNER + "-HOSTS";
        List<String> chain = rules.chain("mangle", name);
        members.forEach(member -> chain.add("-s " + member + " -j RETURN"));
        chain.add("-j DROP");
        return name;
    }

    private void markCaller() {
        List<String> chain = rules.chain("mangle", OWNER + "-FROM");
        tables.tunnelPeers().forEach(peer -> chain.add("-d " + self().calledBy(peer.number())
                + " -j CONNMARK --set-mark " + PortTunnel.mark(peer)));
    }

    private void findBlock(List<Block> blocks, List<Long> hostUdp) {
        rules.enter("nat", "OUTPUT", TO_HOST, OWNER);
        List<String> chain = rules.enter("nat", "PREROUTING", TO_HOST, OWNER);
        chain.add("-i " + TUNNEL + " -g " + OWNER + "-TASKS");
        // The proxy dials the entrance of a local task.
        String own = self().calledBy(0);
        chain.add("-s " + own + " -d " + own + " -j " + OWNER + "-TASKS");
        // The kernel refuses such a packet only after it has translated the address.
        chain.add("-d " + LOOPBACK + " -m addrtype ! --src-type LOCAL -j RETURN");
        blocks.forEach(block -> chain.add(block.jump()));
        if (!hostUdp.isEmpty()) {
            String redirect = redirectToGateway();
            hostUdp.stream().filter(host.wildcardUdp().get()::contains)
                    .forEach(port -> chain.add("-p udp --dport " + port + " -j " + redirect));
        }
    }

    /// Returns the chain for UDP ports of mode host. Containers reach them through docker-proxy,
    /// which replies from their gateway's address, whichever they have sent to. So they are
    /// redirected to that address, and the kernel gives the reply the one that they expect.
    private String redirectToGateway() {
        String name = OWNER + "-GATEWAY";
        List<String> chain = rules.chain("nat", name);
        chain.add("-m addrtype --src-type LOCAL -j RETURN");
        gateways().forEach(gateway -> chain.add("-d " + gateway + " -j RETURN"));
        chain.add("-j " + OWNER + "-INSIDE");
        chain.add(IS_INSIDE + " -j REDIRECT");
        return name;
    }

    /// Adds a block, which finds the chain of a port, and in `raw` its zone.
    private void addBlock(Block block, Ruleset before) {
        List<String> gateways = block.first() > DNS_PORT ? List.of() : gateways();
        rules.block(block.name(), List.of(block, tables.peers(), gateways), before, last -> {
            Ruleset chains = new Ruleset();
            Balancer balancer = new Balancer(last, block.name(), chains);
            for (RouteTables.Port port : block.ports()) {
                String match = "-p " + port.protocol() + " --dport " + port.number();
                String chain = OWNER + "-" + port.protocol() + port.number();
                chains.chain("nat", block.name()).add(port.subnet().map(its -> "-d " + its + " ")
                        .orElse("") + match + " -j " + chain);
                chains.chain("nat", chain).addAll(chooseTask(port));
                if (block.isUdp()) {
                    chains.chain("raw", block.name())
                            .add(match + " -j " + balancer.zone("" + port.number(), chain));
                }
            }
            return chains;
        });
    }

    /// Returns the chain of a port. The tasks that are reached without the tunnel come last, behind
    /// a mark. A packet from loopback cannot leave that way, so the proxy gets those clients.
    private List<String> chooseTask(RouteTables.Port port) {
        List<String> turns = Balancer.turns("-p " + port.protocol() + " ", port.destinations()
                .stream().sorted(Comparator.comparing(to -> to.direct().isEmpty()))
                .map(to -> target(port.protocol(), to)).toList());
        int usual = (int) port.destinations().stream().filter(to -> to.direct().isEmpty()).count();
        List<String> direct = turns.subList(usual, turns.size());
        List<String> chain = new ArrayList<>();
        if (!direct.isEmpty()) {
            chain.add("-s " + LOOPBACK + " -j RETURN");
        }
        if (port.number() == DNS_PORT) {
            gateways().forEach(gateway -> chain.add("-d " + gateway + " -j RETURN"));
        }
        chain.add("-j " + OWNER + "-INSIDE");
        chain.addAll(turns.subList(0, usual));
        if (!direct.isEmpty()) {
            chain.add("-j CONNMARK --set-mark " + DIRECT);
            chain.addAll(direct);
        }
        return chain;
    }

    private String target(String protocol, RouteTables.Destination to) {
        if (to.direct().isEmpty() && to.node().equals(tables.node())) {
            return taskChain(protocol, to.port());
        }
        return "DNAT --to-destination " + to.direct().orElseGet(
                () -> tables.peers().get(to.node()).calledBy(self().number())) + ":" + to.port();
    }

    private void markInside() {
        List<String> chain = rules.chain("nat", OWNER + "-INSIDE");
        host.outside().forEach(match -> chain.add(match + " -j RETURN"));
        chain.add("-m addrtype --src-type LOCAL -j CONNMARK --set-mark " + INSIDE);
        host.inside().forEach(match -> chain.add(match + " -j CONNMARK --set-mark " + INSIDE));
    }

    private void findTask(List<RouteTables.LocalTask> tasks) {
        List<String> chain = rules.chain("nat", OWNER + "-TASKS");
        tasks.forEach(task -> task.ports().forEach(
                port -> chain.add(to(port) + " -j " + reachTask(task.addresses(), port))));
    }

    /// Returns the chain that forwards an engine's port to its container. This host and its
    /// containers reach that as they reach any port of the engine, through docker-proxy. Without
    /// docker-proxy, clients on loopback are left to the daemon's proxy. A mark distinguishes the
    /// conntrack entries from those of the engine's rules.
    private String reachTask(PortAddresses task, PortConfig port) {
        String name = taskChain(port.protocolOrTcp(), port.publishedPort());
        String protocol = "-p " + port.protocolOrTcp() + " ";
        List<String> chain = rules.chain("nat", name);
        if (!host.proxied().test(task)) {
            chain.add("-s " + LOOPBACK + " -j ACCEPT");
        } else if (host.addresses().contains(task.host())) {
            chain.add(protocol + IS_INSIDE + " -j DNAT --to-destination " + task.host() + ":"
                    + port.publishedPort());
        } else {
            chain.add(protocol + IS_INSIDE + " -j REDIRECT --to-ports " + port.publishedPort());
        }
        chain.add("-m connmark --mark 0 -j CONNMARK --set-mark " + LOCAL);
        chain.add(protocol + "-j DNAT --to-destination " + task.container() + ":"
                + port.targetPort());
        return name;
    }

    // INPUT, FORWARD and OUTPUT.

    /// A connection from the tunnel that no task takes is reset, which is also the answer to a
    /// probe.
    private void guardHost(RouteTables.Probes probes, Ruleset before) {
        boolean answers = switch (probes) {
            case ANSWER -> true;
            case IGNORE -> false;
            case AS_BEFORE -> before.rules("filter", OWNER + "-IN").stream()
                    .anyMatch(rule -> rule.contains("REJECT") && !rule.contains("--dport"));
        };
        List<String> chain = rules.enter("filter", "INPUT", "-i " + TUNNEL, OWNER + "-IN");
        chain.add("-m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT");
        chain.add("-p tcp " + (answers ? "" : "! --dport " + Peer.PROBE_PORT + " ") + NEW
                + " -j REJECT --reject-with tcp-reset");
        chain.add("-j DROP");
    }

    private void admitInside() {
        rules.enter("filter", "INPUT", IS_INSIDE, OWNER + "-INSIDE").add("-j ACCEPT");
        // The replies to the proxy, for a host that drops reserved addresses.
        rules.enter("filter", "INPUT", "-m connmark --mark " + LOCAL, OWNER + "-PROXY")
                .add("-d " + self().calledBy(0) + " -j ACCEPT");
    }

    /// Lets the tunnel reach tasks, and nothing else.
    private void admitForwarded() {
        rules.enter("filter", "FORWARD", "", Ruleset.AFTER_USER).addAll(List.of(
                "-m conntrack --ctstate DNAT --ctreplsrc " + Peer.PAIRS + " -j ACCEPT",
                "-i " + TUNNEL + " -m conntrack ! --ctstate DNAT -j DROP",
                IS_INSIDE + " -j ACCEPT",
                IS_DIRECT + " -j ACCEPT"));
    }

    private void markOwnReplies() {
        rules.enter("mangle", "OUTPUT", HAS_CALLER, OWNER + "-REPLY")
                .add("-j CONNMARK --restore-mark");
    }

    // POSTROUTING.

    /// Clears the mark, which would route the tunnel's own packet too, and limits TCP's segments.
    private void enterTunnel() {
        long segment = tables.portsMtu() - Network.TUNNEL_BYTES - HEADER_BYTES;
        rules.enter("mangle", "POSTROUTING", "-o " + TUNNEL, OWNER + "-OUT").addAll(List.of(
                "-j MARK --set-mark 0",
                "-p tcp --tcp-flags SYN,RST SYN -j TCPMSS --set-mss " + segment));
    }

    /// While the tunnel is down or made anew, its packets would take the default route, and so
    /// bypass the VPN that the tunnel may use.
    private void dropOutsideTunnel() {
        String outside = "! -o " + TUNNEL;
        List<String> chain = rules.enter("mangle", "POSTROUTING",
                "-d " + Peer.PAIRS + " " + outside, OWNER + "-LOST");
        tables.tunnelPeers()
                .forEach(peer -> chain.add("-d " + peer.calledBy(self().number()) + " -j DROP"));
        rules.enter("mangle", "POSTROUTING", outside + " " + HAS_CALLER, OWNER + "-LOST-REPLY")
                .add("-m conntrack --ctdir REPLY -j DROP");
    }

    /// Replaces a client's address that means something else on the task's node.
    private void masqueradeInTunnel() {
        List<String> chain = rules.enter("nat", "POSTROUTING", "-o " + TUNNEL, OWNER + "-MASQ");
        chain.add(IS_INSIDE + " -j MASQUERADE");
        for (Peer peer : tables.tunnelPeers()) {
            peer.addresses().stream().filter(IpAddress::isV4).forEach(address -> chain.add(
                    "-s " + address + " -d " + peer.calledBy(self().number()) + " -j MASQUERADE"));
        }
    }

    private void masqueradeDirect() {
        rules.enter("nat", "POSTROUTING", IS_DIRECT, OWNER + "-DIRECT").add("-j MASQUERADE");
    }

    private Peer self() {
        return tables.self().orElseThrow();
    }

    /// Returns the addresses at which port 53 belongs to the swarm's name server.
    private List<String> gateways() {
        return tables.networks().stream().map(table -> table.network().gateway()).toList();
    }

    private static String to(PortConfig port) {
        return "-p " + port.protocolOrTcp() + " --dport " + port.publishedPort();
    }

    private static String taskChain(String protocol, long port) {
        return OWNER + "-TASK-" + protocol + port;
    }
}
