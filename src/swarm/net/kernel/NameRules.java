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

/// The iptables rules that stand in for the daemon's name server, to which [FirewallRules] lead,
/// while it is away. Then a query that may be about the swarm is dropped, so that its client
/// waits and repeats it, and the kernel forwards the other datagrams to the upstream server.
///
/// Only a packet that is already translated shows whether the daemon has its socket. So the first
/// one that finds none sets a flag, a list of the module `recent`, which decides for the next.
///
/// | table | chain | purpose |
/// |---|---|---|
/// | raw | `SWARM-0` | marks queries for outside names, and with the flag as diverted |
/// | raw | `SWARM-0-OWN` | keeps dropped queries from a container's own servers |
/// | nat | `SWARM-0` | forwards diverted queries upstream |
/// | mangle | `SWARM-0`, `SWARM-0-AWAY` | without a socket, sets the flag and drops the query |
final class NameRules {
    /// The owner of the chains for all networks together; no network has the number 0.
    static final String CHAIN = "SWARM-0";
    /// The name of the flag's list in `/proc/net/xt_recent`.
    static final String FLAG = "swarm-away";
    /// The mark of a query that the kernel forwards upstream.
    static final String DIVERTED = "0x53000036";

    private static final String FROM_BRIDGES = "-i br-vx+";
    /// All packets share one entry. It expires in case no daemon clears it.
    private static final String AWAY = "-m recent --mask 0.0.0.0 --name " + FLAG;
    private static final String IF_AWAY = AWAY + " --rcheck --seconds 60";
    /// A second flag, set with each dropped query. The engine then asks the container's own
    /// servers, after 4 s and after 8 s, also if the daemon is back.
    private static final String DROPPED = "-m recent --mask 0.0.0.0 --name swarm-dropped";
    private static final String OUTSIDE = "0x53000035";
    /// Skips the IP header and, 20 bytes after it, the first label of the question.
    /// (iptables-extensions(8), u32)
    private static final String AFTER_LABEL = "-m u32 --u32 0>>22&0x3C@20>>24@21>>24";
    /// The module `string` takes 128 bytes.
    private static final int PATTERN_BYTES_MAX = 100;
    /// Each query passes all patterns. With more of them, outside names wait too.
    private static final int PATTERNS_MAX = 500;

    private NameRules() { }

    /// Returns the rules by which all queries wait for the daemon.
    static Ruleset waiting() {
        return whileAway(List.of("-m socket -j RETURN", "-j DROP"));
    }

    /// Returns the rules that send the queries for the daemon through a chain.
    private static Ruleset whileAway(List<String> chain) {
        Ruleset rules = new Ruleset();
        for (String protocol : List.of("udp", "tcp")) {
            rules.chain("mangle", CHAIN).add("-p " + protocol + " --dport " + DnsServer.PORT
                    + " -m conntrack --ctorigdstport 53 -j " + CHAIN + "-AWAY");
        }
        rules.enter("mangle", "INPUT", FROM_BRIDGES, CHAIN);
        rules.chain("mangle", CHAIN + "-AWAY").addAll(chain);
        return rules;
    }

