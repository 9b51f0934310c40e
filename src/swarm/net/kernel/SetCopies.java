package swarm.net.kernel;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import swarm.runtime.Subprocess;

/// Our copies of the ipsets that the operator's rules use. A rule keeps its set in use, so with the
/// original in one of our rules the operator could not destroy it and make it anew.
///
/// Owned by one thread.
final class SetCopies {
    /// A copy in one of our rules.
    private static final Pattern USED =
            Pattern.compile("(?m)^-A SWARM-.* --match-set (swarm-[0-9a-f]{1,8}) ");
    /// The name in a line of `ipset save`.
    private static final Pattern SAVED_NAME = Pattern.compile("(?m)(?<=^create |^add )\\S+");

    /// The copies that exist, each with its original as last saved; empty if that is unknown.
    private final TreeMap<String, String> copies = new TreeMap<>();
    /// The last result of [#refresh].
    private Map<String, String> wanted = new TreeMap<>();

    /// Takes a listing of all rules, which may have the copies of an earlier daemon. Returns it.
    String onListed(String rules) {
        USED.matcher(rules).results().forEach(set -> copies.putIfAbsent(set.group(1), ""));
        return rules;
    }

    /// Gives the copies the members of their originals. Returns the names of the copies by those of
    /// the originals, without the sets that cannot be copied.
    Map<String, String> refresh(List<String> originals) throws IOException {
        wanted = new TreeMap<>();
        for (String original : Subprocess.find("ipset").isEmpty() ? List.<String>of() : originals) {
            String saved = Command.run("", "ipset", "save", original).output();
            String creation = saved.lines().findFirst().orElse("");
            // A set of another type or family cannot take the place of a copy that is in use.
            String copy = "swarm-" + Ruleset.digest(List.of(creation.replaceFirst(
                    "(create \\S+ \\S+( family \\S+)?).*", "$1")));
            // The copy of a list would hold the operator's sets, which are its members.
            boolean isCopyable = creation.startsWith("create ") && !creation.contains(" list:set");
            if (isCopyable && (saved.equals(copies.get(copy)) && exists(copy)
                    || replace(copy, creation, saved))) {
                copies.put(copy, saved);
                wanted.put(original, copy);
            }
        }
        return wanted;
    }

    /// `ipset destroy` without a name also destroys a copy, if a reload has removed our rules.
    private static boolean exists(String copy) throws IOException {
        return Command.run("", "ipset", "list", "-name", copy).succeeded();
    }

    /// Fills a second set and swaps the two, so that no packet meets a part of the members. The
    /// first two commands fail harmlessly if the copy exists, and if no crash has left that set.
    private static boolean replace(String copy, String creation, String saved) throws IOException {
        String next = copy + "-next";
        Command.run(SAVED_NAME.matcher(creation).replaceAll(copy) + "\n", "ipset", "restore");
        Command.run("", "ipset", "destroy", next);
        return Command.run(SAVED_NAME.matcher(saved).replaceAll(next) + "\nswap " + next + " "
                + copy + "\ndestroy " + next + "\n", "ipset", "restore").succeeded();
    }

    /// Destroys the copies that are no longer wanted. The kernel refuses that while a rule has one.
    void destroyUnused() throws IOException {
        for (String copy : List.copyOf(copies.keySet())) {
            if (!wanted.containsValue(copy)
                    && (Command.run("", "ipset", "destroy", copy).succeeded() || !exists(copy))) {
                copies.remove(copy);
            }
        }
    }
}
