package swarm.net.kernel;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import swarm.core.model.Problem;
import swarm.runtime.Subprocess;

/// Our copies of the ipsets that the operator's rules use. A rule keeps its set in use, so with the
/// original in one of our rules the operator could not destroy it and make it anew.
///
/// Owned by one thread.
final class SetCopies {
    private static final String PREFIX = "swarm-";
    private static final String OPTION = "--match-set ";
    private static final Pattern NAME = Pattern.compile(OPTION + "(\\S+)");
    /// The name in a line of `ipset save`.
    private static final Pattern SAVED_NAME = Pattern.compile("(?m)(?<=^create |^add )\\S+");

    /// The operator's sets in the last listing, by the names of their copies.
    private final TreeMap<String, String> originals = new TreeMap<>();
    /// The copies that exist, each with its original as last saved; empty if that is unknown.
    private final TreeMap<String, String> copies = new TreeMap<>();
    /// Why a copy is missing or outdated; empty if none is.
    private Optional<Problem> problem = Optional.empty();

    /// Returns the conditions of a rule with our copies in place of its sets.
    static String inCopies(String match) {
        return NAME.matcher(match).replaceAll(set -> OPTION + copyName(set.group(1)));
    }

    private static String copyName(String original) {
        CRC32 checksum = new CRC32();
        checksum.update(original.getBytes(StandardCharsets.UTF_8));
        return PREFIX + Long.toHexString(checksum.getValue());
    }

    /// Takes a listing of all rules, and gives the copies in them the members of their originals.
    void onListed(String rules) {
        List<String> sets = names(rules);
        originals.clear();
        problem = Optional.empty();
        sets.stream().filter(set -> !set.startsWith(PREFIX))
                .forEach(set -> originals.put(copyName(set), set));
        sets.stream().filter(set -> set.startsWith(PREFIX)).forEach(copy -> {
            copies.putIfAbsent(copy, "");
            refresh(copy);
        });
    }

    /// Makes the copies that new rules need. Returns the rules, with the original for each copy
    /// that cannot be made: the port must close in any case.
    String prepare(String rules) {
        names(rules).forEach(this::refresh);
        return NAME.matcher(rules)
                .replaceAll(set -> Matcher.quoteReplacement(OPTION + usable(set.group(1))));
    }

    private String usable(String copy) {
        return copies.containsKey(copy) ? copy : originals.getOrDefault(copy, copy);
    }

    /// Destroys the copies that no rule uses. The kernel refuses that for the others.
    void destroyUnused() throws IOException {
        for (String copy : List.copyOf(copies.keySet())) {
            if (Command.run("", "ipset", "destroy", copy).succeeded()) {
                copies.remove(copy);
            }
        }
    }

    Optional<Problem> problem() {
        return problem;
    }

    private void refresh(String copy) {
        if (!originals.containsKey(copy)) {
            return;
        }
        String failure = "cannot copy the ipset " + originals.get(copy);
        try {
            String saved = Command.run("", "ipset", "save", originals.get(copy)).orFail(failure);
            if (!saved.equals(copies.get(copy))) {
                replace(copy, saved).orFail(failure);
                copies.put(copy, saved);
            }
        } catch (IOException failed) {
            problem = Optional.of(Problem.Kind.NETWORKS.of(failed.getMessage()).withRemedy(
                    "Install the package ipset there, or rename a set that has a new type."));
        }
    }

    /// Fills a second set and swaps the two, so that no packet meets a part of the members. The
    /// first two commands fail harmlessly if the copy exists, and if no crash has left that set.
    private static Subprocess.Result replace(String copy, String saved) throws IOException {
        String next = copy + "-next";
        String creation = saved.lines().findFirst().orElse("");
        Command.run(SAVED_NAME.matcher(creation).replaceAll(copy) + "\n", "ipset", "restore");
        Command.run("", "ipset", "destroy", next);
        return Command.run(SAVED_NAME.matcher(saved).replaceAll(next) + "\nswap " + next + " "
                + copy + "\ndestroy " + next + "\n", "ipset", "restore");
    }

    private static List<String> names(String rules) {
        return NAME.matcher(rules).results().map(set -> set.group(1)).distinct().toList();
    }
}
