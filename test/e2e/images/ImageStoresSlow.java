package e2e.images;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import e2e.TestRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The image that a service runs, on engines with both kinds of image store. All nodes share the
/// loopback interface, so that they reach one registry. Each image has its version in a label.
class ImageStoresSlow {
    private static final int CONTAINERD = 0;
    private static final int CLASSIC = 1;
    /// The two others are managers. It has the classic store.
    private static final int WORKER = 2;
    private static final String SCRIPT = System.getProperty("test.dir") + "/e2e/engine.sh";

    private static final List<Path> ENGINES = new ArrayList<>();
    private static final List<Lab> NODES = new ArrayList<>();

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
    }

    /// Runs a line of the shell in which `docker` is the client of a node's engine.
    private static String sh(int node, String line) throws IOException {
        return CommandResult.run(Map.of("DOCKER_HOST",
                "unix://" + ENGINES.get(node) + "/docker.sock"), List.of("sh", "-euc", line))
                .ok().text();
    }

    private static void build(int node, String image, String version) throws IOException {
        sh(node, "printf 'FROM busybox:lab\\nLABEL version=" + version + "' | "
                + TestEngine.BUILDKIT + " build -t " + image + " -");
    }

    private static CommandResult service(int node, String words) throws IOException {
        return NODES.get(node).swarm(("service " + words).split(" ")).ok();
    }

    private static void create(int node, String name, String flagsAndImage) throws IOException {
        service(node, "create -d --mode global --stop-signal KILL --update-parallelism 0 "
                + "--restart-delay 1s --name " + name + " " + flagsAndImage + " sleep 1d");
    }

    private static String spec(String name, String field) throws IOException {
        return service(CLASSIC, "inspect -f {{.Spec.TaskTemplate." + field + "}} " + name).text();
    }

    private static String versions(int node, String name) throws IOException {
        return sh(node, "docker ps --format '{{.Label \"version\"}}' -f name=^" + name + "[.]");
    }

    private static void awaitEverywhere(String name, String version) throws IOException {
        for (int node = 0; node <= WORKER; node++) {
            int asked = node;
            Lab.await("node" + node + " runs version " + version,
                    () -> versions(asked, name).equals(version));
        }
    }

    @Test
    void aBuildRunsOnBothStoresAndAForcedUpdateRunsTheNextOne() throws IOException {
        build(CLASSIC, "app", "1");
        create(CLASSIC, "app", "app");
        awaitEverywhere("app", "1");
        assertTrue(spec("app", "Placement.Platforms").contains("linux"));

        build(CONTAINERD, "app", "2");
        NODES.get(CONTAINERD).docker("service", "update", "-d", "--force", "app").ok();
        awaitEverywhere("app", "2");

        String second = spec("app", "ContainerSpec.Image");
        service(CLASSIC, "update -d --force app");
        assertEquals(second, spec("app", "ContainerSpec.Image"), "the older build is not taken");
        service(CLASSIC, "rm app");
    }

    private static String idOf(int node, String image) throws IOException {
        return sh(node, "docker images -q --no-trunc " + image);
    }

    /// No other node has a copy.
    @Test
    void aRebuildLeavesTheImageOfARestartAndOfARollbackUntilTheServiceIsRemoved()
            throws IOException {
        build(CONTAINERD, "kept", "1");
        String first = idOf(CONTAINERD, "kept");
        create(CONTAINERD, "kept", "--constraint node.hostname==node0 kept");
        build(CONTAINERD, "kept", "2");
        Lab.await("the first build runs", () -> versions(CONTAINERD, "kept").equals("1"));
        sh(CONTAINERD, "docker rm -f $(docker ps -q -f name=^kept[.])");
        Lab.await("it runs again", () -> versions(CONTAINERD, "kept").equals("1"));
        service(CONTAINERD, "update -d --force kept");
        build(CONTAINERD, "kept", "3");
        Lab.await("the second build runs", () -> versions(CONTAINERD, "kept").equals("2"));
        service(CONTAINERD, "rollback -d kept");
        Lab.await("the first build is back", () -> versions(CONTAINERD, "kept").equals("1"));
        service(CONTAINERD, "rm kept");
        Lab.await("it is released", () -> !idOf(CONTAINERD, "").contains(first));
        assertNotEquals("", idOf(CONTAINERD, "kept"), "the image with the user's tag stays");
    }

    /// The engine drops the published port of a container in the host's network.
    @Test
    void statusWarnsOfAMissedVolumeAndADroppedSettingWithoutFailing() throws IOException {
        sh(CLASSIC, "printf 'FROM busybox:lab\\nVOLUME /data' | " + TestEngine.BUILDKIT
                + " build -t db -");
        create(CLASSIC, "db", "--mount source=rows,target=/date --network host "
                + "--publish mode=host,target=80 db");
        Lab.await("all tasks run", () -> service(CLASSIC, "ls -f name=db").out().contains("3/3"));
        String status =
                NODES.get(CLASSIC).swarm("status", "--check", "--format", "json").ok().out();
        assertTrue(status.contains("(and 2 more): a volume is mounted at /date, but none at the "
                + "image's VOLUME /data,"), status);
        assertTrue(status.contains("the engine warns: Published ports are discarded"), status);
        service(CLASSIC, "rm db");
    }

    private static String deploy(int node, String image) throws IOException {
        Path file = Files.writeString(ENGINES.get(node).resolve("stack.yml"), """
                version: "3.8"
                services:
                  web: {image: "%s", command: sleep 1d, stop_signal: KILL, deploy: {mode: global}}
                """.formatted(image));
        return NODES.get(node).docker("stack", "deploy", "-c", file.toString(), "shop").ok().err();
    }

    private static String buildx(String image, String version) throws IOException {
        return sh(CONTAINERD, "printf 'FROM busybox:lab\\nLABEL version=" + version + "' | "
                + TestEngine.buildx(ENGINES.get(CONTAINERD)) + " build -q -t " + image + " -");
    }

    @Test
    void aBuildOfBuildxTravelsAndAnUnchangedOneIsNotAnUpdate() throws IOException {
        String image = "127.0.0.1:1/attested:latest";
        String first = buildx(image, "1");
        create(CONTAINERD, "attested", image);
        awaitEverywhere("attested", "1");
        assertNotEquals(first, buildx(image, "1"));
        service(CONTAINERD, "update -d --image " + image + " attested");
        assertEquals(image + "@" + first, spec("attested", "ContainerSpec.Image"));
        assertEquals(first, idOf(CONTAINERD, image), "the tag is on the image of the tasks");

        service(CONTAINERD, "update -d --constraint-add node.role==worker attested");
        Lab.await("only the worker runs it", () -> versions(CONTAINERD, "attested").isEmpty()
                && service(CONTAINERD, "ls -f name=attested").out().contains("1/1"));
        sh(CONTAINERD, "docker rmi -f " + first);
        String equal = buildx(image, "1");
        assertTrue(service(CONTAINERD, "update -d --image " + image + " attested").err()
                .contains("can no longer send"));
        assertEquals(image + "@" + first, spec("attested", "ContainerSpec.Image"));

        service(CONTAINERD, "update -d --constraint-add node.id==none attested");
        Lab.await("no task runs", () -> !service(CONTAINERD,
                "ps --format {{.CurrentState}} attested").out().contains("Running"));
        service(CONTAINERD, "update -d --image " + image + " attested");
        assertEquals(image + "@" + equal, spec("attested", "ContainerSpec.Image"));

        String second = buildx(image, "2");
        service(CONTAINERD, "update -d --image " + image + " attested");
        assertEquals(image + "@" + second, spec("attested", "ContainerSpec.Image"));
        service(CONTAINERD, "rm attested");
    }

    @Test
    void aTaskWhoseBuildNoNodeHasRunsTheTagWithAWarning() throws IOException {
        String image = "127.0.0.1:1/lost:latest";
        String first = buildx(image, "1");
        create(CONTAINERD, "lost", "--constraint node.id==none " + image);
        sh(CONTAINERD, "docker rmi -f " + first);
        buildx(image, "2");
        service(CONTAINERD, "update -d --constraint-rm node.id==none "
                + "--constraint-add node.hostname==node0 lost");
        Lab.await("the tag runs", () -> versions(CONTAINERD, "lost").equals("2"));
        Lab.await("status warns", () -> NODES.get(CONTAINERD).swarm("status", "--format", "json")
                .out().contains("build was deleted"));
        assertTrue(NODES.get(CONTAINERD).swarm("service", "rollback", "-d", "lost").ok().err()
                .contains("the previous build was deleted"));
        service(CONTAINERD, "rm lost");
    }

    /// A site without a registry often has a build on each host, and Docker changes nothing here.
    @Test
    void aStackDoesNotGoBackToTheOlderBuildOfAnotherManager() throws IOException {
        String image = "127.0.0.1:1/shop:latest";
        build(CONTAINERD, image, "1");
        build(CLASSIC, image, "2");
        deploy(CLASSIC, image);
        awaitEverywhere("shop_web", "2");
        String recorded = spec("shop_web", "ContainerSpec.Image");
        String platforms = spec("shop_web", "Placement.Platforms");

        String warning = deploy(CONTAINERD, image);
        assertEquals(recorded, spec("shop_web", "ContainerSpec.Image"));
        assertEquals(platforms, spec("shop_web", "Placement.Platforms"));
        assertTrue(warning.contains("keeps " + recorded), warning);

        build(CONTAINERD, image, "3");
        deploy(CONTAINERD, image);
        awaitEverywhere("shop_web", "3");
        deploy(CLASSIC, image);
        assertNotEquals(recorded, spec("shop_web", "ContainerSpec.Image"));

        sh(CLASSIC, "docker tag " + image + " shop:again");
        deploy(CLASSIC, image);
        awaitEverywhere("shop_web", "2");

        // The warning's remedy. Both clients send the stack's labels with it.
        service(CONTAINERD, "update -d --image " + image + " shop_web");
        assertNotEquals(recorded, spec("shop_web", "ContainerSpec.Image"));
        NODES.get(CLASSIC).docker("service", "update", "-d", "--image", recorded, "shop_web").ok();
        assertEquals(recorded, spec("shop_web", "ContainerSpec.Image"));
        NODES.get(CLASSIC).docker("stack", "rm", "shop").ok();
    }

    @Test
    void aWorkerSuppliesOnlyAnImageWithARecordedDigest() throws IOException {
        build(WORKER, "foreign", "1");
        create(CLASSIC, "foreign", "--restart-condition none --constraint node.role==manager "
                + "foreign");
        Lab.await("both tasks end or run", () -> service(CLASSIC, "ps --format {{.CurrentState}} "
                + "foreign").lines().stream().filter(state -> state.matches("(Rejected|Running).*"))
                .count() == 2);
        assertEquals("", versions(CONTAINERD, "foreign") + versions(CLASSIC, "foreign"));

        build(CONTAINERD, "moved", "1");
        create(CONTAINERD, "moved", "--constraint node.role==worker moved");
        Lab.await("the worker runs it", () -> versions(WORKER, "moved").equals("1"));
        sh(CONTAINERD, "docker rmi -f $(docker images -q moved)");
        service(CLASSIC, "update -d --constraint-rm node.role==worker moved");
        awaitEverywhere("moved", "1");
        service(CLASSIC, "rm foreign moved");
    }

    @Test
    void anUpdateRunsWhatWasPushedLastAndNeverGoesBack() throws IOException {
        String image;
        try (TestRegistry registry = TestRegistry.open()) {
            image = registry.address() + "/web:latest";
            build(WORKER, image, "1");
            sh(WORKER, "docker push " + image);
            sh(CONTAINERD, "docker pull " + image);
            create(CONTAINERD, "pinned", image);
            create(CONTAINERD, "plain", "--no-resolve-image " + image);
            awaitEverywhere("pinned", "1");
            awaitEverywhere("plain", "1");

            build(WORKER, image, "2");
            sh(WORKER, "docker push " + image);
            service(CONTAINERD, "update -d --force --image " + image + " pinned");
            awaitEverywhere("pinned", "2");
            service(CLASSIC, "update -d --force plain");
            awaitEverywhere("plain", "2");

            build(WORKER, image, "3");
            sh(WORKER, "docker push " + image);
            service(CLASSIC, "update -d --constraint-add node.role==worker --image " + image
                    + " pinned");
        }
        String third = spec("pinned", "ContainerSpec.Image");
        assertTrue(service(CONTAINERD, "update -d --image " + image + " pinned").err()
                .contains("keeps " + third));
        assertEquals(third, spec("pinned", "ContainerSpec.Image"));
        assertTrue(service(CONTAINERD, "create -d --replicas 0 --name idle " + image).err()
                .contains("could not be accessed on a registry"));
        assertFalse(spec("idle", "ContainerSpec.Image").contains("@"), "it was not built here");
        service(CLASSIC, "rm pinned plain idle");
    }
}
