package swarm.net.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import swarm.core.model.Problem;
import swarm.core.routes.RouteTables;

/// The input chains of one of the operator's tables of nftables, with all chains, sets and other
/// objects that they name. The copy has these chains at the hook `prerouting`, so the kernel reads
/// the rules, and this class does not.
///
/// @param name    family and name, `inet filter`
/// @param objects their text, as `nft` lists it
record NftTable(String name, String objects) {
    static final String HOOK = "type filter hook input ";
    /// A chain, a set or another object of a table. The group is its name.
    private static final Pattern OBJECT = Pattern.compile("(?ms)^\t(?:\\w+ )+(\\S+) \\{$.*?^\t}\n");
    /// Our jumps, and the size of a set, which newer versions of `nft` list as a comment.
    private static final Pattern IGNORED =
            Pattern.compile("(?m)^.*\\sjump " + Ruleset.NAME + "\n|\t# count \\d+$");
    private static final Pattern WORD = Pattern.compile("[\\w./-]+");
    /// The statements that a copy changes. Quoted text is the group.
    private static final Pattern REPLACED = Pattern.compile("(\"[^\"\n]*\")|(?<=[\t ])"
            + "(?:(?:meta|ct) mark set|reject(?: with \\w+ (?:type )?\\S+)?)(?=\\s)");
    /// A set whose members may expire. The groups are its head and its members.
    private static final Pattern EXPIRING =
            Pattern.compile("(?ms)^(\t\t(?:flags \\S*)?timeout\\b[^{}]*\\{)(.*)");
    /// A member of a set or a map. The groups are its key with options, and its value and end.
    private static final Pattern MEMBER =
            Pattern.compile("((?:\"[^\"]*\"|[^\",])+?)((?: : [^,]+?)?(?:,| }\n))");
    /// A statement that adds a member without a timeout of its own. The group is the set.
    private static final Pattern ADDITION =
            Pattern.compile("\\b(?:add|update) @(\\S+) \\{(?![^}]* timeout )");
    private static final Pattern INPUT = Pattern.compile(HOOK + "priority (-?\\d+);(.*)");
    /// How `nft` lists a match of iptables that it cannot translate.
    private static final String UNTRANSLATED = "(?m)^[^\"\n]*(#|\\bxt \\w+ )";
    /// That of the last input chain: after the marks of `mangle`, and before [#RESTORE].
    private static final int PRIORITY = -102;
    /// The chains that a copy has in addition.
    private static final String GATE = PortRules.OWNER + "-GATE";
    private static final String PORTS = PortRules.OWNER + "-PORTS";
    /// The `meta priority` of a packet whose marks a copy may have changed, until [#RESTORE].
    private static final String MARKED = "5300:1";
    /// An input chain runs after the routing, so its marks are only for the copies. The marks of a
    /// packet and of its connection are saved before all copies, and restored after them.
    private static final String RESTORE = """
            map OURS-META { typeof ct id : meta mark; size 65535; flags dynamic,timeout; }
            map OURS-CT { typeof ct id : ct mark; size 65535; flags dynamic,timeout; }
            chain OURS-SAVE { type filter hook prerouting priority FIRST; jump OURS-GATE
              meta mark != 0 add @OURS-META { ct id timeout 1s : meta mark }
              ct mark != 0 add @OURS-CT { ct id timeout 1s : ct mark }
            }
            chain OURS-RESTORE { type filter hook prerouting priority LAST; jump OURS-GATE
              meta priority != MARKED accept; meta priority set none
              meta mark set 0 meta mark set ct id map @OURS-META
              ct mark set 0 ct mark set ct id map @OURS-CT
            }
            """.replace("OURS", PortRules.OWNER).replace("MARKED", MARKED)
            .replace("LAST", "" + (PRIORITY + 1));

    /// Reads the output of `nft --stateless --numeric-priority list table`, for these input chains.
    static NftTable parse(String name, String listed, List<String> chains) {
        List<MatchResult> all =
                OBJECT.matcher(IGNORED.matcher(listed).replaceAll("")).results().toList();
        Set<String> named = new TreeSet<>(listed.contains("\tflags dormant") ? List.of() : chains);
        List<MatchResult> kept = new ArrayList<>();
        for (int before = -1; before < kept.size(); ) {
            before = kept.size();
            for (MatchResult object : all) {
                boolean isOtherHook = object.group().matches("(?s)\tchain .*\ttype \\w+ hook .*")
                        && !chains.contains(object.group(1));
                if (named.contains(object.group(1)) && !isOtherHook && !kept.contains(object)) {
                    kept.add(object);
                    WORD.matcher(object.group()).results().forEach(word -> named.add(word.group()));
                }
            }
        }
        return new NftTable(name, all.stream().filter(kept::contains).map(MatchResult::group)
                .map(NftTable::withLastingMembers).collect(Collectors.joining()));
    }

