package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import e2e.TestNetwork;
import e2e.examples.Document;
import e2e.upgrade.ReleasedJar;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// `service wait` and Docker's client against what the containers of a real engine run.
/// `DeploymentTableTest` has the whole table of deployments.
class DeploymentSoak {
    /// The version `bad` exits at once, and `sick` never becomes healthy.
    private static final String STACK = """
            version: "3.8"
            services:
              web:
                image: busybox:lab
                command: sh -c '[ $$V != bad ] && exec sleep 1d'
                environment: [V=%s]
                stop_grace_period: 1s
                healthcheck: {test: '[ $$V != sick ]', interval: 1s, retries: 2, timeout: 30s}
                deploy:
                  replicas: 2
                  update_config: {order: start-first, failure_action: %s, monitor: 2s}
            """;

    private static TestNetwork net;
    private static TestEngine engine;
    private static Lab lab;

    @BeforeAll static void start() throws IOException {
        net = TestNetwork.of(1);
        engine = TestEngine.start(net, 0);
        lab = Lab.ofContainers(engine.host());
        lab.start(net.on(0)).swarm("init", "--advertise-addr", net.address(0)).ok();
    }

    @AfterAll static void stop() throws IOException {
        lab.close();
        engine.close();
        net.close();
    }

    private static void writeStack(String version, String action) throws IOException {
        Files.writeString(lab.dir().resolve("shop.yml"), STACK.formatted(version, action));
    }

    private static CommandResult deploy(String stack, String version, String action, boolean detach)
            throws IOException {
        writeStack(version, action);
        return lab.docker("stack", "deploy", "--resolve-image=never", "--detach=" + detach, "-c",
                lab.dir().resolve("shop.yml").toString(), stack).ok();
    }

    /// Returns the variable V of each running container of a service.
    private static String versions(String service) throws IOException {
        StringBuilder found = new StringBuilder();
        for (String id : engine.docker("ps", "-q", "-f", "name=" + service + "[.]").ok().lines()) {
            found.append(engine.docker("exec", id, "sh", "-c", "echo $V").text()).append(' ');
        }
        return found.toString().strip();
    }

    private static void assertWait(int status, String versions) throws IOException {
        CommandResult result = lab.swarm("service", "wait", "--timeout", "2m", "--stack", "app");
        assertEquals(status, result.status(), result.out() + result.err());
        assertEquals(versions, versions("app_web"));
    }

    @Test void exitStatusAgreesWithTheContainers() throws IOException {
        deploy("app", "1", "rollback", true);
        assertWait(0, "1 1");
        deploy("app", "sick", "rollback", true);
        assertWait(1, "1 1");
        deploy("app", "1", "rollback", true);
        assertWait(0, "1 1");
        deploy("app", "sick", "pause", true);
        assertWait(1, "1 1");
        deploy("app", "2", "pause", true);
        assertWait(0, "2 2");
        lab.swarm("service", "scale", "-d", "app_web=0").ok();
        assertWait(0, "");
    }

    @Test void dockersClientAlwaysPrintsTheReasonOfARollback() throws IOException {
        deploy("back", "1", "rollback", false);
        for (int round = 0; round < 6; round++) {
            String out = deploy("back", "sick", "rollback", false).out();
            assertTrue(out.contains("update rolled back due to failure"), out);
        }
        lab.docker("stack", "rm", "back").ok();
    }

    @Test void containerThatIsRemovedByHandHasExitedWith137() throws IOException {
        lab.swarm("service", "create", "--no-resolve-image", "--name", "gone", "--update-monitor",
                "1ms", "--restart-condition", "any", "busybox:lab", "sleep", "1d").ok();
        engine.docker("rm", "-f", engine.container("gone")).ok();
        Lab.await("the task has failed", () -> !errors("gone").isEmpty());
        assertEquals("\"task: non-zero exit (137)\"", errors("gone"));
    }

    private static String errors(String service) throws IOException {
        return lab.swarm("service", "ps", "--no-trunc", "--format", "{{.Error}}", service).out()
                .strip();
    }

    @Test void pipelineOfTheGuideStopsAtTheStepThatFails() throws IOException {
        List<String> files = Document.examples(
                Document.section(Document.read("man/swarm-guide.7.md"), "DEPLOY FROM A PIPELINE"));
        Files.writeString(lab.dir().resolve("base.yml"),
                files.getFirst().replace("busybox", "busybox:lab"));
        Files.writeString(lab.dir().resolve("password"), "word");
        String script = "cd " + lab.dir() + "; set -- busybox:lab\n" + files.get(2)
                .replace("web.yml", "shop.yml")
                .replace("stack deploy", "stack deploy --resolve-image=never");
        writeStack("1", "rollback");
        lab.shell(script).ok();
        writeStack("2", "rollback");
        assertEquals(1, lab.shell(script.replace(" cat ", " false ")).status());
        writeStack("sick", "rollback");
        assertEquals(1, lab.shell(script).status());
        assertEquals("1 1", versions("blog_web"));
    }

    @Test void waitOnAFollowerOutlastsALeaderOfTheLastRelease()
            throws IOException, InterruptedException, ExecutionException {
        try (TestCluster cluster = TestCluster.of(3, ReleasedJar.of(ReleasedJar.LAST))) {
            int leader = cluster.leader(0).orElseThrow();
            Lab follower = cluster.node((leader + 1) % 3);
            follower.stop();
            follower.install(TestPaths.jar());
            cluster.start((leader + 1) % 3);
            follower.swarm("service", "create", "--name", "web", "--update-failure-action",
                    "rollback", "--update-monitor", "3s", "x", "sleep", "1d").ok();
            follower.swarm("service", "update", "-d", "--args", "false", "web").ok();
            CommandResult failed = follower.swarm("service", "wait", "web");
            assertTrue(failed.err().contains("non-zero exit (1)"), failed.err());
            follower.swarm("service", "update", "-d", "--args", "sleep 2d", "web").ok();
            var waiting = new FutureTask<>(() -> follower.swarm("service", "wait", "web"));
            Thread.ofVirtual().start(waiting);
            cluster.node(leader).killWithTasks();
            waiting.get().ok();
        }
    }
}
