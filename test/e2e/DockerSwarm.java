package e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import run.TestPaths;

/// Docker's own swarm, to compare with or to move from: one manager and its workers, each an engine
/// on a host of its own. The hosts have the names of a `TestCluster`'s.
public final class DockerSwarm implements AutoCloseable {
    public static final String USUAL_ENGINE =
            System.getenv().getOrDefault("SWARM_TEST_DOCKERD", "installed");

    private static final Path SCRIPT = TestPaths.dir().resolve("e2e", "engine.sh");

    private final TestNetwork net;
    private final String kind;
    /// The directory of each engine that was started.
    private final List<Path> engines = new ArrayList<>();

    private DockerSwarm(TestNetwork net, String kind) {
        this.kind = kind;
        this.net = net;
    }

    public static DockerSwarm of(int workers) throws IOException {
        return start(workers, USUAL_ENGINE, true);
    }

    /// Like `of`, but the engines are of this kind, and not in a swarm yet.
    public static DockerSwarm unformed(int workers, String kind) throws IOException {
        return start(workers, kind, false);
    }

    private static DockerSwarm start(int workers, String kind, boolean formed) throws IOException {
        DockerSwarm swarm = new DockerSwarm(TestNetwork.of(1 + workers), kind);
        try {
            for (int host = 0; host <= workers; host++) {
                swarm.engines.add(TempDirectory.make("swe"));
                swarm.script("start", host);
            }
            if (formed) {
                swarm.form();
            }
            return swarm;
        } catch (IOException | AssertionError failed) {
            swarm.close();
            throw failed;
        }
    }

    /// Starts the swarm, also again after all hosts have left it.
    public void form() throws IOException {
        docker(0, "init", "--advertise-addr", net.address(0));
        String token = docker(0, "join-token", "-q", "worker");
        for (int host = 1; host < engines.size(); host++) {
            docker(host, "join", "--token", token, net.address(0));
        }
    }

    public TestNetwork net() {
        return net;
    }

    /// The address of a host's API. Host 0 is the manager.
    public String host(int host) {
        return "unix://" + engines.get(host) + "/docker.sock";
    }

    /// The directory with a host's `volumes`, and the state of its `swarm`.
    public Path dataRoot(int host) {
        return engines.get(host).resolve("data");
    }

    /// The pid of a host's `dockerd`.
    public long pid(int host) throws IOException {
        return Long.parseLong(Files.readString(engines.get(host).resolve("pid")).strip());
    }

    /// Restarts a host's engine, which ends its containers.
    public void restart(int host) throws IOException {
        script("restart", host);
    }

    /// Ends a host's engine with a signal. Its containers end with TERM, and stay with KILL.
    public void halt(int host, String signal) throws IOException {
        script("halt", host, signal);
    }

    private String docker(int host, String... args) throws IOException {
        List<String> command = new ArrayList<>(List.of("docker", "-H", host(host), "swarm"));
        command.addAll(List.of(args));
        return CommandResult.run(Map.of(), command).ok().text();
    }

    private void script(String verb, int host) throws IOException {
        script(verb, host, "TERM");
    }

    /// Swarm mode excludes live restore.
    private void script(String verb, int host, String signal) throws IOException {
        CommandResult.run(Map.of("ENGINE_NETNS", net.name(host), "ENGINE_LIVE_RESTORE", "false",
                "ENGINE_HOSTNAME", "node" + (host + 1), "SWARM_TEST_DOCKERD", kind),
                List.of("sh", SCRIPT.toString(), verb, engines.get(host).toString(), signal)).ok();
    }

    @Override public void close() throws IOException {
        for (int host = 0; host < engines.size(); host++) {
            script("stop", host);
        }
        net.close();
    }
}
