package swarm.net.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import swarm.core.model.Subnet;

/// A rule of iptables, as `iptables-save` prints it. A [FirstPacket] decides some of its
/// conditions. All others, such as a source, a set or a rate, count as traits of the client.
///
/// @param action `-j` or `-g`, the target and its options; empty for a rule that only counts
record FilterRule(String chain, List<Option> conditions, List<Option> action) {
    /// An option and its words. A quoted word may contain spaces.
    private static final Pattern OPTION =
            Pattern.compile(" (! )?(-\\S+)((?: \"(?:[^\"\\\\]|\\\\.)*+\"| [^-!]\\S*)*)");
    /// The conditions that read what the translation of a packet changes.
    private static final List<String> DESTINATION =
            List.of("--dport", "--dports", "--ports", "-d", "-o", "--dst-type");
    /// The other ones that are not traits.
    private static final List<String> DECIDED = List.of("-i", "-p", "--comment", "--ctorigdstport",
            "--ctorigdst", "--ctdir", "--ctstate", "--state", "--tcp-flags", "--ctproto");
    /// The modules that test something even without an option. `nft` marks a hidden rule.
    private static final List<String> BARE_MODULES = List.of("socket", "rpfilter", "nft");
    /// A source port that the clients of all systems use (RFC 6335 §6).
    private static final long CLIENT_PORT = 49_152;

    record Option(boolean negated, String name, String value) {
        boolean isTrait() {
            return name.equals("-m") ? BARE_MODULES.contains(value)
                    : !DESTINATION.contains(name) && !DECIDED.contains(name);
        }

        /// Whether an ordinary client has this trait. Of `recent`, only the tests are unmet.
        boolean isCommon() {
            return name.matches("--(set|name|mask|rsource|rdest|limit-iface-in)")
                    || name.matches("--sports?") && lists(value, CLIENT_PORT);
        }

        boolean isRate() {
            return name.matches("--(hash|conn)?limit.*") && !negated;
        }

        /// Returns the name of the ipset that this tests.
        Optional<String> set() {
            return name.equals("--match-set") ? Optional.of(value.split(" ")[0]) : Optional.empty();
        }

        /// Whether a client with that trait has this one. Negations are ignored.
        boolean followsFrom(Option trait) {
            return name.equals(trait.name)
                    && (value.equals(trait.value) || contains(value, trait.value));
        }

        @Override public String toString() {
            return ((negated ? "! " : "") + name + " " + value).strip();
        }
    }

    /// Reads a line that begins with `-A`.
    static FilterRule parse(String line) {
        List<Option> options = new ArrayList<>();
        for (Matcher match = OPTION.matcher(" " + line); match.find(); ) {
            options.add(new Option(match.group(1) != null, match.group(2), match.group(3).strip()));
        }
        int action = 1;
        while (action < options.size() && !options.get(action).name().matches("-[jg]")) {
            action++;
        }
        return new FilterRule(options.getFirst().value(), options.subList(1, action),
                options.subList(action, options.size()));
    }

    /// Returns a rule that only tests these conditions.
    static FilterRule of(List<Option> conditions) {
        return new FilterRule("", conditions, List.of());
    }

    String target() {
        return action.isEmpty() ? "" : action.getFirst().value();
    }

    boolean isGoto() {
        return !action.isEmpty() && action.getFirst().name().equals("-g");
    }

    boolean drops() {
        return target().equals("DROP") || target().equals("REJECT");
    }

    /// Whether a condition reads what the translation of a packet changes.
    boolean testsDestination() {
        return isBypass() || conditions.stream().anyMatch(its -> DESTINATION.contains(its.name()));
    }

    /// Whether this is one of the rules that leave forwarded packets to our copy.
    boolean isBypass() {
        return target().equals("RETURN") && UserRules.BYPASS.contains(match() + "-j RETURN");
    }

    /// Whether the rule may accept or drop a packet for reasons that iptables does not list.
    boolean isOpaque() {
        return isHidden() || target().matches("(NF)?QUEUE|SYNPROXY");
    }

    /// Whether this stands for a rule that only `nft` can list.
    boolean isHidden() {
        return conditions.contains(new Option(false, "-m", "nft"));
    }

    /// Returns the conditions as arguments, each followed by a space.
    String match() {
        return text(conditions.stream());
    }

    List<Option> traits() {
        return conditions.stream().filter(Option::isTrait).toList();
    }

    /// Whether the rule is for a client that has these traits and no others.
    boolean appliesTo(List<Option> client) {
        return traits().stream()
                .allMatch(trait -> client.stream().anyMatch(trait::followsFrom) != trait.negated());
    }

    /// Whether a packet meets the conditions that are not traits.
    boolean matches(FirstPacket packet) {
        return conditions.stream()
                .allMatch(option -> option.isTrait() || holds(option, packet) != option.negated());
    }

    private static boolean holds(Option option, FirstPacket packet) {
        String value = option.value();
        return switch (option.name()) {
            case "-i" -> namesInterface(value, packet.in());
            case "-o" -> namesInterface(value, packet.to().out());
            case "-p" -> value.equals(packet.protocol());
            case "-d" -> contains(value, packet.to().address() + "/32");
            case "--dport", "--dports", "--ports" -> lists(value, packet.to().port());
            case "--ctorigdstport" -> lists(value, packet.originalPort());
            case "--ctorigdst" -> packet.originalAddress().isEmpty()
                    || value.equals(packet.originalAddress())
                    || contains(value, packet.originalAddress() + "/32");
            case "--ctproto" -> value.matches(packet.protocol().equals("tcp") ? "6|tcp" : "17|udp");
            case "--ctdir" -> value.equals("ORIGINAL");
            case "--ctstate", "--state" ->
                value.contains("NEW") || value.contains("DNAT") && packet.isForwarded();
            case "--tcp-flags" -> value.endsWith(value.contains("SYN") ? " SYN" : " NONE");
            case "--dst-type" -> value.contains(packet.isForwarded() ? "UNICAST" : "LOCAL");
            default -> true;
        };
    }

    private static boolean namesInterface(String pattern, String name) {
        return pattern.endsWith("+") ? name.startsWith(pattern.replace("+", ""))
                : name.equals(pattern);
    }

    /// Whether both texts are IPv4 subnets, and the first contains the second.
    private static boolean contains(String subnet, String part) {
        Optional<Subnet> outer = Subnet.parse(subnet);
        Optional<Subnet> inner = Subnet.parse(part);
        return outer.isPresent() && inner.isPresent() && outer.get().overlaps(inner.get())
                && outer.get().bits() <= inner.get().bits();
    }

    /// Whether a list such as `80,8000:8099` has a port.
    static boolean lists(String list, long port) {
        return Stream.of(list.split(",")).filter(range -> range.matches("\\d{1,5}(:\\d{1,5})?"))
                .map(range -> range.split(":")).anyMatch(ends -> Long.parseLong(ends[0]) <= port
                        && port <= Long.parseLong(ends[ends.length - 1]));
    }

    static String text(Stream<Option> options) {
        return options.map(option -> option + " ").collect(Collectors.joining());
    }

    @Override public String toString() {
        return ("-A " + chain + " " + match() + text(action.stream())).strip();
    }
}
