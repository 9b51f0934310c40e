package run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The classes of a long run that are still to be run, the longest first.
///
/// The idea: runs in different worlds share one queue through a directory. A run takes a class by
/// creating a file with its name there. Since the short classes come last, the runs end together.
/// `longest.txt` has the order; the classes that it does not name follow.
final class ClassQueue {
    private final List<String> classes;
    private final Optional<Path> shared;

    ClassQueue(List<String> names, Optional<Path> shared) throws IOException {
        classes = new ArrayList<>(longestFirst(names));
        this.shared = shared;
    }

    static List<String> longestFirst(List<String> classes) throws IOException {
        Path order = TestPaths.dir().resolve("run", "longest.txt");
        List<String> longestLast = Files.readAllLines(order).reversed();
        return classes.stream().sorted(Comparator.<String>comparingInt(longestLast::indexOf)
                .reversed().thenComparing(Comparator.naturalOrder())).toList();
    }

    /// Returns the next class that no run has taken; empty if there is none.
    Optional<String> take() throws IOException {
        while (!classes.isEmpty()) {
            String name = classes.removeFirst();
            if (shared.isEmpty() || shared.get().resolve(name).toFile().createNewFile()) {
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }
}
