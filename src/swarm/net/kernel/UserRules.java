package swarm.net.kernel;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import swarm.core.model.Peer;
import swarm.core.model.Problem;
import swarm.core.routes.RouteTables;
import swarm.core.routes.Translation;
import swarm.net.kernel.FilterRule.Option;

/// Finds the rules in DOCKER-USER that do not have their effect on a port that the kernel forwards.
///
/// A rule is taken to mean what it does in Docker's swarm. There a forwarded packet keeps its port.
/// Here it has another port, and mostly an address of the tunnel. So both packets are followed
/// through the chain: for a stranger, and for each client that a rule names.
///
/// The [ChainCopy] drops the clients that the original misses. If the original drops too many, the
/// operator has to add the rules [#BYPASS], which leave the decision to the copy.
public final class UserRules {
    /// Matches the marks DIRECT and LOCAL, of the connections that do not enter the tunnel.
    private static final Option FORWARDED = new Option(false, "--mark",
            "0x" + Integer.toHexString(Translation.DIRECT) + "/0xfffffffe");
    static final List<String> BYPASS = List.of("-o " + PortTunnel.DEVICE + " -j RETURN",
            "-m connmark " + FORWARDED + " -j RETURN");
    private static final String INSERT = "iptables -I " + HostChains.USER + " ";
    private static final String FOR_TUNNEL = INSERT + "-i " + PortTunnel.DEVICE;
    /// More than a written list has. A program may ban thousands, all with the same kind of rule.
    private static final int CLIENTS_MAX = 32;
    private static final int NAMED_MAX = 20;
    /// The source that another node gives to its own connections and those of its containers.
    private static final Option OTHER_NODE = new Option(false, "-s", Peer.PAIRS.toString());

    private final boolean entered;
    private final List<Client> clients;
    private final FilterChain otherNode;
    /// The last argument of [#problem], and its result.
    private List<PortPath> checked = List.of();
    private Optional<Problem> problem = Optional.empty();

    /// The chain as one client meets it: in Docker's swarm, in this one, and as our copy.
    private record Client(FilterChain meant, FilterChain real, FilterChain copy) { }

    UserRules(HostChains chains, FilterChain copy) {
        FilterChain user = chains.user();
        this.entered = chains.entered();
        this.otherNode = user.forClient(List.of(OTHER_NODE));
        this.clients = Stream.concat(Stream.of(List.<Option>of()), user.rules()
                .filter(rule -> !rule.isBypass()).map(FilterRule::traits)).distinct()
                .limit(CLIENTS_MAX).map(traits -> new Client(user.forClient(traits), user.forClient(
                        Stream.concat(traits.stream(), Stream.of(FORWARDED)).toList()),
                        copy.forClient(traits))).toList();
    }

    /// Returns the first rule that will lose its effect when a host leaves Docker's swarm for this
    /// one, and the remedy; empty if there is none. `saved` is the output of `iptables-save`.
    public static String problemAfterMove(String saved, Collection<RouteTables.Port> ports) {
        HostChains chains = HostChains.parse(saved);
        TreeMap<String, String> sets = new TreeMap<>();
        chains.sets().forEach(set -> sets.put(set, set));
        String link = chains.user().rules().flatMap(rule -> rule.conditions().stream())
                .filter(option -> option.name().equals("-i") && !option.negated())
                .map(Option::value).filter(Interfaces::isOutward).findFirst().orElse("eth0");
        return new PortGuard(chains, HostChains.NONE, sets).userRules
                .problem(ports.stream().map(port -> PortPath.remote(port, link)).toList())
                .map(Problem::text).orElse("");
    }

    /// Returns the first fault on these paths, with the names of all ports that have it.
    Optional<Problem> problem(List<PortPath> paths) {
        if (!paths.equals(checked)) {
            checked = paths;
            Map<String, Problem> faults = new LinkedHashMap<>();
            paths.forEach(at -> fault(at).ifPresent(found -> faults.putIfAbsent(at.port(), found)));
            problem = faults.values().stream().findFirst().map(first -> first.withCause(
                    first.cause() + " " + ports(faults.keySet().stream()
                            .filter(port -> faults.get(port).equals(first)).toList())));
        }
        return problem;
    }

    /// The tunnel is opened only after the port is closed where its clients arrive. A host reaches
    /// its own port even if that is closed, so the last command admits no one else.
    private Optional<Problem> fault(PortPath path) {
        return clients.stream().flatMap(client -> leak(client, path).stream()).findFirst()
                .or(() -> clients.stream().filter(client -> !client.meant().drops(path.inDocker()))
                        .flatMap(client -> blockade(client, path).stream()).findFirst())
                .or(() -> dropping(otherNode, path.fromTunnel()).map(rule -> fault(rule,
                        "keeps other nodes and their containers from",
                        run(FOR_TUNNEL + " " + OTHER_NODE + " -j RETURN"))));
    }

    private Optional<Problem> leak(Client client, PortPath path) {
        return client.meant().dropping(path.inDocker())
                .filter(_ -> !client.copy().drops(path.inDocker()))
                .filter(_ -> !entered || !path.forwarded().stream().allMatch(client.real()::drops))
                .map(rule -> fault(rule, "cannot be copied, and does not close", entered
                        ? "Put it first, and name the port with `-m conntrack --ctorigdstport`."
                        : run("iptables -I FORWARD -j " + HostChains.USER)));
    }

    /// Unlike in Docker's swarm, a packet passes DOCKER-USER again on the node of its task.
    private Optional<Problem> blockade(Client client, PortPath path) {
        return dropping(client.real(), path.forwarded()).map(rule -> fault(rule, "blocks",
                run(INSERT + String.join("; " + INSERT, BYPASS))))
                .or(() -> dropping(client.meant(), path.fromTunnel()).map(rule -> fault(rule,
                        "blocks what other nodes forward for", run(FOR_TUNNEL + " -j RETURN"))));
    }

    private Optional<FilterRule> dropping(FilterChain chain, List<FirstPacket> packets) {
        return packets.stream().filter(_ -> entered)
                .flatMap(packet -> chain.dropping(packet).stream()).findFirst();
    }

    /// The names of ports complete the cause.
    private static Problem fault(FilterRule rule, String effect, String remedy) {
        return Problem.Kind.NETWORKS.of("the firewall rule \"" + rule + "\" " + effect)
                .withRemedy(remedy);
    }

    private static String run(String command) {
        return "Run `" + command + "` there, also at boot; see swarm-net(7).";
    }

    /// Returns the first names of ports, for a message.
    static String ports(List<String> names) {
        return "published port " + names.stream().limit(NAMED_MAX).collect(Collectors.joining(", "))
                + (names.size() > NAMED_MAX ? " and others" : "");
    }
}
