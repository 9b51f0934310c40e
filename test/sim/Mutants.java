package sim;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import run.Argument;
import run.TestPaths;

/// `make mutants`: tests the oracles. Plants each bug of mutants.txt, one at a time, in a copy of
/// the sources, compiles it, and runs its [Detector]. A bug that survives is a gap in the tests. A
/// bug whose lines are no longer in the sources is an error, even if it was not selected.
///
/// The mutated classes have a class loader of their own, which is searched before the others. The
/// daemons that a test starts run a copy of the jar with these classes.
public final class Mutants {
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private static final String JAR_PROPERTY = "swarm.jar";
    private static final String JAR = System.getProperty(JAR_PROPERTY);

    private static final String DETECTED_BY = "by ";

    /// The change of one file.
    public record Edit(String file, String removed, String added) {}

    /// One planted bug, and the name of its [Detector].
    public record Mutant(String name, String detector, List<Edit> edits) {}

    private final Path root;
    private final Path work;

    private Mutants(Path root, Path work) {
        this.root = root;
        this.work = work;
    }

    /// Plants the mutant with the given name, or else those whose names contain it.
    public static void main(String[] args) throws Exception {
        Path tests = TestPaths.dir();
        List<Mutant> all = all(tests);
        Argument name = Argument.of("NAME", args, 0);
        List<Mutant> chosen = all.stream().filter(each -> each.name.equals(name.word())).toList();
        if (chosen.isEmpty()) {
            chosen = all.stream().filter(each -> each.name.contains(name.word())).toList();
        }
        if (chosen.isEmpty()) {
            name.refuse("a part of a planted bug's name in test/sim/mutants.txt");
        }
        Path work = Files.createTempDirectory("mutants");
        int survivors;
        try {
            survivors = new Mutants(tests.toAbsolutePath().getParent(), work).survivors(chosen);
        } finally {
            remove(work);
        }
        System.exit(survivors == 0 ? 0 : 1);
    }

    /// Returns all planted bugs. Each must match exactly one place in the sources.
    public static List<Mutant> all(Path tests) throws IOException {
        List<Mutant> all = parse(Files.readString(tests.resolve("sim/mutants.txt")));
        for (Mutant mutant : all) {
            for (Edit edit : mutant.edits) {
                apply(Files.readString(tests.resolveSibling(edit.file)), edit, mutant.name);
            }
        }
        return all;
    }

    private int survivors(List<Mutant> mutants) throws Exception {
        int survivors = 0;
        for (Mutant mutant : mutants) {
            Path classes = Files.createTempDirectory(work, "classes");
            compile(plant(mutant), classes);
            try (URLClassLoader mutated = loaderWith(classes)) {
                MutantVerdict verdict = MutantVerdict.of(
                        trials(mutant.detector, mutated, jarWith(classes).toString()),
                        trials(mutant.detector, Mutants.class.getClassLoader(), JAR));
                survivors += verdict.caught() ? 0 : 1;
                System.out.println(mutant.name + " | " + verdict.text());
            }
        }
        System.out.println(survivors == 0 ? "all caught" : survivors + " NOT CAUGHT");
        return survivors;
    }

