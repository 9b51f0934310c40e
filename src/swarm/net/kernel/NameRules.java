package swarm.net.kernel;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.Subnet;
import swarm.net.dns.DnsMessage;
import swarm.net.dns.DnsServer;
import swarm.net.dns.Names;
import swarm.net.dns.Zone;

/// The iptables rules that stand in for the daemon's name server while it is away. A query that may
/// be about the swarm is then dropped, so that its client waits and repeats it. A query for an
/// outside name is diverted: the kernel forwards it to the upstream server.
///
/// A query must be diverted before [FirewallRules] translate it, but only a translated one shows
/// whether the daemon has its socket. So the kernel keeps two flags for the following queries:
///
/// | flag | set by | effect | ends |
/// |---|---|---|---|
/// | `AWAY` | a query that finds no socket | outside names are diverted | with the daemon's start |
/// | `DROPPED` | a dropped query | a container's own servers do not get it either | after 10 s |
///
/// Each chain is made by one method, in the order in which a query meets them.
///
/// The rules need the iptables modules `socket`, `recent`, `string` and `u32`. They work for about
/// 250 networks, and 500 names of the swarm that contain a dot. Otherwise all queries wait for the
/// daemon.
final class NameRules {
    /// The owner of the chains for all networks together; no network has the number 0.
    static final String CHAIN = "SWARM-0";
    /// The name of the flag's list in `/proc/net/xt_recent`.
    static final String FLAG = "swarm-away";
    /// The mark of a query that the kernel forwards upstream.
    static final String DIVERTED = "0x53000036";
    /// The mark of a query for an outside name.
    private static final String OUTSIDE = "0x53000035";

    private static final String FROM_BRIDGES = "-i br-vx+";
    private static final String QUERIES = FROM_BRIDGES + " -p udp -m udp --dport 53";
    /// It expires in case no daemon clears it.
    private static final Flag AWAY = new Flag(FLAG, 60);
    /// The engine asks a container's own servers 4 s and 8 s after a query without an answer.
    private static final Flag DROPPED = new Flag("swarm-dropped", 10);
    /// The headers of UDP and DNS, which the question follows.
    private static final int HEADER_BYTES = 20;
    private static final int TASK_ID_LENGTH = 25;
    /// The module `string` takes 128 bytes.
    private static final int PATTERN_BYTES_MAX = 100;
    /// Each query passes all patterns. With more of them, outside names wait too.
    private static final int PATTERNS_MAX = 500;

    /// A list of the module `recent`, in which all packets share one entry.
    private record Flag(String name, int seconds) {
        String set() {
            return "-m recent --mask 0.0.0.0 --name " + name + " --set";
        }

        String isSet() {
            return "-m recent --mask 0.0.0.0 --name " + name + " --rcheck --seconds " + seconds;
        }
    }

    /// A container or a subnet, with the server for its outside names. Without one they wait.
    private record Client(String source, Network network, Optional<String> server) {
        String queries() {
            return "-s " + source + " -d " + network.gateway();
        }
    }

    private NameRules() { }

    /// Returns the rules by which all queries wait for the daemon.
    static Ruleset waiting() {
        Ruleset rules = new Ruleset();
        findTranslated(rules);
        dropWhileAway(rules, false);
        return rules;
    }

    /// Returns the rules by which only the swarm's names wait. `upstream` are the host's servers,
    /// and `local` recognises its containers.
    static Ruleset diverting(Names names, List<String> upstream, Predicate<NetworkEndpoint> local) {
        if (names.zones().stream().anyMatch(its -> its.dotted().groups().size() > PATTERNS_MAX)) {
            return waiting();
        }
        List<String> patterns = patterns(names);
        if (patterns.size() > PATTERNS_MAX) {
            return waiting();
        }
        List<Client> clients = clients(names, upstream, local);
        Ruleset rules = new Ruleset();
        sortQueries(rules, patterns, clients);
        guardOwnServers(rules, names, local);
        forwardDiverted(rules, clients);
        findTranslated(rules);
        dropWhileAway(rules, true);
        return rules;
    }

    /// Marks the queries for outside names. Diverted ones get a conntrack zone of their own: a
    /// later query from the same port must not follow their connection.
    private static void sortQueries(Ruleset rules, List<String> patterns, List<Client> clients) {
        List<String> chain = rules.enter("raw", "PREROUTING", QUERIES, CHAIN);
        patterns.forEach(pattern -> chain.add(pattern + " -g " + CHAIN + "-OWN"));
        clients.forEach(client -> chain.add(client.queries()
                + (client.server().isPresent() ? " -j MARK --set-mark " + OUTSIDE : " -j RETURN")));
        chain.add(hasMark(OUTSIDE) + " " + AWAY.isSet() + " -j MARK --set-mark " + DIVERTED);
        chain.add(hasMark(DIVERTED) + " -j CT --zone-orig 53");
    }

