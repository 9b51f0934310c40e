package swarm.net.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import swarm.core.model.Subnet;

/// A rule of the table `filter`, as `iptables-save` prints it. A [FirstPacket] decides some of its
/// conditions. All others, such as a source, a set or a rate, count as traits of the client.
///
/// @param position its number in the chain, from 1
/// @param action   `-j` or `-g`, the target and its options; empty for a rule that only counts
record FilterRule(String chain, int position, List<Option> conditions, List<Option> action) {
    /// An option and its words. A quoted word may contain spaces.
    private static final Pattern OPTION =
            Pattern.compile(" (! )?(-\\S+)((?: \"(?:[^\"\\\\]|\\\\.)*+\"| [^-!]\\S*)*)");
    private static final List<String> PORT = List.of("--dport", "--dports", "--ports");
    /// The further conditions that [#forOriginalPort] replaces.
    private static final List<String> PLACE = List.of("-i", "-p", "-o", "-d");
    /// The remaining ones that are not traits.
    private static final List<String> DECIDED = List.of("-m", "--comment", "--ctorigdstport",
            "--ctorigdst", "--ctdir", "--ctstate", "--state", "--tcp-flags", "--dst-type",
            "--ctproto");
    /// The traits that say who a client is, and not how it behaves.
    private static final List<String> SOURCE = List.of("-s", "--src-range", "--match-set");

    record Option(boolean negated, String name, String value) {
        boolean isTrait() {
            return !PORT.contains(name) && !PLACE.contains(name) && !DECIDED.contains(name);
        }

        boolean isSource() {
            return SOURCE.contains(name);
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
    static FilterRule parse(String line, int position) {
        List<Option> options = new ArrayList<>();
        for (Matcher match = OPTION.matcher(" " + line); match.find(); ) {
            options.add(new Option(match.group(1) != null, match.group(2), match.group(3).strip()));
        }
        int action = 1;
        while (action < options.size() && !options.get(action).name().matches("-[jg]")) {
            action++;
        }
        return new FilterRule(options.getFirst().value(), position, options.subList(1, action),
                options.subList(action, options.size()));
    }

    /// Returns a rule that only tests these conditions.
    static FilterRule of(List<Option> conditions) {
        return new FilterRule("", 0, conditions, List.of());
    }

    /// Returns a rule that tests the conditions of both; empty if it would have an option twice.
    Optional<FilterRule> and(FilterRule other) {
        List<Option> both = Stream.concat(conditions.stream(), other.conditions.stream()).toList();
        boolean repeats = both.stream().map(Option::name).distinct().count() < both.size();
        return repeats ? Optional.empty() : Optional.of(of(both));
    }

    String target() {
        return action.isEmpty() ? "" : action.getFirst().value();
    }

    /// Returns the words of the first option with this name; empty if there is none.
    String value(String name) {
        return Stream.concat(conditions.stream(), action.stream())
                .filter(option -> option.name().equals(name)).map(Option::value).findFirst()
                .orElse("");
    }

    boolean isGoto() {
        return !action.isEmpty() && action.getFirst().name().equals("-g");
    }

    boolean drops() {
        return target().equals("DROP") || target().equals("REJECT");
    }

    /// Whether the rule is only for the destination ports that it lists.
    boolean namesPorts() {
        return conditions.stream()
                .anyMatch(option -> PORT.contains(option.name()) && !option.negated());
    }

    /// Whether the rule is only for the clients that it lists.
    boolean namesSource() {
        return conditions.stream().anyMatch(option -> option.isSource() && !option.negated());
    }

    /// Whether the rule only applies ufw's default. ufw has such rules for the ports of SMB and
    /// DHCP, to keep them out of its log.
    boolean isUfwPolicy() {
        return target().equals("ufw-skip-to-policy-input");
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
    private static boolean lists(String list, long port) {
        return Stream.of(list.split(",")).filter(range -> range.matches("\\d{1,5}(:\\d{1,5})?"))
                .map(range -> range.split(":")).anyMatch(ends -> Long.parseLong(ends[0]) <= port
                        && port <= Long.parseLong(ends[ends.length - 1]));
    }

    /// Returns the arguments of a copy that finds the packet by its original port, wherever it is
    /// forwarded. The copy names the interface, so that it spares what containers send. In INPUT,
    /// `-d` means the original address.
    String forOriginalPort(FirstPacket packet) {
        String kept = text(conditions.stream().filter(
                option -> !PORT.contains(option.name()) && !PLACE.contains(option.name())));
        String withoutUnusedModules = kept.replaceAll("-m (tcp|udp|multiport) (?=-m |$)", "");
        String address = text(conditions.stream()
                .filter(option -> option.name().equals("-d") && !packet.isForwarded())
                .map(option -> new Option(option.negated(), "--ctorigdst", option.value())));
        return ("-i " + packet.in() + " -p " + packet.protocol() + " " + withoutUnusedModules
                + "-m conntrack " + address + "--ctorigdstport " + packet.originalPort()
                + " --ctdir ORIGINAL " + text(action.stream())).strip();
    }

    /// Returns the arguments of a copy that leaves out the connections to an original port.
    String exceptOriginalPort(long port) {
        return (match() + "-m conntrack ! --ctorigdstport " + port + " "
                + text(action.stream())).strip();
    }

    private static String text(Stream<Option> options) {
        return options.map(option -> option + " ").collect(Collectors.joining());
    }

    @Override public String toString() {
        return ("-A " + chain + " " + match() + text(action.stream())).strip();
    }
}
