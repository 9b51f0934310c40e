package e2e.upgrade;

import e2e.CommandResult;
import e2e.TempDirectory;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import run.TestPaths;

/// The program of an earlier release. It is built from the repository's history, and kept by its
/// commit in the cache that has JUnit.
public final class ReleasedJar {
    /// The commit of the last release, from which the gate upgrades.
    public static final String LAST = "41e3a8f9";

    private static final Path ROOT = TestPaths.dir().getParent();
    private static final String GIT = "git -c safe.directory='*' -C '" + ROOT + "'";
    /// The flags halve the compiler's processor time, and shorten each start of the program.
    private static final String BUILD = """
            cd "$1"
            %s archive "$2" src/swarm | tar x
            fast='-J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -J-Xms256m'
            "$3/javac" $fast -XDstringConcat=inline -proc:none -encoding UTF-8 -d classes \\
                $(find src -name '*.java')
            "$3/jar" $fast --create --no-compress --file made.jar --main-class swarm.Main \\
                -C classes .
            """.formatted(GIT);

    private ReleasedJar() { }

    /// Returns the path of the jar. The test is skipped if the history lacks the commit.
    public static String of(String commit) throws IOException {
        String named = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path cache = Path.of(named.isEmpty() ? System.getenv("HOME") + "/.cache" : named, "swarm");
        Path jar = cache.resolve("released-" + commit + ".jar");
        if (!Files.exists(jar)) {
            need(commit);
            Path work = Files.createTempDirectory(Files.createDirectories(cache), "building");
            try {
                CommandResult.run("sh", "-euc", BUILD, "sh", work.toString(), commit,
                        Path.of(System.getProperty("java.home"), "bin").toString()).ok();
                Files.move(work.resolve("made.jar"), jar, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                TempDirectory.remove(work);
            }
        }
        return jar.toString();
    }

    /// Writes the files of that commit into `dir`. The test is skipped if the history lacks it.
    public static void unpack(String commit, Path dir) throws IOException {
        need(commit);
        CommandResult.run("sh", "-c", GIT + " archive " + commit + " | tar xC '" + dir + "'").ok();
    }

    /// Returns the text of a file of that commit. The test is skipped if the history lacks it.
    public static String source(String commit, String path) throws IOException {
        need(commit);
        return CommandResult.run("sh", "-c", GIT + " show " + commit + ":" + path).ok().out();
    }

    private static void need(String commit) throws IOException {
        TestEngine.need(CommandResult.run("sh", "-c", GIT + " cat-file -e " + commit
                + "^{commit}").status() == 0, "the released version cannot be built: there is "
                + "no git history with commit " + commit);
    }
}
