package swarm.net.kernel;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/// Chains of iptables that are ours, and the rules of the built-in chains that jump into them.
///
/// A chain is replaced as a whole, so a change takes effect at once. Chains that have not changed
/// are not written: the kernel needs half a second for the rules of 10,000 tasks. `iptables-save`
/// prints rules otherwise than they were written, so the first rule of a chain gets a digest of all
/// as its comment. That shows a chain that was restored from an older copy.
///
/// The rules of services and ports are in blocks. A block is built and compared again only if its
/// source has changed, and a packet passes only the rules of its own block.
final class Ruleset {
    /// In the order of writing: a packet is admitted before it is translated, and translated by the
    /// new rules before its zone changes.
    static final List<String> TABLES = List.of("filter", "mangle", "nat", "raw");
    /// The chain that forwarded packets enter only when they have passed DOCKER-USER.
    static final String AFTER_USER = "SWARM-NODE-FORWARD";
    /// The name of one of our chains. Its beginning names the owner: a network, or a part of the
    /// node.
    static final String NAME =
            "(?<name>(?<owner>SWARM-(?:[0-9]+|NODE|LAN|CLOSE[0-9a-f]+))(?:-\\S*)?)";
    private static final Pattern CHAIN = Pattern.compile(":" + NAME + " .*");
    private static final Pattern RULE = Pattern.compile("-A " + NAME + " (?<rule>.*)");
    private static final Pattern JUMP =
            Pattern.compile("-A (?<from>[A-Z]+) (?<match>.*?) ?-j " + NAME);
    private static final Pattern DIGEST = Pattern.compile("--comment \"?(\\w+)");

    private final TreeMap<Chain, List<String>> chains =
            new TreeMap<>(Comparator.comparing(Chain::table).thenComparing(Chain::name));
    private final List<Jump> jumps = new ArrayList<>();

    /// By name.
    private final TreeMap<String, Block> blocks = new TreeMap<>();

    /// Chains that depend on nothing but `source`.
    private record Block(Object source, Ruleset rules) { }

    private record Chain(String table, String name) { }

    /// A rule of a built-in chain. `match` is written as `iptables-save` prints it.
    private record Jump(String from, String match, Chain to) {
        boolean isAfterUser() {
            return to.name().equals(AFTER_USER);
        }

        String text(String position) {
            return from + position + (match.isEmpty() ? "" : " " + match) + " -j " + to.name();
        }
    }

    /// Returns the rules of a chain, to which the caller adds. Creates the chain if it is new.
    List<String> chain(String table, String name) {
        return chains.computeIfAbsent(new Chain(table, name), _ -> new ArrayList<>());
    }

    /// Like [#chain], and sends the packets of a built-in chain into it that meet `match`.
    List<String> enter(String table, String from, String match, String name) {
        jumps.add(new Jump(from, match, new Chain(table, name)));
        return chain(table, name);
    }

    /// Adds a block. It is that of `before` if the source is the same. Otherwise `build` makes it,
    /// from rules that contain its earlier chains.
    void block(String name, Object source, Ruleset before, UnaryOperator<Ruleset> build) {
        Optional<Block> last = Optional.ofNullable(before.blocks.get(name));
        blocks.put(name, last.filter(its -> its.source().equals(source)).orElseGet(
                () -> new Block(source, build.apply(last.map(Block::rules).orElse(before)))));
    }

    /// Returns the rules of a chain that is not in a block; none if there is no such chain.
    List<String> rules(String table, String name) {
        return chains.getOrDefault(new Chain(table, name), List.of());
    }

    boolean isEmpty() {
        return chains.isEmpty();
    }

    /// Whether these rules have all chains and jumps of others. The matches of jumps are ignored,
    /// because iptables cannot list them beside rules of `nft`.
    boolean contains(Ruleset other) {
        if (other == this) {
            return true;
        }
        boolean hasJumps = other.jumps.stream().allMatch(wanted -> jumps.stream().anyMatch(
                jump -> jump.from().equals(wanted.from()) && jump.to().equals(wanted.to())));
        return hasJumps && other.without(this).chains.entrySet().stream()
                .allMatch(chain -> has(chain.getKey(), chain.getValue()));
    }

    /// Returns the rules of several owners as one set.
    static Ruleset union(Collection<Ruleset> parts) {
        Ruleset all = new Ruleset();
        for (Ruleset part : parts) {
            all.chains.putAll(part.chains);
            all.jumps.addAll(part.jumps);
            all.blocks.putAll(part.blocks);
        }
        return all;
    }

