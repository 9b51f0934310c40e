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
import org.junit.jupiter.api.Test;

/// A daemon that restarts, after a clean stop or a crash, finds its swarm and its containers again.
class RestartSlow {
    @Test
    void killedDaemonAdoptsItsContainers() throws IOException {
        try (Lab lab = Lab.ofContainers(TestEngine.address()).start().init()) {
            List<String> before = create(lab);
            lab.kill();
            lab.start();
            assertSame(before, lab);
        }
    }

    /// The secret can be read in a container, is changed by an update, is removed with the service,
    /// and is never written to a disk.
    @Test
    void secretsAndConfigsOutliveTheDaemonInMemoryAlone() throws IOException {
        try (Lab lab = Lab.ofContainers(TestEngine.address()).start().init()) {
            String client = "docker -H " + lab.host();
            lab.shell("printf word-1 | " + client + " secret create old - && printf word-2 | "
                    + client + " secret create new - && printf 'of {{.Service.Name}}' | " + client
                    + " config create --template-driver golang page -").ok();
            lab.docker("service", "create", "-d", "--name", "web", "--secret",
                    "source=old,target=key,uid=7,mode=0400", "--config", "page",
                    "--stop-grace-period", "0s", "busybox:lab", "sleep", "1d").ok();
            Lab.await("the task has its files", () -> seen(lab).equals("word-1of web400 7"));
            assertTrue(lab.docker("secret", "rm", "old").err().contains(
                    "secret 'old' is in use by the following service: web"));
            lab.kill();
            lab.start();
            Lab.await("it has them still", () -> seen(lab).equals("word-1of web400 7"));
            lab.docker("service", "update", "-d", "--secret-rm", "old", "--secret-add",
                    "source=new,target=key", "web").ok();
            Lab.await("another secret", () -> seen(lab).equals("word-2of web444 0"));
            String mount = "/var/lib/swarm-secrets/"
                    + lab.state().toString().substring(1).replace('/', '-');
            // A secret in a file of the daemon would be in base 64.
            String find = "grep -rlE 'word-[12]|d29yZC0[xy]' /dev/shm " + mount + " " + lab.dir()
                    + " || true";
            Lab.await("the old one is gone", () -> lab.shell(find).lines().size() == 1);
            Path file = Path.of(lab.shell(find).text());
            assertTrue(file.startsWith(mount), file.toString());
            assertEquals("tmpfs", Files.getFileStore(file).type());
            lab.docker("service", "rm", "web").ok();
            Lab.await("nothing is left", () -> lab.shell(find).text().isEmpty());
            Lab.await("no mount is left", () -> !Files.readString(Path.of("/proc/self/mounts"))
                    .contains(mount));
            lab.docker("secret", "rm", "old", "new").ok();
        }
    }

    /// The secret in the node's one container, and its owner.
    private static String seen(Lab lab) throws IOException {
        return CommandResult.run("sh", "-c", "export DOCKER_HOST=" + TestEngine.address()
                + "; docker exec $(docker ps -q --filter label=com.docker.swarm.node.id="
                + lab.nodeId() + ") sh -c 'cat /run/secrets/key /page; stat -c \"%a %u\" "
                + "/run/secrets/key'").text().strip();
    }

    @Test
    void terminatedDaemonEndsCleanlyAndLeavesItsContainersRunning() throws IOException {
        try (Lab lab = Lab.ofContainers(TestEngine.address()).start().init()) {
            List<String> before = create(lab);
            String node = lab.nodeId();
            assertEquals(0, lab.stop());
            assertEquals(before, containers(node));
            lab.start();
            assertSame(before, lab);
        }
    }

    /// Creates a service of two tasks, and returns their containers once they run.
    private static List<String> create(Lab lab) throws IOException {
        lab.docker("service", "create", "-d", "--name", "web", "--replicas", "2",
                "--stop-grace-period", "0s", "busybox:lab", "sleep", "1d").ok();
        Lab.await("two containers", () -> running(lab) == 2);
        return containers(lab.nodeId());
    }

    /// Checks that two tasks run, in the same containers as before.
    private static void assertSame(List<String> before, Lab lab) throws IOException {
        Lab.await("the tasks are adopted", () -> running(lab) == 2);
        assertEquals(before, containers(lab.nodeId()));
        assertTrue(lab.swarm("service", "ls").ok().text().contains("2/2"));
        assertEquals(2, lab.swarm("service", "ps", "-q", "web").ok().lines().size());
    }

    private static long running(Lab lab) throws IOException {
        return lab.docker("service", "ps", "web", "--format", "{{.CurrentState}}").ok().lines()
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