    /// Returns an object whose members do not expire. The listing does not show that a member was
    /// renewed, but it shows when the member is gone. Of two timeouts, `nft` takes the last.
    private static String withLastingMembers(String object) {
        return EXPIRING.matcher(object).replaceFirst(set -> "$1" + Matcher.quoteReplacement(
                MEMBER.matcher(set.group(2)).replaceAll("$1 timeout 3650d$2")));
    }

    boolean mayDrop() {
        return has("\\b(drop|reject|queue|xt)\\b|#");
    }

    boolean testsMark() {
        return mayDrop() && has("\\bmark (?!set )");
    }

    /// Returns whether these rules may decide with a mark that `other` sets.
    boolean needs(NftTable other) {
        return testsMark() && other.has("\\bmark set ");
    }

    /// Returns the notice for a table that closes all ports but some. Only the kernel knows which.
    Optional<Problem> notice() {
        boolean isFirewalld = name.equals("inet firewalld");
        String remedy = !isFirewalld ? "accept it in the input chain"
                : "run `firewall-cmd --permanent --add-port=PORT/tcp; firewall-cmd --reload`";
        return Optional.of(Problem.Kind.CLOSED_PORTS.of("the table " + name + " closes each "
                + "published port that it does not allow").withRemedy("To open one, " + remedy
                + " there.")).filter(_ -> isFirewalld || objects.contains(" policy drop;"));
    }

    /// Returns why the table cannot be copied; empty if it can.
    Optional<String> obstacle() {
        if (has(UNTRANSLATED)) {
            return Optional.of("it mixes rules of nft and of iptables");
        }
        // The operator could not lift a ban that only the copy has.
        return ADDITION.matcher(objects).results().map(addition -> addition.group(1))
                .filter(set -> has("(?<!add|update|delete) @" + Pattern.quote(set) + "\\s"))
                .filter(set -> !has(" " + Pattern.quote(set) + " \\{\n[^{}]*\ttimeout "))
                .map(set -> "a rule adds to the set " + set + " without a timeout").findFirst();
    }

    private boolean has(String pattern) {
        return Pattern.compile(pattern).matcher(objects).find();
    }

    /// Returns a table that applies these rules to other machines' new connections to some ports.
    /// Its chains keep their place among those of `all` tables, of which the first runs last.
    NftTable copy(List<RouteTables.Port> ports, PortRules.Host host, List<NftTable> all) {
        List<String> gate = new ArrayList<>(List.of("chain " + GATE + " {",
                "ct state != new accept", "fib daddr type != local accept",
                link("-i lo") + "accept", link("-i " + PortTunnel.DEVICE) + "accept"));
        host.outside().forEach(match -> gate.add(link(match) + "goto " + PORTS));
        host.inside().forEach(match -> gate.add(link(match) + "accept"));
        gate.add("goto " + PORTS + "\n}\nchain " + PORTS + " {");
        ports.stream().filter(port -> port.subnet().isEmpty() || !name.startsWith("ip6 "))
                .forEach(port -> gate.add(port.subnet().map(its -> "ip daddr " + its + " ")
                        .orElse("") + port.protocol() + " dport " + port.number() + " return"));
        gate.add("accept\n}\n" + (!has("\\bmark set ") ? ""
                : RESTORE.replace("FIRST", "" + (PRIORITY - priorities(all).count()))));
        String rules = REPLACED.matcher(objects)
                .replaceAll(found -> found.group(1) == null ? replaced(found.group()) : "$1");
        return new NftTable(name, String.join("\n", gate) + INPUT.matcher(rules).replaceAll(
                chain -> "type filter hook prerouting priority "
                        + (PRIORITY - chainsAfter(chain, all)) + ";$2\njump " + GATE));
    }

    private String replaced(String statement) {
        return statement.startsWith("reject") ? drop(statement)
                : "meta priority set " + MARKED + " " + statement;
    }

    /// Returns the statement that replaces a `reject`, which is not valid at that hook before Linux
    /// 5.11. Its reply may limit it to one family.
    private String drop(String reject) {
        String test = reject.contains(" icmp ") ? "meta nfproto ipv4 "
                : reject.contains(" icmpv6 ") ? "meta nfproto ipv6 " : "";
        return name.startsWith("inet ") ? test + "drop" : "drop";
    }

    /// Of two chains with one priority, that of the earlier table in `all` runs last.
    private long chainsAfter(MatchResult chain, List<NftTable> all) {
        long priority = Long.parseLong(chain.group(1));
        return priorities(all).filter(other -> other > priority).count()
                + priorities(all.subList(0, all.indexOf(this))).filter(older -> older == priority)
                        .count();
    }

    private static LongStream priorities(List<NftTable> tables) {
        return tables.stream().flatMap(table -> INPUT.matcher(table.objects).results())
                .mapToLong(chain -> Long.parseLong(chain.group(1)));
    }

    /// Translates a match of iptables for an interface.
    private static String link(String match) {
        return "iifname \"" + match.substring("-i ".length()).replace('+', '*') + "\" ";
    }
}
