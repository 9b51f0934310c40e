package run;

import e2e.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import sim.Detector;
import sim.Mutants;

/// The files of a working tree that differ from a release, and the items of the soak that they
/// affect. New files count before they are committed.
final class SoakChanges {
    private static final String INSTALL_TESTS = "test/e2e/install/";
    /// The beginnings of the paths that make an installation, or a host for it.
    static final List<String> INSTALLATION = List.of("Makefile", "src/install/",
            "src/swarm/Main.java", "src/swarm/Relaunch.java", "src/swarm/cli/InstallCommands.java",
            "src/swarm/cli/host/", "test/e2e/debian.sh");
    /// The searches, and the code that they run.
    static final List<String> SEARCHED = List.of("test/explore/", "src/swarm/core/orchestrator/",
            "src/swarm/core/planner/", "src/swarm/core/scheduler/", "src/swarm/core/slots/");

    private final Path root;
    private final List<String> changed;
    private final List<Mutants.Mutant> releasedBugs;

    SoakChanges(Path root, String release) throws IOException {
        this.root = root;
        changed = (git(root, "diff", "--name-only", "--no-renames", release, "--")
                + git(root, "ls-files", "--others", "--exclude-standard")).lines().toList();
        releasedBugs = Mutants.parse(git(root, "show", release + ":test/sim/mutants.txt"));
    }

    /// Returns the name of the tree's commit. A hash of the uncommitted edits follows a `+`.
    static String commit(Path root) throws IOException {
        String head = git(root, "rev-parse", "--short=8", "HEAD").strip();
        String edits = git(root, "diff", "HEAD", "--");
        return edits.isEmpty() ? head : head + "+" + Integer.toHexString(edits.hashCode());
    }

    /// Whether the installation has changed, this class of its tests, one of their harnesses, or
    /// a page or an example whose path stands in the class or in a harness.
    boolean affectInstallation(String className) throws IOException {
        List<String> sources = new ArrayList<>(List.of(sourceOf(className)));
        try (Stream<Path> files = Files.list(root.resolve(INSTALL_TESTS))) {
            files.map(file -> INSTALL_TESTS + file.getFileName())
                    .filter(path -> !path.matches(".*(Test|Slow|Soak|Campaign)\\.java"))
                    .forEach(sources::add);
        }
        for (String source : sources) {
            if (changed.stream().anyMatch(Files.readString(root.resolve(source))::contains)) {
                return true;
            }
        }
        return touch(INSTALLATION) || touch(sources);
    }

    boolean affectSearches() {
        return touch(SEARCHED);
    }

    /// Whether the bug's block has changed, a file that it edits, or the checks of its detector.
    boolean affect(Mutants.Mutant bug) {
        List<String> files = new ArrayList<>();
        bug.edits().forEach(edit -> files.add(edit.file()));
        for (String detector : Detector.classes(bug.detector())) {
            files.add(sourceOf(detector));
            if (detector.startsWith("sim.")) {
                files.add("test/sim/oracles/");
            } else if (detector.startsWith("explore.")) {
                files.add("test/explore/");
            }
        }
        return !releasedBugs.contains(bug) || touch(files);
    }

    private boolean touch(List<String> beginnings) {
        return changed.stream().anyMatch(path -> beginnings.stream().anyMatch(path::startsWith));
    }

    private static String sourceOf(String className) {
        return "test/" + className.replace('.', '/') + ".java";
    }

    private static String git(Path root, String... args) throws IOException {
        Stream<String> git = Stream.of("git", "-c", "safe.directory=*", "-C", root.toString());
        CommandResult result =
                CommandResult.run(Stream.concat(git, Stream.of(args)).toArray(String[]::new));
        if (result.status() != 0) {
            throw new IOException("git says \"" + result.err().lines().findFirst().orElse("")
                    + "\"; use a clone with the whole history");
        }
        return result.out();
    }
}