    /// Returns our rules in the output of `iptables-save`, by the first chain of their owner.
    static TreeMap<String, Ruleset> parse(String saved) {
        TreeMap<String, Ruleset> owners = new TreeMap<>();
        Function<Matcher, Ruleset> owner =
                line -> owners.computeIfAbsent(line.group("owner"), _ -> new Ruleset());
        String table = "";
        for (String text : saved.lines().toList()) {
            Matcher line = CHAIN.matcher(text);
            if (text.startsWith("*")) {
                table = text.substring(1);
            } else if (line.matches()) {
                owner.apply(line).chain(table, line.group("name"));
            } else if (line.usePattern(RULE).matches()) {
                owner.apply(line).chain(table, line.group("name")).add(line.group("rule"));
            } else if (line.usePattern(JUMP).matches()) {
                owner.apply(line).enter(table, line.group("from"), line.group("match"),
                        line.group("name"));
            }
        }
        return owners;
    }

    /// Returns the input of `iptables-restore --noflush` that changes the rules from `before` to
    /// these. New jumps come first in their chains, before those of the engine and of the host's
    /// firewall. Only that to [#AFTER_USER] gets the position `forward`, before others shift it.
    String changes(Ruleset before, int forward) {
        return without(before).changesOfChains(before.without(this), forward);
    }

    /// Returns these rules without the blocks that `other` has too, and the others as plain chains.
    private Ruleset without(Ruleset other) {
        Ruleset plain = new Ruleset();
        plain.chains.putAll(chains);
        plain.jumps.addAll(jumps);
        blocks.forEach((name, block) -> {
            if (other.blocks.get(name) != block) {
                plain.chains.putAll(block.rules().chains);
            }
        });
        return plain;
    }

    private String changesOfChains(Ruleset before, int forward) {
        StringBuilder text = new StringBuilder();
        for (String table : TABLES) {
            List<Chain> changed = chains.keySet().stream().filter(chain ->
                    chain.table().equals(table) && !before.has(chain, chains.get(chain))).toList();
            List<Chain> gone = before.chains.keySet().stream().filter(chain ->
                    chain.table().equals(table) && !chains.containsKey(chain)).toList();
            List<String> lines = new ArrayList<>();
            Stream.concat(changed.stream(), gone.stream())
                    .forEach(chain -> lines.add(":" + chain.name() + " -"));
            changed.forEach(chain -> append(chain, lines));
            List<Jump> added = jumpsBeyond(before, table).toList();
            added.stream().filter(Jump::isAfterUser)
                    .forEach(jump -> lines.add("-I " + jump.text(" " + forward)));
            added.stream().filter(jump -> !jump.isAfterUser())
                    .forEach(jump -> lines.add("-I " + jump.text("")));
            before.jumpsBeyond(this, table).forEach(jump -> lines.add("-D " + jump.text("")));
            gone.forEach(chain -> lines.add("-X " + chain.name()));
            if (!lines.isEmpty()) {
                text.append("*" + table + "\n" + String.join("\n", lines) + "\nCOMMIT\n");
            }
        }
        return text.toString();
    }

    private boolean has(Chain chain, List<String> wanted) {
        List<String> there = chains.getOrDefault(chain, List.of());
        if (there.equals(wanted) || there.size() != wanted.size()) {
            return chains.containsKey(chain) && there.size() == wanted.size();
        }
        Matcher comment = DIGEST.matcher(there.getFirst());
        return comment.find() && comment.group(1).equals(digest(wanted));
    }

    static String digest(List<String> rules) {
        CRC32 sum = new CRC32();
        sum.update(String.join("\n", rules).getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(sum.getValue());
    }

    private void append(Chain chain, List<String> lines) {
        String comment = "-m comment --comment " + digest(chains.get(chain)) + " ";
        for (String rule : chains.get(chain)) {
            lines.add("-A " + chain.name() + " " + comment + rule);
            comment = "";
        }
    }

    /// Returns the jumps that `other` lacks, and the copies of a jump that it has less often.
    private Stream<Jump> jumpsBeyond(Ruleset other, String table) {
        List<Jump> beyond = new ArrayList<>(jumps);
        other.jumps.forEach(beyond::remove);
        return beyond.stream().filter(jump -> jump.to().table().equals(table));
    }
}
