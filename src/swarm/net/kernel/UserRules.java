package swarm.net.kernel;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import swarm.core.model.IpAddress;
import swarm.core.model.Subnet;
import swarm.core.routes.RouteTables;

/// Finds the operator's rules in DOCKER-USER that close a published port of Docker's swarm, but
/// leave ours open. There a forwarded packet goes to the published port of an address on
/// `docker_gwbridge`. Here it has another port, and mostly an address of the tunnel.
///
/// A port counts as handled once any rule names it with `--ctorigdstport`.
public final class UserRules {
    private static final String CHAIN = "DOCKER-USER";
    /// The first address of `docker_gwbridge` on a new host.
    private static final Subnet GATEWAY_BRIDGE = Subnet.parse("172.18.0.2/32").orElseThrow();
    private static final Pattern PORTS = option("--dports?");
    private static final Pattern ORIGINAL_PORT = Pattern.compile(" --ctorigdstport (\\S+)");
    private static final Pattern DESTINATION = option("-d");
    private static final Pattern PROTOCOL = option("-p");
    private static final Pattern TARGET = option("-[jg]");
    private static final int NAMED_MAX = 3;

    /// The rules of the table `filter` that are not ours, by chain.
    private final TreeMap<String, List<String>> chains = new TreeMap<>();
    /// Whether a chain drops any packets, for those that DOCKER-USER jumps to.
    private final TreeMap<String, Boolean> dropping = new TreeMap<>();
    /// The rules that would close a port of Docker's swarm.
    private final List<String> misses = new ArrayList<>();
    /// The arguments of `--ctorigdstport`.
    private final List<String> handled = new ArrayList<>();

    /// Reads the output of `iptables-save`.
    public UserRules(String saved) {
        saved.lines().dropWhile(line -> !line.equals("*filter"))
                .takeWhile(line -> !line.equals("COMMIT"))
                .filter(line -> line.startsWith("-A ") && !line.startsWith("-A SWARM-"))
                .forEach(line -> chains.computeIfAbsent(line.split(" ", 3)[1],
                        _ -> new ArrayList<>()).add(line));
        read(CHAIN);
    }

    /// Matches an option that is not negated.
    private static Pattern option(String name) {
        return Pattern.compile("(?<! !) " + name + " (\\S+)");
    }

    private static Optional<String> value(Pattern option, String rule) {
        return Optional.of(option.matcher(rule)).filter(Matcher::find).map(match -> match.group(1));
    }

    /// Reads a chain and those that it jumps to. Returns whether they drop any packets.
    private boolean read(String chain) {
        if (dropping.putIfAbsent(chain, chain.equals("DROP") || chain.equals("REJECT")) == null) {
            for (String rule : chains.getOrDefault(chain, List.of())) {
                value(ORIGINAL_PORT, rule).ifPresent(handled::add);
                if (value(TARGET, rule).filter(this::read).isPresent()) {
                    dropping.put(chain, true);
                    Optional.of(rule).filter(UserRules::isForDocker).ifPresent(misses::add);
                }
            }
        }
        return dropping.get(chain);
    }

    private static boolean isForDocker(String rule) {
        return value(DESTINATION, rule).map(to -> Subnet.parse(to)
                        .filter(GATEWAY_BRIDGE::overlaps).isPresent())
                .orElseGet(() -> value(PORTS, rule).isPresent());
    }

    /// Returns the first rule that leaves some of these ports open, and the remedy; empty if there
    /// is none.
    public String problem(Collection<RouteTables.Port> ports) {
        for (String rule : misses) {
            List<String> open = ports.stream().filter(port -> isMeant(rule, port)
                            && handled.stream().noneMatch(list -> contains(list, port.number())))
                    .map(RouteTables.Port::name).toList();
            if (!open.isEmpty()) {
                return "the firewall rule \"" + rule + "\" does not close published port "
                        + open.stream().limit(NAMED_MAX).collect(Collectors.joining(", "))
                        + (open.size() > NAMED_MAX ? " and others" : "") + "; accept or drop each "
                        + "in DOCKER-USER with -m conntrack --ctorigdstport, see swarm-net(7)";
            }
        }
        return "";
    }

    private static boolean isMeant(String rule, RouteTables.Port port) {
        return value(PROTOCOL, rule).orElse(port.protocol()).equals(port.protocol())
                && port.subnet().filter(subnet -> IpAddress.isLoopback(subnet.address(0))).isEmpty()
                && value(PORTS, rule).map(list -> contains(list, port.number())).orElse(true);
    }

    /// Whether a list such as `80,8000:8099` has a port.
    private static boolean contains(String list, long port) {
        return Stream.of(list.split(",")).filter(range -> range.matches("\\d{1,5}(:\\d{1,5})?"))
                .map(range -> range.split(":")).anyMatch(ends -> Long.parseLong(ends[0]) <= port
                        && port <= Long.parseLong(ends[ends.length - 1]));
    }
}
