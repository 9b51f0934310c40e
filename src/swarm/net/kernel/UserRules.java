package swarm.net.kernel;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import swarm.core.model.Peer;
import swarm.core.model.Problem;
import swarm.core.routes.RouteTables;

/// Finds the operator's firewall rules that do not have their effect on a published port, and the
/// command that corrects each. A rule that [PortDecisions] applies is left out.
///
/// A rule in DOCKER-USER is taken to mean what it does in Docker's swarm. There a forwarded packet
/// keeps its port. Here it has another port, and mostly an address of the tunnel. So both packets
/// are followed through the chain: for a stranger, and for each client that a rule names.
///
/// This interpreter of iptables is frozen: it gets no new cases.
public final class UserRules {
    private static final String CHAIN = "DOCKER-USER";
    private static final String FOR_TUNNEL = "iptables -I " + CHAIN + " -i " + PortTunnel.DEVICE;
    /// More than a written list has. A program may ban thousands, all with the same kind of rule.
    private static final int CLIENTS_MAX = 32;
    private static final int NAMED_MAX = 3;
    private static final List<FilterRule.Option> STRANGER = List.of();
    /// The source that another node gives to its own connections and those of its containers.
    private static final FilterRule.Option OTHER_NODE =
            new FilterRule.Option(false, "-s", Peer.PAIRS.toString());
    /// The engine's rule for a port that it publishes at all addresses.
    private static final Pattern ENGINE_PORT = Pattern.compile("-A DOCKER (! -i \\S+ )?"
            + "-p (tcp|udp) -m \\2 --dport \\d+ -j DNAT --to-destination [\\d.]+:\\d+");

    private final FilterChain user;
    private final FilterChain input;
    private final List<FilterRule> enginePorts;
    /// Whether forwarded packets enter DOCKER-USER. An engine that uses nftables writes no jump.
    private final boolean entered;
    private final Supplier<String> listIpv6;
    private final PortDecisions decisions;
    /// The output of `listIpv6`; empty until it is needed.
    private Optional<List<String>> tableIpv6 = Optional.empty();
    /// The last argument of [#problem], and its result.
    private List<PortPath> checked = List.of();
    private Problem problem = Netfilter.NONE;

    /// A client, and DOCKER-USER as it meets that chain.
    private record Client(List<FilterRule.Option> traits, FilterChain chain) { }

    /// `cause` is a sentence that the names of ports complete.
    private record Fault(String cause, String command) {
        Fault(FilterRule rule, String effect, String command) {
            this("the firewall rule \"" + rule + "\" " + effect, command);
        }
    }

    /// Reads the output of `iptables-save`. `listIpv6` gives that of `ip6tables -S`.
    UserRules(String saved, Supplier<String> listIpv6) {
        List<String> table = saved.lines().dropWhile(line -> !line.equals("*filter"))
                .takeWhile(line -> !line.equals("COMMIT")).toList();
        this.user = FilterChain.parse(CHAIN, table);
        this.input = FilterChain.parse("INPUT", table);
        this.enginePorts = saved.lines().filter(ENGINE_PORT.asMatchPredicate())
                .map(line -> FilterRule.parse(line, 1)).toList();
        this.entered = table.stream().anyMatch(line -> line.endsWith(" -j " + CHAIN));
        this.listIpv6 = listIpv6;
        this.decisions = new PortDecisions(user, input, entered, this::inputIpv6);
    }

    PortDecisions decisions() {
        return decisions;
    }

    /// Returns the first rule that will lose its effect when a host leaves Docker's swarm for this
    /// one, and the remedy; empty if there is none. `saved` is the output of `iptables-save`.
    public static String problemAfterMove(String saved, Collection<RouteTables.Port> ports) {
        UserRules rules = new UserRules(saved, () -> "");
        String link = rules.user.rules().flatMap(rule -> rule.conditions().stream())
                .filter(option -> option.name().equals("-i") && !option.negated())
                .map(FilterRule.Option::value).filter(Interfaces::isOutward).findFirst()
                .orElse("eth0");
        List<PortPath> paths = ports.stream().map(port -> PortPath.remote(port, link)).toList();
        List<Function<PortPath, Optional<Fault>>> checks = new ArrayList<>();
        rules.clients().forEach(client -> checks.add(path -> rules.unlikeDocker(client, path)));
        return firstProblem(checks, paths).text();
    }

    /// Whether any rule may be meant to close a port. Most hosts have none.
    boolean mayClosePorts() {
        return user.rules().anyMatch(FilterRule::drops)
                || input.rules().filter(FilterRule::namesPorts).flatMap(input::withTarget)
                        .anyMatch(FilterRule::drops);
    }

