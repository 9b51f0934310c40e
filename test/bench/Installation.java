package bench;

import e2e.CommandResult;
import e2e.TempDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The program as `make install` puts it on a host, with its class caches, in a directory of its
/// own.
record Installation(Path prefix) implements AutoCloseable {
    static Installation make() throws IOException {
        Path prefix = Files.createTempDirectory("installed").toAbsolutePath();
        CommandResult.run("make", "-C", root().toString(), "install", "PREFIX=" + prefix).ok();
        return new Installation(prefix);
    }

    private static Path root() {
        return Path.of(System.getProperty("test.dir")).getParent();
    }

    String program() {
        return prefix + "/bin/swarm";
    }

    @Override public void close() throws IOException {
        TempDirectory.remove(prefix);
    }
}
