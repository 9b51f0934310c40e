package e2e.install;

import e2e.CommandResult;
import e2e.TestNetwork;
import java.io.IOException;
import java.nio.file.Path;

/// A host with Debian 13 and systemd (`debian.sh`), which keeps its files in `dir`.
record DebianHost(TestNetwork net, int number, Path dir) {
    private static final String SCRIPT =
            Path.of(System.getProperty("test.dir"), "e2e", "debian.sh").toString();

    static boolean isFetched() throws IOException {
        return CommandResult.run("sh", SCRIPT, "fetched").status() == 0;
    }

    void start() throws IOException {
        CommandResult.run("sh", SCRIPT, "start", dir.toString(), "node" + (number + 1),
                net.name(number)).ok();
    }

    void stop() throws IOException {
        CommandResult.run("sh", SCRIPT, "stop", dir.toString()).ok();
    }

    /// Gives another host the files of this one, which is stopped.
    void copyTo(DebianHost other) throws IOException {
        CommandResult.run("sh", SCRIPT, "copy", dir.toString(), other.dir().toString()).ok();
    }

    /// Returns where a file of the host can be put before its first start.
    Path file(String path) {
        return dir.resolve("files" + path);
    }

    /// Runs a script up to its first failure.
    CommandResult run(String script) throws IOException {
        return CommandResult.run("sh", SCRIPT, "run", dir.toString(), "set -e\n" + script);
    }

    String sh(String script) throws IOException {
        return run(script).ok().text();
    }

    void write(String path, String text) throws IOException {
        sh("mkdir -p $(dirname " + path + "); cat > " + path + " <<'END'\n" + text + "\nEND");
    }

    String address() {
        return net.address(number);
    }
}
