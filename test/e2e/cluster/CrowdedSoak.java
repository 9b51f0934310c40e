package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Three managers on a crowded server: the kernel gives each daemon a twentieth of a core.
class CrowdedSoak {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    /// Each request takes from the time that a daemon has.
    private static final Duration POLL = Duration.ofSeconds(2);
    private static final Path GROUPS = Path.of("/sys/fs/cgroup");

    private final List<Lab> labs = new ArrayList<>();
    private final List<Path> groups = new ArrayList<>();

    @Test
    void managersJoinAndOneThatRestartsFindsTheOthers() throws IOException {
        TestEngine.need("root".equals(System.getProperty("user.name")), "limits need root");
        for (int node = 0; node < 3; node++) {
            labs.add(Lab.ofProcesses());
            limit();
            launch(node);
        }
        String first = "127.0.0.1:" + Lab.freePort();
        started(0).swarm("init", "--advertise-addr", first, "--listen-addr", first).ok();
        String token = labs.getFirst().swarm("join-token", "--quiet", "manager").ok().text();
        for (int node = 1; node < 3; node++) {
            String own = "127.0.0.1:" + Lab.freePort();
            started(node).swarm("join", "--token", token, "--advertise-addr", own,
                    "--listen-addr", own, first).ok();
        }
        awaitHealthy(2);
        String log = Files.readString(labs.getFirst().log());
        assertTrue(log.lines().filter(line -> line.contains("no majority")).count() < 2, log);
        labs.get(1).kill();
        launch(1);
        awaitHealthy(1);
    }

    /// Adds a control group with 5 ms of each 100, in version 1 or 2 of the kernel's interface.
    private void limit() throws IOException {
        boolean old = Files.isDirectory(GROUPS.resolve("cpu"));
        Path group = Files.createTempDirectory(old ? GROUPS.resolve("cpu") : GROUPS, "swarm-test");
        groups.add(group);
        Files.writeString(group.resolve(old ? "cpu.cfs_quota_us" : "cpu.max"), "5000");
    }

    private void launch(int node) throws IOException {
        labs.get(node).launch(List.of("sh", "-c", "echo $$ > $0/cgroup.procs && exec \"$@\"",
                groups.get(node).toString()), "--hostname", "node" + (node + 1));
    }

    private Lab started(int node) throws IOException {
        Lab.await("the daemon answers", PATIENCE, labs.get(node)::answers);
        return labs.get(node);
    }

    private void awaitHealthy(int asked) throws IOException {
        Lab lab = started(asked);
        Lab.await("all managers are ready and reachable", PATIENCE, () -> {
            Lab.pause(POLL);
            return lab.docker("node", "ls", "--format", "{{.Status}} {{.ManagerStatus}}").lines()
                    .stream().filter(line -> line.matches("Ready (Leader|Reachable)"))
                    .count() == labs.size();
        });
    }

    @AfterEach
    void end() throws IOException {
        for (Lab lab : labs) {
            lab.killWithTasks();
            lab.close();
        }
        for (Path group : groups) {
            Files.delete(group);
        }
    }
}