    /// Returns the paths of the engine's own ports, such as those of mode host, that DOCKER-USER
    /// names by their number.
    List<PortPath> enginePaths(List<PortPath.Link> links) {
        List<String> named =
                user.rules().map(rule -> rule.value("--ctorigdstport")).distinct().toList();
        return enginePorts.stream().filter(rule -> named.contains(rule.value("--dport")))
                .flatMap(rule -> links.stream().map(link -> PortPath.ofEngine(rule, link)))
                .toList();
    }

    /// Returns the first fault on these paths, or [Netfilter#NONE].
    Problem problem(List<PortPath> paths) {
        if (!paths.equals(checked)) {
            checked = paths;
            problem = firstProblem(checks(paths), paths);
        }
        return problem;
    }

    /// The tunnel is opened only after the ports are closed where their clients arrive.
    private List<Function<PortPath, Optional<Fault>>> checks(List<PortPath> paths) {
        List<Client> clients = clients();
        FilterChain stranger = clients.getFirst().chain();
        List<Function<PortPath, Optional<Fault>>> checks = new ArrayList<>();
        clients.forEach(client -> checks.add(path -> notEntered(client, path)));
        clients.forEach(client -> checks.add(path -> unlikeDocker(client, path)));
        for (List<FilterRule.Option> traits : clientsOfInput(paths)) {
            FilterChain inInput = input.forClient(traits);
            Client client = client(traits);
            checks.add(path -> closedOnlyInInput(inInput, client, path));
        }
        clients.forEach(client -> checks.add(path -> tunnelBlocked(client.chain(), path)));
        FilterChain otherNode = user.forClient(List.of(OTHER_NODE));
        checks.add(path -> otherNodesBlocked(otherNode, path));
        checks.add(path -> openOverIpv6(stranger, path));
        return checks;
    }

    /// Returns a stranger, and the clients that DOCKER-USER names.
    private List<Client> clients() {
        return Stream.concat(Stream.of(STRANGER), user.rules().map(FilterRule::traits)).distinct()
                .limit(CLIENTS_MAX).map(this::client).toList();
    }

    private Client client(List<FilterRule.Option> traits) {
        return new Client(traits, user.forClient(traits));
    }

    /// Returns a stranger, and the sources that INPUT names for one of these ports.
    private List<List<FilterRule.Option>> clientsOfInput(List<PortPath> paths) {
        List<FirstPacket> packets =
                paths.stream().map(path -> path.inDocker().untranslated()).toList();
        Stream<List<FilterRule.Option>> named = input.rules()
                .filter(rule -> rule.namesPorts() && packets.stream().anyMatch(rule::matches))
                .flatMap(input::withTarget).map(FilterRule::traits)
                .filter(traits -> traits.stream().allMatch(FilterRule.Option::isSource));
        return Stream.concat(Stream.of(STRANGER), named).distinct().limit(CLIENTS_MAX).toList();
    }

    private Optional<Fault> notEntered(Client client, PortPath path) {
        if (entered || !client.chain().drops(path.inDocker())
                || decisions.closes(client.traits(), path)) {
            return Optional.empty();
        }
        return Optional.of(new Fault("no packet enters " + CHAIN + ", so it does not close",
                "iptables -I FORWARD -j " + CHAIN));
    }

    private Optional<Fault> unlikeDocker(Client client, PortPath path) {
        FilterChain chain = client.chain();
        FirstPacket meant = path.inDocker();
        Optional<FilterRule> found = path.forwarded().stream()
                .flatMap(packet -> chain.separating(meant, packet).stream()).findFirst();
        if (found.isEmpty() || decisions.closes(client.traits(), path)) {
            return Optional.empty();
        }
        FilterRule rule = found.get();
        String place = rule.chain() + " " + rule.position() + " ";
        boolean meantClosed = chain.drops(meant);
        if (rule.matches(meant)) {
            return Optional.of(new Fault(rule, meantClosed ? "does not close" : "does not open",
                    createTarget(chain, rule) + "iptables -I " + place
                            + rule.forOriginalPort(meant)));
        }
        return Optional.of(new Fault(rule, meantClosed ? "opens" : "blocks",
                "iptables -R " + place + rule.exceptOriginalPort(meant.originalPort())));
    }

    /// `ufw deny` and fail2ban write such rules. A port that DOCKER-USER closes to the same client
    /// needs no further one.
    private Optional<Fault> closedOnlyInInput(FilterChain inInput, Client client, PortPath path) {
        FirstPacket packet = path.inDocker().untranslated();
        Optional<FilterRule> rule = inInput.closingPort(packet).filter(its -> !its.isUfwPolicy());
        if (rule.isEmpty() || client.chain().drops(path.inDocker())
                || decisions.closes(client.traits(), path)) {
            return Optional.empty();
        }
        FilterRule drop = inInput.dropping(packet).orElseThrow();
        String commands = Stream.concat(rule.stream(), exceptions(drop, packet))
                .map(each -> "iptables -I " + CHAIN + " " + each.forOriginalPort(packet))
                .collect(Collectors.joining("; "));
        return Optional.of(new Fault(rule.get(), "does not close",
                createTarget(inInput, rule.get()) + commands));
    }

