package swarm.net.kernel;

import java.util.ArrayList;
import java.util.List;
import swarm.net.kernel.FilterRule.Option;

/// The conditions of one of the operator's rules, as they apply to the connections to one port.
///
/// @param mayMatch   false if the rule is for other packets
/// @param test       the conditions that the kernel can test before it translates the packet
/// @param isComplete false if the rule has further conditions, such as a rate or a mark
record RuleCopy(boolean mayMatch, FilterRule test, boolean isComplete) {
    /// These read only the packet, so a second test changes no counter.
    private static final List<String> COPIED = List.of("-i", "-s", "--src-range", "--src-type",
            "--sport", "--sports", "--mac-source", "--source-country", "--ctorigsrc",
            "--ctorigdst");
    /// The modules that test something even without an option.
    private static final List<String> BARE_MODULES = List.of("socket", "rpfilter");

    static RuleCopy of(FilterRule rule, FirstPacket packet) {
        List<Option> copied = new ArrayList<>();
        List<Option> decided = new ArrayList<>();
        boolean isComplete = true;
        List<Option> module = List.of();
        for (Option option : rule.conditions()) {
            if (isCopied(option, packet)) {
                copied.addAll(module);
                copied.add(option);
                module = List.of();
            } else if (isUnknown(option)) {
                isComplete = false;
            } else if (option.name().equals("-m")) {
                module = List.of(option);
            } else {
                decided.add(option);
            }
        }
        return new RuleCopy(FilterRule.of(decided).matches(packet), FilterRule.of(copied),
                isComplete);
    }

    private static boolean isCopied(Option option, FirstPacket packet) {
        return switch (option.name()) {
            case "-d" -> !packet.isForwarded();
            case "--match-set" -> option.value().endsWith(" src");
            case String name -> COPIED.contains(name);
        };
    }

    /// A rule that names the swarm's devices or addresses was not written for Docker's packet. One
    /// for 172.18.0.0/16 need not be: without `docker_gwbridge`, another network gets it.
    private static boolean isUnknown(Option option) {
        return switch (option.name()) {
            case "-m" -> BARE_MODULES.contains(option.value());
            case "-o" -> option.value().matches("(swarm|br-vx).*");
            case "-d" -> option.value().matches("240\\..*|172\\.18\\.0\\.[02]/.*");
            case String _ -> option.isTrait();
        };
    }
}
