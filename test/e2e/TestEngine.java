package e2e;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import run.TestPaths;

/// A real Docker engine for tests: the one that `SWARM_TEST_ENGINE` names, or one
/// that `engine.sh` starts.
///
/// If there is none (no root, no dockerd), the test is skipped with the reason.
public final class TestEngine implements AutoCloseable {
    /// A client that builds with BuildKit. Debian 12's needs no plugin for that, unlike later ones.
    public static final String BUILDKIT = "DOCKER_BUILDKIT=1 /usr/bin/docker";

    private static final Path SCRIPT = TestPaths.dir().resolve("e2e", "engine.sh");
    private static final String BUILD = "d=$(mktemp -d); head -c %d /dev/urandom >$d/data; "
            + "printf 'FROM busybox:lab\\nCOPY data /data\\n' >$d/Dockerfile; "
            + BUILDKIT + " -H %s build -q -t %s $d; rm -r $d";
    /// The engine that the tests of this run share; started for the first test that needs
    /// it, stopped with the JVM.
    private static TestEngine shared;

    private final Path dir;
    /// The settings that `engine.sh` describes.
    private final Map<String, String> settings;

    private TestEngine(Path dir, Map<String, String> settings) {
        this.dir = dir;
        this.settings = settings;
    }

    /// The address of the shared engine. Tests may use it, but not restart it.
    public static synchronized String address() throws IOException {
        String named = System.getenv("SWARM_TEST_ENGINE");
        if (named != null && !named.isEmpty()) {
            CommandResult ping = CommandResult.run("docker", "-H", named, "version");
            need(ping.status() == 0, "no engine answers at " + named);
            return named;
        }
        if (shared == null) {
            shared = start();
            Runtime.getRuntime().addShutdownHook(new Thread(TestEngine::endShared));
        }
        return shared.host();
    }

    /// Starts an engine that the caller may restart and kill, and must close.
    public static TestEngine start() throws IOException {
        return start(Map.of());
    }

    /// Like `start()`, in a network namespace.
    public static TestEngine start(String namespace) throws IOException {
        return start(Map.of("ENGINE_NETNS", namespace));
    }

    /// Starts the engine of one of a network's hosts. The hosts take the kinds of engine that
    /// `SWARM_TEST_DOCKERD` lists in turn.
    public static TestEngine start(TestNetwork network, int host) throws IOException {
        return start(network, host, "");
    }

    /// The same, with further flags of `dockerd`.
    static TestEngine start(TestNetwork network, int host, String flags) throws IOException {
        return start(network, host, "ENGINE_FLAGS", flags);
    }

    /// The same, for a daemon of 0.10.0 or older, whose networks fail beside udev.
    public static TestEngine startWithoutUdev(TestNetwork network, int host) throws IOException {
        return start(network, host, "ENGINE_UDEV", "false");
    }

    private static TestEngine start(TestNetwork network, int host, String setting, String value)
            throws IOException {
        String[] kinds = System.getenv().getOrDefault("SWARM_TEST_DOCKERD", "").split(" +");
        return start(Map.of("ENGINE_NETNS", network.name(host), setting, value,
                "SWARM_TEST_DOCKERD", kinds[host % kinds.length]));
    }

    /// Like `start()`, but the engine can have Docker's own swarm, and its containers end with it.
    public static TestEngine startForSwarm() throws IOException {
        return start(Map.of("ENGINE_LIVE_RESTORE", "false"));
    }

    /// Like `start()`, with the settings that `engine.sh` describes.
    public static TestEngine start(Map<String, String> settings) throws IOException {
        boolean root = "root".equals(System.getProperty("user.name"));
        need(root && CommandResult.run("sh", "-c", "command -v dockerd docker busybox")
                .status() == 0, "a real engine needs root, dockerd, docker and busybox");
        TestEngine engine = new TestEngine(TempDirectory.make("swe"), settings);
        engine.script("start").ok();
        return engine;
    }

    public String host() {
        return "unix://" + dir + "/docker.sock";
    }

    /// The pid of the `dockerd`.
    public long pid() throws IOException {
        return Long.parseLong(Files.readString(dir.resolve("pid")).strip());
    }

    /// Runs the docker client against this engine.
    public CommandResult docker(String... args) throws IOException {
        List<String> command = new ArrayList<>(List.of("docker", "-H", host()));
        command.addAll(List.of(args));
        return CommandResult.run(Map.of(), command);
    }

    /// Builds an image of this size and returns its id. The content is random, so no two images are
    /// equal.
    public String build(String name, long mb) throws IOException {
        return CommandResult.run("sh", "-euc", BUILD.formatted(mb << 20, host(), name)).ok().text();
    }

    /// Returns the id of one of the service's running containers.
    public String container(String service) throws IOException {
        return docker("ps", "-q", "--filter", "name=" + service + ".").ok().lines().getFirst();
    }

    public void restart() throws IOException {
        script("restart").ok();
    }

    /// Kills the engine without a clean shutdown and starts it again.
    public void crash() throws IOException {
        script("restart", "KILL").ok();
    }

    @Override
    public void close() throws IOException {
        script("stop").ok();
    }

    private CommandResult script(String verb, String... more) throws IOException {
        List<String> command = new ArrayList<>(
                List.of("sh", SCRIPT.toString(), verb, dir.toString()));
        command.addAll(List.of(more));
        return CommandResult.run(settings, command);
    }

    private static void endShared() {
        try {
            shared.close();
        } catch (IOException failed) {
            System.err.println("the shared engine does not end: " + failed);
        }
    }

    /// Returns the folder with the programs of a package that `engine.sh fetch` has unpacked.
    public static Path fetched(String suite, String debianPackage) {
        Path folder = Path.of(System.getenv().getOrDefault("XDG_CACHE_HOME",
                System.getenv("HOME") + "/.cache"), "swarm/engines", suite + "-" + debianPackage);
        need(Files.isDirectory(folder),
                "this needs `sh test/e2e/engine.sh fetch " + suite + " " + debianPackage + "`");
        return folder;
    }

    /// Returns the command of buildx, which keeps its own files in `dir`.
    public static String buildx(Path dir) {
        return "BUILDX_CONFIG=" + dir.resolve("buildx") + " "
                + fetched("trixie", "docker-buildx").resolve("docker-buildx");
    }

    /// Skips the test if a requirement is missing. That fails the gate and the soak.
    public static void need(boolean there, String what) {
        assumeTrue(there, what);
    }
}
