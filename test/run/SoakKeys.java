package run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sim.Detector;
import sim.Mutants;

/// The keys of the soak's results: each is a hash of the files on which its item depends.
///
/// The idea: a class uses the test sources that its code names, and those that they name. It reads
/// a page if one of them has the page's path or its folder, or runs `make`, which installs the
/// manual. So a test must not compute the path of a page.
final class SoakKeys {
    private static final List<String> TREE =
            List.of("Makefile", "README.md", "examples", "man", "src", "test");
    /// The files that count only for the items that name them.
    private static final Pattern ONLY_IF_NAMED =
            Pattern.compile(".*\\.md|test/.*(Test|Slow|Soak)\\.java|test/sim/mutants\\.txt");
    private static final Pattern MAKE = Pattern.compile("make(\", \"| )-C");
    private static final List<String> PLANTING =
            List.of("sim.Mutants", "sim.MutantVerdict", "sim.Detector");
    private static final int DIGITS = 10;

    /// The hash of each file, by its path from the root.
    private final TreeMap<String, String> hashes = new TreeMap<>();
    /// The Java sources of `test`, without their comments.
    private final TreeMap<String, String> sources = new TreeMap<>();
    /// The results of `namedBy` so far.
    private final TreeMap<String, List<String>> named = new TreeMap<>();

    SoakKeys(Path root) throws IOException {
        for (String top : TREE) {
            try (Stream<Path> files = Files.walk(root.resolve(top))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String path = root.relativize(file).toString();
                    String content = Files.readString(file, ISO_8859_1);
                    hashes.put(path, hash(content));
                    if (path.matches("test/.*\\.java")) {
                        sources.put(path, content.replaceAll("(?m)^ *//.*", ""));
                    }
                }
            }
        }
    }

    /// Returns a hexadecimal hash of the product's code.
    String ofProduct() {
        return hash(common().filter(path -> path.startsWith("src/")).toList());
    }

    /// Returns the key of an item that runs this class.
    String ofRun(String className) {
        Set<String> files = usedBy(List.of(className));
        common().forEach(files::add);
        return hash(files);
    }

    /// Returns the key of a planted bug: its block, the files that it edits, and its detector.
    String ofBug(Mutants.Mutant bug) {
        Set<String> files = usedBy(Detector.classes(bug.detector()));
        bug.edits().forEach(edit -> files.add(edit.file()));
        PLANTING.forEach(name -> files.add(sourceOf(name)));
        return hash(bug + hash(files));
    }

    private Stream<String> common() {
        return hashes.keySet().stream().filter(path -> !ONLY_IF_NAMED.matcher(path).matches());
    }

    private Set<String> usedBy(List<String> classes) {
        Set<String> used = new TreeSet<>();
        Deque<String> next = new ArrayDeque<>(classes.stream().map(SoakKeys::sourceOf).toList());
        while (!next.isEmpty()) {
            String path = next.pop();
            if (used.add(path) && sources.containsKey(path)) {
                next.addAll(named.computeIfAbsent(path, this::namedBy));
            }
        }
        return used;
    }

    private List<String> namedBy(String source) {
        String code = sources.get(source);
        Set<String> words = new TreeSet<>(List.of(code.split("\\W+")));
        boolean runsMake = MAKE.matcher(code).find();
        return hashes.keySet().stream().filter(path -> {
            String folder = folder(path);
            String name = path.substring(path.lastIndexOf('/') + 1);
            if (path.endsWith(".java")) {
                String type = name.replace(".java", "");
                return sources.containsKey(path) && words.contains(type)
                        && (folder.equals(folder(source)) || code.contains(classOf(path)));
            }
            if (path.startsWith("test/")) {
                return code.contains(path.endsWith(".md") ? path : name + '"');
            }
            boolean listsFolder = !folder.isEmpty() && code.contains('"' + folder + '"');
            return code.contains(path) || listsFolder || runsMake && folder.equals("man");
        }).toList();
    }

    private static String folder(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    private static String sourceOf(String className) {
        return "test/" + className.replace('.', '/') + ".java";
    }

    private static String classOf(String source) {
        return source.replaceAll("^test/|\\.java$", "").replace('/', '.');
    }

    private String hash(Collection<String> paths) {
        return hash(paths.stream().map(path -> path + " " + hashes.get(path)).toList().toString());
    }

    private static String hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString().replace("-", "")
                .substring(0, DIGITS);
    }
}