    /// Returns the rules by which only the swarm's names wait. `upstream` are the host's servers,
    /// and `local` recognises its containers.
    ///
    /// The query for an outside name that sets the flag is rejected by the kernel, so that the
    /// engine repeats it at once. Diverted queries have a zone of their own: a later query from the
    /// same port must not follow their connection.
    static Ruleset diverting(Names names, List<String> upstream, Predicate<NetworkEndpoint> local) {
        if (names.zones().stream().anyMatch(its -> its.dotted().groups().size() > PATTERNS_MAX)) {
            return waiting();
        }
        List<String> patterns = patterns(names);
        if (patterns.size() > PATTERNS_MAX) {
            return waiting();
        }
        Ruleset rules = whileAway(List.of("-m socket -j RETURN", "-p udp " + AWAY + " --set",
                "-m mark --mark " + OUTSIDE + " -j RETURN", DROPPED + " --set", "-j DROP"));
        String queries = FROM_BRIDGES + " -p udp -m udp --dport 53";
        List<String> raw = rules.enter("raw", "PREROUTING", queries, CHAIN);
        rules.enter("nat", "PREROUTING", queries, CHAIN);
        List<String> own = rules.chain("raw", CHAIN + "-OWN");
        patterns.forEach(pattern -> raw.add(pattern + " -g " + CHAIN + "-OWN"));
        Optional<String> server = server(upstream, names);
        for (Names.Zone zone : names.zones()) {
            Network network = zone.table().network();
            zone.withServers().select(local).stream().map(NetworkEndpoint::address)
                    .forEach(client -> {
                        divert(rules, client, network,
                                server(names.upstream(client, upstream), names));
                        if (!names.inside(client).isEmpty()) {
                            own.add("-s " + client + " ! -d " + network.gateway() + " " + DROPPED
                                    + " --rcheck --seconds 10 -j DROP");
                        }
                    });
            if (server.isPresent() && !network.spec().internal()) {
                divert(rules, network.subnet().toString(), network, server);
            }
        }
        raw.add("-m mark --mark " + OUTSIDE + " " + IF_AWAY + " -j MARK --set-mark " + DIVERTED);
        raw.add("-m mark --mark " + DIVERTED + " -j CT --zone-orig 53");
        return rules;
    }

    /// Adds the rules for the outside names of some clients, which wait if there is no server.
    private static void divert(Ruleset rules, String clients, Network network,
            Optional<String> server) {
        String query = "-s " + clients + " -d " + network.gateway();
        rules.chain("raw", CHAIN).add(query
                + (server.isPresent() ? " -j MARK --set-mark " + OUTSIDE : " -j RETURN"));
        server.ifPresent(address -> rules.chain("nat", CHAIN).add(query + " -m mark --mark "
                + DIVERTED + " -j DNAT --to-destination " + address));
    }

    /// Returns the first of the servers that the kernel can route a container's packet to. A packet
    /// is translated only once, so a task stands in for a virtual address.
    private static Optional<String> server(List<String> servers, Names names) {
        return servers.stream().filter(server -> Subnet.parse(server + "/32")
                .filter(address -> address.reserved().isEmpty()).isPresent()).findFirst()
                .map(server -> names.zones().stream().flatMap(zone -> zone.table().behind(server))
                        .findFirst().orElse(server));
    }

    /// Returns the matches of the questions that may be about the swarm: a single label, `tasks.`
    /// and one, the name of a task's container (its third label is an id of 25 characters), and the
    /// endings of all other names.
    private static List<String> patterns(Names names) {
        TreeSet<String> endings = new TreeSet<>();
        for (Names.Zone zone : names.zones()) {
            endings.add(zone.table().network().name());
            endings.add(reverseZone(zone.table().network().subnet()));
            zone.dotted().groups().forEach((name, _) -> endings.add(name));
        }
        List<String> patterns = new ArrayList<>(List.of(AFTER_LABEL + "=0",
                AFTER_LABEL + "@22>>24=0 -m string --algo kmp --icase --string tasks",
                AFTER_LABEL + "@22>>24=25"));
        for (String ending : endings) {
            byte[] name = DnsMessage.encoded(ending.toLowerCase(Locale.ROOT));
            patterns.add("-m string --algo kmp --icase --hex-string |" + HexFormat.of()
                    .formatHex(name, Math.max(0, name.length - PATTERN_BYTES_MAX), name.length)
                    + "|");
        }
        return patterns;
    }

    /// Returns the ending of the reverse names of a subnet: `1.0.10.in-addr.arpa` for 10.0.1.0/24.
    private static String reverseZone(Subnet subnet) {
        return String.join(".", List.of(subnet.address(0).split("\\."))
                .subList(0, subnet.bits() / Byte.SIZE).reversed()) + ".in-addr.arpa";
    }
}
