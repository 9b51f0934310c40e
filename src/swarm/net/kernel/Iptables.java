package swarm.net.kernel;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import swarm.core.model.Problem;
import swarm.runtime.Subprocess;

/// Runs `iptables-save` and `iptables-restore`, also for tables that these cannot list.
///
/// One rule that was written with `nft` hides its whole table: `iptables-save` leaves the table out
/// and succeeds. Then `nft` gives the names of the chains, and iptables lists them one by one. Of a
/// chain that iptables cannot list, only the jumps are known, with the kernel's handle in the place
/// of their match: `-A POSTROUTING handle 7 -j SWARM-NODE-MASQ`.
///
/// Owned by one thread.
final class Iptables {
    /// How long to wait for another program that changes the firewall, in s. Containers start only
    /// when this one has succeeded or failed.
    private static final String LOCK_WAIT = "--wait=30";
    /// In the output of `nft --handle list table`.
    private static final Pattern CHAIN =
            Pattern.compile("(?ms)^\tchain (\\S+) \\{.*?$(.*?)^\t}");
    private static final Pattern JUMP = Pattern.compile("jump (\\S+).* # (handle [0-9]+)");
    /// In the input of `iptables-restore`.
    private static final Pattern INSERTION =
            Pattern.compile("-I (\\S+)(?: [0-9]+)? (.*-j (\\S+))");
    private static final Pattern DELETION = Pattern.compile("-D (\\S+ handle [0-9]+) .*");

    /// The name of the program, and that of its address family in `nft`.
    private final String program;
    private final String family;
    /// The tables that were hidden at the last listing.
    private final TreeSet<String> hidden = new TreeSet<>();

    private Iptables(String program, String family) {
        this.program = program;
        this.family = family;
    }

    static Iptables forIpv4() {
        return new Iptables("iptables", "ip");
    }

    static Iptables forIpv6() {
        return new Iptables("ip6tables", "ip6");
    }

    Subprocess.Result save() throws IOException {
        return Command.run("", program + "-save");
    }

    /// Returns the rules in the form of `iptables-save`, from a run of that program.
    String complete(Subprocess.Result saved) throws IOException {
        hidden.clear();
        Ruleset.TABLES.stream().filter(table -> !saved.succeeded() || (saved.output()
                + saved.errors()).contains("`" + table + "' is incompatible")).forEach(hidden::add);
        StringBuilder text = new StringBuilder(saved.succeeded() ? saved.output() + "\n" : "");
        if (Subprocess.find("nft").isEmpty() || !saved.succeeded() && !usesNftables()) {
            return saved.orFail("cannot read the firewall");
        }
        for (String table : hidden) {
            text.append("*" + table + "\n" + list(table) + "COMMIT\n");
        }
        return text.toString();
    }

    private boolean usesNftables() throws IOException {
        return Command.run("", program, "--version").output().contains("nf_tables");
    }

    /// Returns what the last listing could not read; empty if it read everything.
    Optional<Problem> problem() {
        if (hidden.isEmpty() || Subprocess.find("nft").isPresent()) {
            return Optional.empty();
        }
        // The position of DOCKER-USER is unknown then.
        String bypass =
                hidden.contains("filter") ? ", and published ports may bypass DOCKER-USER" : "";
        return Optional.of(Problem.Kind.NETWORKS.of("cannot remove outdated firewall rules" + bypass
                + ": table " + hidden.first() + " has a rule that only nft can list")
                .withRemedy("Install the package nftables there."));
    }

    /// Lists the chains of a hidden table. iptables stops at each chain that it cannot list.
    private String list(String table) throws IOException {
        List<MatchResult> chains = CHAIN.matcher(Command.run("", "nft", "--handle", "list",
                "table", family, table).output()).results().toList();
        StringBuilder text = new StringBuilder();
        for (int next = 0; next < chains.size(); ) {
            for (String line : run("*" + table + "\n" + chains.stream().skip(next)
                    .map(chain -> "-S " + chain.group(1) + "\n").collect(Collectors.joining())
                    + "COMMIT\n").output().lines().toList()) {
                boolean begins = line.matches("-[NP] .*");
                text.append(begins ? ":" + line.substring("-N ".length()) + " -" : line)
                        .append('\n');
                next += begins ? 1 : 0;
            }
            if (next < chains.size()) {
                text.append(jumps(chains.get(next).group(1), chains.get(next).group(2)));
                next++;
            }
        }
        return text.toString();
    }

    /// Returns a line for each of the rules that `nft` has listed for a chain, so that positions
    /// can be counted. A last placeholder marks the chain, whose jumps have lost their matches.
    private static String jumps(String chain, String rules) {
        StringBuilder text = new StringBuilder(":" + chain + " -\n");
        rules.lines().filter(rule -> rule.contains(" # handle "))
                .forEach(rule -> text.append("-A " + chain + arguments(rule) + "\n"));
        return text + "-A " + chain + " -m nft\n";
    }

    /// Returns a rule of `nft` in the syntax of iptables; a placeholder if it is not a jump.
    private static String arguments(String rule) {
        Matcher jump = JUMP.matcher(rule);
        if (!jump.find()) {
            return " -m nft";
        }
        String target = jump.group(1);
        return (target.matches(Ruleset.NAME) ? " " + jump.group(2) : "") + " -j " + target;
    }

    /// Applies the input of `iptables-restore --noflush`, which was made from the last listing.
    Subprocess.Result restore(String changes) throws IOException {
        if (changes.isEmpty() || hidden.isEmpty()) {
            return changes.isEmpty() ? Subprocess.Result.NOTHING : run(changes);
        }
        StringBuilder rest = new StringBuilder();
        for (String part : changes.split("(?<=\nCOMMIT\n)")) {
            List<String> lines = new ArrayList<>(part.lines().toList());
            String table = lines.getFirst().substring(1);
            if (hidden.contains(table)) {
                keepPresentJumps(table, lines);
                deleteByHandle(table, lines);
            }
            lines.forEach(line -> rest.append(line).append('\n'));
        }
        return run(rest.toString());
    }

    /// Drops the insertion of each jump that the kernel has, and the deletion of its last copy.
    /// iptables can test for a rule in a chain that it cannot list.
    private void keepPresentJumps(String table, List<String> lines) throws IOException {
        for (String line : List.copyOf(lines)) {
            Matcher jump = INSERTION.matcher(line);
            if (jump.matches() && run("*" + table + "\n-C " + jump.group(1) + " " + jump.group(2)
                    + "\nCOMMIT\n").succeeded()) {
                lines.remove(line);
                lines.reversed().stream().filter(other -> other.endsWith(" -j " + jump.group(3))
                        && other.startsWith("-D " + jump.group(1) + " handle ")).findFirst()
                        .ifPresent(lines::remove);
            }
        }
    }

    /// Has `nft` delete the jumps whose match is unknown, and drops their lines.
    private void deleteByHandle(String table, List<String> lines) throws IOException {
        String commands = lines.stream().map(DELETION::matcher).filter(Matcher::matches)
                .map(jump -> "delete rule " + family + " " + table + " " + jump.group(1) + "\n")
                .collect(Collectors.joining());
        if (lines.removeIf(DELETION.asMatchPredicate())) {
            Command.run(commands, "nft", "--file", "-").orFail("cannot remove a firewall rule");
        }
    }

    private Subprocess.Result run(String commands) throws IOException {
        return Command.run(commands, program + "-restore", "--noflush", LOCK_WAIT);
    }
}