    /// Returns the start of a command that creates the chain that a rule jumps to; empty for other
    /// rules. At boot that chain may not exist yet: fail2ban creates its own at the first ban.
    private static String createTarget(FilterChain chain, FilterRule rule) {
        return chain.isJump(rule) ? "iptables -N " + rule.target() + " 2>/dev/null || true; " : "";
    }

    /// Returns the rules by which INPUT accepts a packet from clients that `drop` is for.
    private Stream<FilterRule> exceptions(FilterRule drop, FirstPacket packet) {
        return input.rules().filter(rule -> rule.target().equals("ACCEPT") && rule.matches(packet))
                .filter(rule -> drop.appliesTo(rule.traits())).limit(CLIENTS_MAX)
                .filter(rule -> !input.forClient(rule.traits()).drops(packet));
    }

    /// Unlike in Docker's swarm, a packet passes DOCKER-USER again on the node of its task.
    private Optional<Fault> tunnelBlocked(FilterChain client, PortPath path) {
        if (client.drops(path.inDocker())) {
            return Optional.empty();
        }
        return droppingFromTunnel(client, path).map(rule -> new Fault(rule,
                "blocks what other nodes forward for", FOR_TUNNEL + " -j RETURN"));
    }

    /// A host reaches its own port even if that is closed. The command admits no one else.
    private Optional<Fault> otherNodesBlocked(FilterChain otherNode, PortPath path) {
        return droppingFromTunnel(otherNode, path).map(rule -> new Fault(rule,
                "keeps other nodes and their containers from",
                FOR_TUNNEL + " " + OTHER_NODE + " -j RETURN"));
    }

    private Optional<FilterRule> droppingFromTunnel(FilterChain client, PortPath path) {
        if (!entered) {
            return Optional.empty();
        }
        return path.fromTunnel().stream().flatMap(packet -> client.dropping(packet).stream())
                .findFirst();
    }

    private Optional<Fault> openOverIpv6(FilterChain stranger, PortPath path) {
        FirstPacket packet = path.inDocker();
        if (!path.ipv6() || !stranger.drops(packet) || isClosedOverIpv6(path)) {
            return Optional.empty();
        }
        return Optional.of(new Fault(CHAIN + " guards only IPv4, and ip6tables does not close",
                "ip6tables -I INPUT -i " + packet.in() + " -p " + packet.protocol() + " --dport "
                        + packet.originalPort() + " -j DROP"));
    }

    private boolean isClosedOverIpv6(PortPath path) {
        FirstPacket packet = path.inDocker().untranslated();
        return decisions.closesIpv6(path)
                || inputIpv6().filter(chain -> chain.forClient(STRANGER).drops(packet)).isPresent();
    }

    /// Returns INPUT of IPv6; empty if it cannot be listed.
    private Optional<FilterChain> inputIpv6() {
        if (tableIpv6.isEmpty()) {
            tableIpv6 = Optional.of(listIpv6.get().lines().toList());
        }
        return tableIpv6.filter(lines -> !lines.isEmpty())
                .map(lines -> FilterChain.parse("INPUT", lines));
    }

    private static Problem firstProblem(List<Function<PortPath, Optional<Fault>>> checks,
            List<PortPath> paths) {
        for (var check : checks) {
            for (PortPath path : paths) {
                Optional<Fault> fault = check.apply(path);
                if (fault.isPresent()) {
                    return describe(fault.get(), check, paths);
                }
            }
        }
        return Netfilter.NONE;
    }

    /// Names all ports whose fault has the same cause. The command is for the first of them.
    private static Problem describe(Fault fault, Function<PortPath, Optional<Fault>> check,
            List<PortPath> paths) {
        Optional<String> cause = Optional.of(fault.cause());
        List<String> ports = paths.stream()
                .filter(path -> check.apply(path).map(Fault::cause).equals(cause))
                .map(PortPath::port).distinct().toList();
        return Problem.Kind.NETWORKS.of(fault.cause() + " published port "
                + ports.stream().limit(NAMED_MAX).collect(Collectors.joining(", "))
                + (ports.size() > NAMED_MAX ? " and others" : ""))
                .withRemedy("Run `" + fault.command() + "` there, also at boot; see swarm-net(7).");
    }
}
