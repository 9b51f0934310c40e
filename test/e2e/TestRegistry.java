package e2e;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// A registry on loopback that is open, or requires a password: user `swarm`, password `secret`.
public final class TestRegistry implements AutoCloseable {
    /// The credentials as clients of an engine send them.
    public static final String AUTH = Base64.getUrlEncoder().encodeToString(
            "{\"username\":\"swarm\",\"password\":\"secret\"}".getBytes(StandardCharsets.UTF_8));
    /// The bcrypt hash of the password.
    private static final String HTPASSWD =
            "swarm:$2b$05$abcdefghijklmnopqrstuuOQiyCxlgf/oeuTqixKmWdcYUh4Hjl0a\n";

    private final Path dir;
    private final int port;
    private final Process process;

    private TestRegistry(Path dir, int port, Process process) {
        this.dir = dir;
        this.port = port;
        this.process = process;
    }

    /// Starts a registry that requires the password.
    public static TestRegistry start() throws IOException {
        return start(List.of());
    }

    /// The same under another program, such as one that enters a host.
    public static TestRegistry start(List<String> under) throws IOException {
        return start(under, true);
    }

    /// Starts a registry that serves everybody.
    public static TestRegistry open() throws IOException {
        return start(List.of(), false);
    }

    private static TestRegistry start(List<String> under, boolean password) throws IOException {
        TestEngine.need(CommandResult.run("sh", "-c", "command -v docker-registry").status() == 0,
                "no docker-registry");
        Path dir = TempDirectory.make("swg");
        int port = Lab.freePort();
        Files.writeString(dir.resolve("htpasswd"), HTPASSWD);
        Files.writeString(dir.resolve("config.yml"), String.join("\n", List.of("version: 0.1",
                "storage: {filesystem: {rootdirectory: " + dir + "/data}}",
                "http: {addr: \"127.0.0.1:" + port + "\"}",
                password ? "auth: {htpasswd: {realm: test, path: " + dir + "/htpasswd}}" : "")));
        List<String> command = new ArrayList<>(under);
        command.addAll(List.of("docker-registry", "serve", dir + "/config.yml"));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true).redirectOutput(dir.resolve("log").toFile()).start();
        TestRegistry registry = new TestRegistry(dir, port, process);
        Lab.await("the registry listens", registry::listens);
        return registry;
    }

    public String address() {
        return "127.0.0.1:" + port;
    }

    /// A directory for the docker client to store the password in, instead of the user's own.
    public String config() {
        return dir.resolve("client").toString();
    }

    @Override public void close() throws IOException {
        process.destroy();
        process.onExit().join();
        TempDirectory.remove(dir);
    }

    private boolean listens() throws IOException {
        return Files.readString(dir.resolve("log")).contains("listening on");
    }
}
