package e2e.examples;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import run.TestPaths;

/// A student's machine: an engine, Compose, a copy of the sources, and the image `debian:13`. It
/// has one neighbour, and no way to the internet.
///
/// The tree of `debian.sh` stands in for the image, because its cache of apt has the packages.
final class Laptop implements AutoCloseable {
    private static final Path SCRIPTS = TestPaths.dir().resolve("e2e");
    /// A first start builds the jar, and installs a JDK.
    private static final long TIMEOUT_S = 1_200;
    /// The official image starts no services, and lacks these packages of the tree.
    private static final String BASE_IMAGE = """
            tar -C "${XDG_CACHE_HOME:-$HOME/.cache}/swarm/debian-13" -c . | docker import - tree
            docker build -t debian:13 - <<'END'
            FROM tree
            RUN echo 'exit 101' > /usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d
            RUN apt-get purge -y --allow-remove-essential systemd systemd-sysv udev 'dbus*' \\
                procps ca-certificates
            END
            """;

    private final Path dir;
    private final TestNetwork net;
    private final TestEngine engine;
    /// The engine is that of Debian 13, unless `SWARM_TEST_DOCKERD` names one.
    private final Map<String, String> settings;

    Laptop() throws IOException {
        TestEngine.need(CommandResult.run("sh", SCRIPTS + "/debian.sh", "fetched").status() == 0,
                "this needs `sh test/e2e/debian.sh fetch`");
        dir = TempDirectory.make("swc");
        // Like an archive from Windows, the copy has no executable files.
        CommandResult.run("sh", "-ec", "mkdir \"$1\"; cd \"$0\"; "
                + "cp -r --no-preserve=mode Makefile examples man src \"$1\"",
                TestPaths.dir().getParent().toString(), dir + "/clone").ok();
        Path plugins = Files.createDirectory(dir.resolve("cli-plugins"));
        for (String name : List.of("docker-compose", "docker-buildx")) {
            Files.createSymbolicLink(plugins.resolve(name),
                    TestEngine.fetched("sid", name).resolve(name));
        }
        net = TestNetwork.of(2);
        settings = Map.of("ENGINE_NETNS", net.name(0), "ENGINE_LIVE_RESTORE", "false",
                "SWARM_TEST_DOCKERD", System.getenv().getOrDefault("SWARM_TEST_DOCKERD", "trixie"));
        engine = TestEngine.start(settings);
        run(BASE_IMAGE).ok();
    }

    /// Runs a script in `examples/containers`.
    CommandResult run(String script) throws IOException {
        Path out = dir.resolve("out");
        Path err = dir.resolve("err");
        ProcessBuilder builder = new ProcessBuilder("nsenter", "--net=/run/netns/" + net.name(0),
                "sh", "-ec", "exec </dev/null\n" + script)
                .directory(dir.resolve("clone/examples/containers").toFile())
                .redirectOutput(out.toFile()).redirectError(err.toFile());
        builder.environment().putAll(Map.of("DOCKER_HOST", engine.host(), "DOCKER_CONFIG",
                dir.toString(), "PATH",
                TestEngine.fetched("trixie", "docker-cli") + ":" + System.getenv("PATH")));
        long begun = System.nanoTime();
        Process process = builder.start();
        if (!CommandResult.await(process, TIMEOUT_S)) {
            process.destroyForcibly();
            throw new AssertionError("no end of " + script + "\n" + Files.readString(err));
        }
        return new CommandResult(List.of(script), process.exitValue(), Files.readString(out),
                Files.readString(err), (System.nanoTime() - begun) / 1_000_000);
    }

    /// Returns whether the neighbour gets an answer from a port of the laptop.
    boolean answersNeighbour(int port) throws IOException {
        return TestNetwork.sh(net.on(1), "curl -s -m 5 " + net.address(0) + ":" + port)
                .status() == 0;
    }

    /// Starts the engine again, with control groups of version 2. Its images stay.
    void switchToVersion2() throws IOException {
        String engineDir = Path.of(engine.host().substring("unix://".length())).getParent() + "";
        CommandResult.run(settings, List.of("sh", SCRIPTS + "/cgroup2.sh", "run", group(), "sh",
                SCRIPTS + "/engine.sh", "restart", engineDir)).ok();
    }

    private String group() {
        return dir.getFileName().toString();
    }

    @Override public void close() throws IOException {
        engine.close();
        Lab.await("the control group is removed", () ->
                CommandResult.run("sh", SCRIPTS + "/cgroup2.sh", "remove", group()).status() == 0);
        net.close();
        TempDirectory.remove(dir);
    }
}
