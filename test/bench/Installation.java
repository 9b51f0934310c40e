package bench;

import e2e.CommandResult;
import e2e.TempDirectory;
import e2e.upgrade.ReleasedJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import run.TestPaths;

/// The program as `make install` puts it on a host, with its class caches, in a directory of its
/// own.
record Installation(Path prefix) implements AutoCloseable {
    static Installation make() throws IOException {
        Path prefix = Files.createTempDirectory("installed").toAbsolutePath();
        CommandResult.run("make", "-C", root().toString(), "install", "PREFIX=" + prefix).ok();
        return new Installation(prefix);
    }

    /// Builds and installs an earlier commit with its own Makefile.
    static Installation of(String commit) throws IOException {
        Path prefix = Files.createTempDirectory("installed").toAbsolutePath();
        Path tree = Files.createDirectory(prefix.resolve("tree"));
        ReleasedJar.unpack(commit, tree);
        CommandResult.run("make", "-C", tree.toString(), "install", "PREFIX=" + prefix).ok();
        return new Installation(prefix);
    }

    private static Path root() {
        return TestPaths.dir().getParent();
    }

    String program() {
        return prefix + "/bin/swarm";
    }

    /// Returns a new copy of the jar, which has no class caches beside it.
    Path plainJar() throws IOException {
        return Files.copy(prefix.resolve("lib/swarm/swarm.jar"), prefix.resolve("swarm.jar"));
    }

    @Override public void close() throws IOException {
        TempDirectory.remove(prefix);
    }
}
