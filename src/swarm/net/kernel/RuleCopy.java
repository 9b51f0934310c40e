package swarm.net.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import swarm.net.kernel.FilterRule.Option;

/// The conditions of one of the operator's rules, for a first packet that is not yet translated.
///
/// @param mayMatch   false if the rule is for other packets
/// @param conditions those that the kernel can test there
/// @param isComplete false if the rule has further conditions, such as a mark
record RuleCopy(boolean mayMatch, List<Option> conditions, boolean isComplete) {
    /// The modules that give the same result in PREROUTING as in INPUT.
    private static final List<String> PORTABLE = List.of("tcp", "udp", "multiport", "conntrack",
            "state", "addrtype", "iprange", "mac", "set", "geoip", "limit", "hashlimit",
            "connlimit", "recent", "pkttype", "length", "ttl", "hl", "tos", "dscp", "tcpmss", "rt",
            "frag", "time", "u32", "bpf", "string", "policy", "physdev", "statistic", "devgroup");

    /// The conditions on a destination that are not decided for Docker's packet. A rule that names
    /// the swarm's devices or addresses was not written for it. One for 172.18.0.0/16 need not be:
    /// without `docker_gwbridge`, another network gets that subnet.
    private static final Pattern NOT_FOR_DOCKER = Pattern.compile("-o (swarm|br-vx)|--dst-range"
            + "|-d (240\\.|172\\.18\\.0\\.[02]/)|--match-set \\S+ .*dst|--ctrepl|--ctstatus"
            + "|--physdev-(is-)?(out|bridged)|--dir out|--limit-iface");

    /// The chain that a rule is from.
    enum Origin {
        /// DOCKER-USER, whose original comes afterwards. It means what it does in Docker's swarm.
        USER,
        /// INPUT, for packets that bypass it.
        INPUT,
        /// INPUT, for packets that may pass the original afterwards.
        INPUT_AGAIN
    }

    /// `sets` has the names of our copies of ipsets, by those of the originals.
    static RuleCopy of(FilterRule rule, Origin origin, Map<String, String> sets) {
        List<Option> copied = new ArrayList<>();
        List<Option> decided = new ArrayList<>();
        boolean isComplete = true;
        Option module = new Option(false, "-m", "");
        boolean hasModule = true;
        for (Option option : rule.conditions()) {
            boolean lacksSet = option.set().filter(set -> !sets.containsKey(set)).isPresent();
            if (lacksSet || isUnknown(option, module.value(), origin)) {
                isComplete = false;
            } else if (option.name().equals("-m")) {
                module = option;
                hasModule = false;
            } else if (isDecided(option, origin)) {
                decided.add(option);
            } else {
                copied.addAll(hasModule ? List.of(option) : List.of(module, option));
                hasModule = true;
            }
        }
        FirstPacket packet = origin == Origin.USER ? PortPath.ANY : PortPath.ANY.untranslated();
        return new RuleCopy(FilterRule.of(decided).matches(packet), copied, isComplete);
    }

    /// Whether a condition has the same result for all new connections to published ports.
    private static boolean isDecided(Option option, Origin origin) {
        return switch (option.name()) {
            case "--comment", "--ctstate", "--state", "--ctdir" -> true;
            case "-p" -> !option.value().matches("tcp|udp|sctp");
            case "-d", "-o", "--dst-type" -> origin == Origin.USER;
            case String _ -> false;
        };
    }

    /// A list of `recent` is shared with the original, so a packet must not pass both.
    private static boolean isUnknown(Option option, String module, Origin origin) {
        boolean countsTwice = origin != Origin.INPUT && module.equals("recent");
        boolean isPortable = option.name().matches("-[sf]")
                || PORTABLE.contains(module) && !option.name().equals("-m") && !countsTwice;
        return option.isTrait() && !isPortable
                || origin == Origin.USER && NOT_FOR_DOCKER.matcher(option.toString()).find();
    }
}
