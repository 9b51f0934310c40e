package e2e.images;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import run.TestPaths;

/// Three nodes on engines with both kinds of image store. All nodes share the loopback interface,
/// so that they reach one registry. Each image has its version in a label.
abstract class ImageStoreHosts {
    static final int CONTAINERD = 0;
    static final int CLASSIC = 1;
    /// The two others are managers. It has the classic store.
    static final int WORKER = 2;
    private static final String SCRIPT = TestPaths.dir() + "/e2e/engine.sh";

    static final List<Path> ENGINES = new ArrayList<>();
    static final List<Lab> NODES = new ArrayList<>();

    @BeforeAll static void formSwarm() throws IOException {
        TestEngine.need("root".equals(System.getProperty("user.name")), "engines need root");
        String containerd = containerdKind();
        String first = "127.0.0.1:" + Lab.freePort();
        for (int node = 0; node <= WORKER; node++) {
            ENGINES.add(TempDirectory.make("swe"));
            CommandResult engine = CommandResult.run(
                    Map.of("SWARM_TEST_DOCKERD", node == CONTAINERD ? containerd : "installed"),
                    List.of("sh", SCRIPT, "start", ENGINES.getLast().toString()));
            TestEngine.need(!engine.err().contains("there is no"), engine.err());
            NODES.add(Lab.ofContainers(engine.ok().text()));
            Lab lab = NODES.getLast().start("--hostname", "node" + node);
            String addr = node == 0 ? first : "127.0.0." + (node + 1) + ":" + Lab.freePort();
            if (node == 0) {
                lab.swarm("init", "--advertise-addr", addr, "--listen-addr", addr).ok();
                lab.swarm("update", "--dispatcher-heartbeat", "10s").ok();
            } else {
                lab.swarm("join", "--advertise-addr", addr, "--listen-addr", addr, "--token",
                        NODES.getFirst().swarm("join-token", "-q",
                                node == WORKER ? "worker" : "manager").ok().text(), first).ok();
            }
        }
    }

    /// Returns the kind of engine with the containerd store, for `engine.sh`.
    static String containerdKind() {
        return Arrays.stream(System.getenv().getOrDefault("SWARM_TEST_DOCKERD", "").split(" "))
                .filter(kind -> kind.endsWith("+containerd")).findFirst()
                .orElse("trixie+containerd");
    }

    @AfterAll static void close() throws IOException {
        for (Lab node : NODES) {
            node.close();
        }
        for (Path engine : ENGINES) {
            CommandResult.run("sh", SCRIPT, "stop", engine.toString()).ok();
        }
        NODES.clear();
        ENGINES.clear();
    }

    /// Runs a line of the shell in which `docker` is the client of a node's engine.
    static String sh(int node, String line) throws IOException {
        return CommandResult.run(Map.of("DOCKER_HOST",
                "unix://" + ENGINES.get(node) + "/docker.sock"), List.of("sh", "-euc", line))
                .ok().text();
    }

    static void build(int node, String image, String version) throws IOException {
        sh(node, "printf 'FROM busybox:lab\\nLABEL version=" + version + "' | "
                + TestEngine.BUILDKIT + " build -t " + image + " -");
    }

    static CommandResult service(int node, String words) throws IOException {
        return NODES.get(node).swarm(("service " + words).split(" ")).ok();
    }

    static void create(int node, String name, String flagsAndImage) throws IOException {
        service(node, "create -d --mode global --stop-signal KILL --update-parallelism 0 "
                + "--restart-delay 1s --name " + name + " " + flagsAndImage + " sleep 1d");
    }

    static String spec(String name, String field) throws IOException {
        return service(CLASSIC, "inspect -f {{.Spec.TaskTemplate." + field + "}} " + name).text();
    }

    static String versions(int node, String name) throws IOException {
        return sh(node, "docker ps --format '{{.Label \"version\"}}' -f name=^" + name + "[.]");
    }

    static void awaitEverywhere(String name, String version) throws IOException {
        for (int node = 0; node <= WORKER; node++) {
            int asked = node;
            Lab.await("node" + node + " runs version " + version,
                    () -> versions(asked, name).equals(version));
        }
    }

    static String idOf(int node, String image) throws IOException {
        return sh(node, "docker images -q --no-trunc " + image);
    }

    static String buildx(String image, String version) throws IOException {
        return sh(CONTAINERD, "printf 'FROM busybox:lab\\nLABEL version=" + version + "' | "
                + TestEngine.buildx(ENGINES.get(CONTAINERD)) + " build -q -t " + image + " -");
    }
}
