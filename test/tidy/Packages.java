package tidy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The dependencies that `packages.txt` allows. A unit is a package, or a
/// class of the root package.
final class Packages {
    /// The units that every package may use.
    private static final Set<String> COMMON = Set.of("runtime", "Program");

    private final Map<String, Set<String>> mayUse = new TreeMap<>();
    private final Set<String> pure = new TreeSet<>();

    static Packages read(Path file) throws IOException {
        return new Packages(Files.readAllLines(file));
    }

    Packages(List<String> lines) {
        for (String line : lines) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            String unit = line.substring(0, line.indexOf(':'));
            Set<String> uses = new TreeSet<>();
            for (String word : line.substring(line.indexOf(':') + 1).trim().split("\\s+")) {
                if (word.equals("pure")) {
                    pure.add(unit);
                } else {
                    uses.add(word);
                }
            }
            mayUse.put(unit, uses);
        }
    }

    /// The unit of a class: `core.raft` for `swarm.core.raft.Raft$1`, `Main` for `swarm.Main`.
    static String unit(String className) {
        String inside = Edges.outermost(className).substring("swarm.".length());
        int dot = inside.lastIndexOf('.');
        return dot < 0 ? inside : inside.substring(0, dot);
    }

    boolean known(String unit) {
        return mayUse.containsKey(unit) || COMMON.contains(unit);
    }

    /// Whether the unit is in the folder `core`, where no class may be an edge.
    static boolean core(String unit) {
        return unit.split("\\.")[0].equals("core");
    }

    boolean pure(String unit) {
        return core(unit) || pure.contains(unit);
    }

    boolean allows(String from, String target) {
        String to = unit(target);
        String name = Edges.outermost(target).substring("swarm.".length());
        if (from.equals(to) || COMMON.contains(to)) {
            return true;
        }
        Set<String> uses = mayUse.getOrDefault(from, Set.of());
        return uses.contains(to) || uses.contains(name)
                || uses.contains(to.split("\\.")[0] + ".*");
    }
}