    /// Keeps the swarm's names from a container's own servers, which would deny that they exist.
    private static void guardOwnServers(Ruleset rules, Names names,
            Predicate<NetworkEndpoint> local) {
        List<String> chain = rules.chain("raw", CHAIN + "-OWN");
        for (Zone zone : names.zones()) {
            for (NetworkEndpoint client : zone.withServers().select(local)) {
                if (!names.inside(client.address()).isEmpty()) {
                    chain.add("-s " + client.address() + " ! -d " + zone.table().network().gateway()
                            + " " + DROPPED.isSet() + " -j DROP");
                }
            }
        }
    }

    private static void forwardDiverted(Ruleset rules, List<Client> clients) {
        List<String> chain = rules.enter("nat", "PREROUTING", QUERIES, CHAIN);
        for (Client client : clients) {
            client.server().ifPresent(server -> chain.add(client.queries() + " "
                    + hasMark(DIVERTED) + " -j DNAT --to-destination " + server));
        }
    }

    /// Finds the queries that were translated to the daemon's port.
    private static void findTranslated(Ruleset rules) {
        List<String> chain = rules.enter("mangle", "INPUT", FROM_BRIDGES, CHAIN);
        for (String protocol : List.of("udp", "tcp")) {
            chain.add("-p " + protocol + " --dport " + DnsServer.PORT
                    + " -m conntrack --ctorigdstport 53 -j " + CHAIN + "-AWAY");
        }
    }

    /// Drops a query that finds no socket. If the next ones are `diverted`, one for an outside name
    /// passes: the kernel rejects it, and the engine repeats it at once.
    private static void dropWhileAway(Ruleset rules, boolean diverted) {
        List<String> chain = rules.chain("mangle", CHAIN + "-AWAY");
        chain.add("-m socket -j RETURN");
        if (diverted) {
            chain.add("-p udp " + AWAY.set());
            chain.add(hasMark(OUTSIDE) + " -j RETURN");
            chain.add(DROPPED.set());
        }
        chain.add("-j DROP");
    }

    private static String hasMark(String mark) {
        return "-m mark --mark " + mark;
    }

    /// Returns for each network the containers with servers of their own, and then its subnet.
    private static List<Client> clients(Names names, List<String> upstream,
            Predicate<NetworkEndpoint> local) {
        List<Client> clients = new ArrayList<>();
        Optional<String> ofHost = server(upstream, names);
        for (Zone zone : names.zones()) {
            Network network = zone.table().network();
            for (NetworkEndpoint container : zone.withServers().select(local)) {
                clients.add(new Client(container.address(), network,
                        server(names.upstream(container.address(), upstream), names)));
            }
            if (ofHost.isPresent() && !network.spec().internal()) {
                clients.add(new Client(network.subnet().toString(), network, ofHost));
            }
        }
        return clients;
    }

    /// Returns the first of the servers that the kernel can route a container's packet to. A packet
    /// is translated only once, so a task stands in for a virtual address.
    private static Optional<String> server(List<String> servers, Names names) {
        return servers.stream().filter(server -> Subnet.parse(server + "/32")
                .filter(address -> address.reserved().isEmpty()).isPresent()).findFirst()
                .map(server -> names.zones().stream().flatMap(zone -> zone.table().behind(server))
                        .findFirst().orElse(server));
    }

    /// Returns the matches of the questions that may be about the swarm: `web`, `tasks.web`,
    /// `web.1.TASK`, and the endings of all other names.
    private static List<String> patterns(Names names) {
        TreeSet<String> endings = new TreeSet<>();
        for (Zone zone : names.zones()) {
            endings.add(zone.table().network().name());
            endings.add(reverseZone(zone.table().network().subnet()));
            zone.dotted().groups().forEach((name, _) -> endings.add(name));
        }
        List<String> patterns = new ArrayList<>();
        patterns.add(labelHasLength(2, 0));
        patterns.add(labelHasLength(3, 0) + " -m string --algo kmp --icase --string tasks");
        patterns.add(labelHasLength(3, TASK_ID_LENGTH));
        endings.forEach(ending -> patterns.add(endsWith(ending)));
        return patterns;
    }

    /// Returns the match for the length of the question's nth label, from 1. A byte with the length
    /// precedes each label, and an empty label ends the name. (RFC 1035, section 3.1)
    ///
    /// In the module `u32`, `@` advances by the value before it, and `N>>24` is the byte at N.
    private static String labelHasLength(int nth, int length) {
        String ipHeaderLength = "0>>22&0x3C";
        StringBuilder value = new StringBuilder(ipHeaderLength);
        for (int skipped = 0; skipped < nth; skipped++) {
            value.append("@" + (HEADER_BYTES + skipped) + ">>24");
        }
        return "-m u32 --u32 " + value + "=" + length;
    }

    private static String endsWith(String ending) {
        byte[] name = DnsMessage.encoded(ending.toLowerCase(Locale.ROOT));
        return "-m string --algo kmp --icase --hex-string |" + HexFormat.of()
                .formatHex(name, Math.max(0, name.length - PATTERN_BYTES_MAX), name.length) + "|";
    }

    /// Returns the ending of the reverse names of a subnet: `1.0.10.in-addr.arpa` for 10.0.1.0/24.
    private static String reverseZone(Subnet subnet) {
        return String.join(".", List.of(subnet.address(0).split("\\."))
                .subList(0, subnet.bits() / Byte.SIZE).reversed()) + ".in-addr.arpa";
    }
}
