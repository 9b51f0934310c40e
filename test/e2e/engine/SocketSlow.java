package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import swarm.http.Endpoint;

/// The engine's socket in a task's container, as Traefik and Portainer mount it.
class SocketSlow {
    private static final String SOCKET = "/var/run/docker.sock";

    @Test
    void taskThatMountsTheEnginesSocketSeesTheSwarmAlsoAfterARestart() throws IOException {
        String engine = TestEngine.address();
        try (Lab lab = Lab.ofContainers(engine).start().init()) {
            lab.docker("service", "create", "--no-resolve-image", "--name", "proxy", "--mount",
                    "type=bind,source=/var//run/../run/docker.sock,target=" + SOCKET,
                    "busybox:lab", "sleep", "100000").ok();
            String container = container(lab, "proxy");
            assertEquals("proxy", services(lab, container));
            assertUnchangeable(lab, container);
            assertSocketBelowATmpfs(lab, engine);
            lab.kill();
            lab.start();
            Lab.await("the same container sees the swarm", () ->
                    services(lab, container).equals("proxy"));
        }
    }

    @Test
    void userWithTheGroupOfTheEnginesSocketMayUseTheMountedOne() throws IOException {
        String engine = TestEngine.address();
        Object gid = Files.getAttribute(Path.of(Endpoint.parse(engine).path()), "unix:gid");
        assertNotEquals(0, gid, "the engine's socket has the group docker");
        List<String> hardened = List.of("sh", "-c", "umask 027; exec \"$@\"", "sh");
        try (Lab lab = Lab.ofContainers(engine).start(hardened).init()) {
            String member = runAs(lab, "member", "1000:" + gid);
            assertEquals(gid + " writable", access(lab, member));
            assertEquals(gid + " denied", access(lab, runAs(lab, "stranger", "1000:4321")));
            lab.stop();
            lab.start();
            assertEquals(gid + " writable", access(lab, member));

            lab.stop();
            lab.start(List.of("env", "SWARM_GROUP=1234"));
            assertEquals("1234 writable", access(lab, runAs(lab, "later", "1000:" + gid)));
            assertEquals("1234 denied", access(lab, runAs(lab, "other", "1000:4321")));
        }
    }

    /// Returns the container of a new service that mounts the socket.
    private static String runAs(Lab lab, String name, String user) throws IOException {
        lab.docker("service", "create", "-d", "--no-resolve-image", "--name", name, "--user", user,
                "--mount", "type=bind,source=" + SOCKET + ",target=" + SOCKET, "--stop-signal",
                "KILL", "busybox:lab", "sleep", "100000").ok();
        Lab.await("it runs", () -> !container(lab, name).isEmpty());
        return container(lab, name);
    }

    /// Returns the group as entrypoints read it, and whether the container's user may connect.
    private static String access(Lab lab, String container) throws IOException {
        return lab.docker("exec", container, "sh", "-c",
                "echo $(stat -c %g $0; [ -w $0 ] && echo writable || echo denied)", SOCKET).ok()
                .text();
    }

    /// The source is a link to the engine's socket.
    private static void assertSocketBelowATmpfs(Lab lab, String engine) throws IOException {
        Path link = Files.createSymbolicLink(lab.dir().resolve("link"),
                Path.of(engine.substring("unix://".length())));
        lab.docker("service", "create", "-d", "--no-resolve-image", "--name", "hidden", "--mount",
                "type=tmpfs,target=/var/run", "--mount", "type=bind,readonly,source=" + link
                + ",target=" + SOCKET, "--stop-signal", "KILL", "busybox:lab", "sleep", "100000")
                .ok();
        Lab.await("it runs", () -> !container(lab, "hidden").isEmpty());
        assertEquals("hidden\nproxy", services(lab, container(lab, "hidden")));
        assertUnchangeable(lab, container(lab, "hidden"));
        lab.docker("service", "rm", "hidden").ok();
    }

    private static String container(Lab lab, String service) throws IOException {
        return lab.docker("ps", "-q", "--filter", "name=" + service + ".").ok().text();
    }

    private static void assertUnchangeable(Lab lab, String container) throws IOException {
        assertEquals("chmod: " + SOCKET + ": Read-only file system",
                lab.docker("exec", container, "chmod", "666", SOCKET).err().strip());
    }

    /// Asks for the services through the socket that the container has.
    private static String services(Lab lab, String container) throws IOException {
        String link = lab.docker("exec", container, "readlink", "-f", SOCKET).ok().text();
        String root = "/proc/" + lab.docker("inspect", "-f", "{{.State.Pid}}", container).ok()
                .text() + "/root";
        return CommandResult.run(Map.of(), List.of("docker", "-H", "unix://" + root + link,
                "service", "ls", "--format", "{{.Name}}")).text();
    }
}