    private static Path jarWith(Path classes) throws IOException {
        Path jar = Files.copy(Path.of(JAR), classes.resolveSibling("swarm.jar"),
                StandardCopyOption.REPLACE_EXISTING);
        try (FileSystem content = FileSystems.newFileSystem(jar);
                Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path entry = content.getPath("/" + classes.relativize(file));
                Files.createDirectories(entry.getParent());
                Files.copy(file, entry, StandardCopyOption.REPLACE_EXISTING);
            }
        }
        return jar;
    }

    private static URLClassLoader loaderWith(Path classes) throws IOException {
        List<URL> path = new ArrayList<>(List.of(classes.toUri().toURL()));
        for (String each : CLASS_PATH.split(":")) {
            path.add(Path.of(each).toUri().toURL());
        }
        return new URLClassLoader(path.toArray(new URL[0]), ClassLoader.getPlatformClassLoader());
    }

    /// Returns a detector's trials, which use the classes of this loader and start this jar.
    private static SequencedMap<String, Runnable> trials(String detector, ClassLoader loader,
            String jar) throws ReflectiveOperationException {
        Runnable select = () -> {
            Thread.currentThread().setContextClassLoader(loader);
            System.setProperty(JAR_PROPERTY, jar);
        };
        select.run();
        Map<?, ?> loaded = (Map<?, ?>) loader.loadClass(Detector.class.getName())
                .getMethod("trials", String.class).invoke(null, detector);
        SequencedMap<String, Runnable> trials = new LinkedHashMap<>();
        loaded.forEach((name, trial) -> trials.put((String) name, () -> {
            select.run();
            ((Runnable) trial).run();
        }));
        return trials;
    }

    /// Copies the sources that have this bug, with the bug in them.
    private List<Path> plant(Mutant mutant) throws IOException {
        Path sources = Files.createTempDirectory(work, "sources");
        List<Path> copies = new ArrayList<>();
        for (String file : mutant.edits.stream().map(Edit::file).distinct().toList()) {
            String text = Files.readString(root.resolve(file));
            for (Edit edit : mutant.edits) {
                text = edit.file.equals(file) ? apply(text, edit, mutant.name) : text;
            }
            Path copy = sources.resolve(file);
            Files.createDirectories(copy.getParent());
            copies.add(Files.writeString(copy, text));
        }
        return copies;
    }

    private static String apply(String text, Edit edit, String name) {
        int at = text.indexOf(edit.removed);
        if (at < 0 || text.indexOf(edit.removed, at + 1) >= 0) {
            throw new IllegalStateException(name + ": not found once in " + edit.file + ":\n"
                    + edit.removed);
        }
        return text.substring(0, at) + edit.added + text.substring(at + edit.removed.length());
    }

    private static void remove(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private static void compile(List<Path> sources, Path classes) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter messages = new StringWriter();
        try (var manager = compiler.getStandardFileManager(null, null, null)) {
            boolean done = compiler.getTask(messages, manager, null,
                    List.of("-d", classes.toString(), "-proc:none", "-nowarn", "-cp", CLASS_PATH),
                    null, manager.getJavaFileObjectsFromPaths(sources)).call();
            if (!done) {
                throw new IllegalStateException("a mutant does not compile:\n" + messages);
            }
        }
    }

    /// Returns the bugs of a text like mutants.txt, without a look at the sources.
    public static List<Mutant> parse(String text) {
        List<Mutant> mutants = new ArrayList<>();
        for (String block : text.split("\n\n+")) {
            List<String> lines = block.lines().filter(line -> !line.startsWith("#")).toList();
            if (!lines.isEmpty()) {
                mutants.add(parseBlock(lines));
            }
        }
        return mutants;
    }

    private static Mutant parseBlock(List<String> lines) {
        List<Edit> edits = new ArrayList<>();
        String test = lines.get(1).startsWith(DETECTED_BY)
                ? lines.get(1).substring(DETECTED_BY.length()) : Detector.RAFT;
        String file = "";
        StringBuilder removed = new StringBuilder();
        StringBuilder added = new StringBuilder();
        for (String line : lines.subList(test.equals(Detector.RAFT) ? 1 : 2, lines.size())) {
            boolean isAdded = line.startsWith("+");
            if (!isAdded && !added.isEmpty()) {
                edits.add(new Edit(file, removed.toString(), added.toString()));
                removed.setLength(0);
                added.setLength(0);
            }
            if (isAdded) {
                added.append(line.substring(1)).append('\n');
            } else if (line.startsWith("-")) {
                removed.append(line.substring(1)).append('\n');
            } else {
                file = line;
            }
        }
        edits.add(new Edit(file, removed.toString(), added.toString()));
        return new Mutant(lines.getFirst(), test, edits);
    }
}
