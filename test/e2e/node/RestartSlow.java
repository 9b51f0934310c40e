package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// A daemon that restarts, after a clean stop or a crash, finds its swarm and its containers again.
class RestartSlow {
    private static Lab lab;

    @BeforeAll
    static void start() throws IOException {
        lab = Lab.ofContainers(TestEngine.address());
        lab.start().init();
    }

    @AfterEach
    void removeTheService() throws IOException {
        lab.swarm("service", "rm", "web");
        String node = lab.nodeId();
        Lab.await("its containers are gone", () -> lab.with("docker", "ps", "-aq", "--filter",
                "label=com.docker.swarm.node.id=" + node).ok().text().isEmpty());
    }

    @AfterAll
    static void close() throws IOException {
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    void killedDaemonAdoptsItsContainers() throws IOException {
        List<String> before = create();
        lab.kill();
        lab.start();
        assertSame(before);
    }

    /// The secret can be read in a container, is changed by an update, is removed with the service,
    /// and is never written to a disk.
    @Test
    void secretsAndConfigsOutliveTheDaemonInMemoryAlone() throws IOException {
        String client = "docker -H " + lab.host();
        lab.shell("printf word-1 | " + client + " secret create old - && printf word-2 | "
                + client + " secret create new - && printf 'of {{.Service.Name}}' | " + client
                + " config create --template-driver golang page -").ok();
        lab.docker("service", "create", "-d", "--name", "web", "--secret",
                "source=old,target=key,uid=7,mode=0400", "--config", "page",
                "--stop-grace-period", "0s", "busybox:lab", "sleep", "1d").ok();
        Lab.await("the task has its files", () -> seen().equals("word-1of web400 7"));
        assertTrue(lab.docker("secret", "rm", "old").err().contains(
                "secret 'old' is in use by the following service: web"));
        lab.kill();
        lab.start();
        Lab.await("it has them still", () -> seen().equals("word-1of web400 7"));
        lab.docker("service", "update", "-d", "--secret-rm", "old", "--secret-add",
                "source=new,target=key", "web").ok();
        Lab.await("another secret", () -> seen().equals("word-2of web444 0"));
        String mount = "/var/lib/swarm-secrets/"
                + lab.state().toString().substring(1).replace('/', '-');
        // A secret in a file of the daemon would be in base 64.
        String find = "grep -rlE 'word-[12]|d29yZC0[xy]' /dev/shm " + mount + " " + lab.dir()
                + " || true";
        Lab.await("the old one is gone", () -> lab.shell(find).lines().size() == 1);
        String ended = lab.shell(client + " ps -aq -f status=exited -f label="
                + "com.docker.swarm.node.id=" + lab.nodeId()).ok().text();
        assertTrue(lab.shell(client + " export " + ended + " | tar -xO etc/passwd").ok().out()
                .startsWith("root:"));
        CommandResult start = lab.shell(client + " start " + ended);
        assertTrue(start.status() != 0 && start.err().contains(mount), start.toString());
        Path file = Path.of(lab.shell(find).text());
        assertTrue(file.startsWith(mount), file.toString());
        assertEquals("tmpfs", Files.getFileStore(file).type());
        lab.docker("service", "rm", "web").ok();
        Lab.await("nothing is left", () -> lab.shell(find).text().isEmpty());
        Lab.await("no mount is left", () -> !Files.readString(Path.of("/proc/self/mounts"))
                .contains(mount));
        lab.docker("secret", "rm", "old", "new").ok();
    }

    /// The secret in the node's one container, and its owner.
    private static String seen() throws IOException {
        return CommandResult.run("sh", "-c", "export DOCKER_HOST=" + TestEngine.address()
                + "; docker exec $(docker ps -q --filter label=com.docker.swarm.node.id="
                + lab.nodeId() + ") sh -c 'cat /run/secrets/key /page; stat -c \"%a %u\" "
                + "/run/secrets/key'").text().strip();
    }

    @Test
    void terminatedDaemonEndsCleanlyAndLeavesItsContainersRunning() throws IOException {
        List<String> before = create();
        String node = lab.nodeId();
        assertEquals(0, lab.stop());
        assertEquals(before, containers(node));
        lab.start();
        assertSame(before);
    }

    /// Creates a service of two tasks, and returns their containers once they run.
    private static List<String> create() throws IOException {
        lab.docker("service", "create", "-d", "--name", "web", "--replicas", "2",
                "--stop-grace-period", "0s", "busybox:lab", "sleep", "1d").ok();
        Lab.await("two containers", () -> running() == 2);
        return containers(lab.nodeId());
    }

    /// Checks that two tasks run, in the same containers as before.
    private static void assertSame(List<String> before) throws IOException {
        Lab.await("the tasks are adopted", () -> running() == 2);
        assertEquals(before, containers(lab.nodeId()));
        assertTrue(lab.swarm("service", "ls").ok().text().contains("2/2"));
        assertEquals(2, lab.swarm("service", "ps", "-q", "web").ok().lines().size());
    }

    private static long running() throws IOException {
        return lab.swarm("service", "ps", "web", "--format", "{{.CurrentState}}").ok().lines()
                .stream().filter(state -> state.startsWith("Running")).count();
    }

    /// The ids of a node's containers, and their start times.
    private static List<String> containers(String node) throws IOException {
        return CommandResult.run("sh", "-c", "export DOCKER_HOST=" + TestEngine.address()
                + "; docker ps -q --filter label=com.docker.swarm.node.id=" + node
                + " | sort | xargs -r"
                + " docker inspect --format '{{.Id}} {{.State.StartedAt}}'").ok().lines();
    }
}
