package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// What backups, cleaning jobs and a shutdown do on a host, with a real engine.
class HostCareSlow {
    private static final String IDLE = "trap exit TERM; sleep 1d & wait";

    /// Shared by all tests.
    private static TestEngine engine;
    private static Lab lab;

    @BeforeAll static void start() throws IOException {
        engine = TestEngine.startForSwarm();
        lab = Lab.ofContainers(engine.host());
        lab.start().init();
    }

    @AfterAll static void stop() throws IOException {
        try (TestEngine _ = engine) {
            lab.close();
        }
    }

    @Test void onlyFailedProbesEndATaskThatWasPaused() throws IOException {
        create("db", IDLE, "--restart-condition=none", "--health-cmd=test -e /well",
                "--health-interval=500ms", "--health-retries=2", "--health-start-period=1h");
        String id = running("db");
        engine.docker("commit", id).ok();
        Lab.await("probes fail in the start period",
                () -> Long.parseLong(inspect(id, ".State.Health.FailingStreak")) > 4);
        engine.docker("exec", id, "touch", "/well").ok();
        awaitStates("db", "Running");
        engine.docker("pause", id).ok();
        engine.docker("unpause", id).ok();
        Lab.await("a probe passes", () -> inspect(id, ".State.Health.Status").equals("healthy"));
        engine.docker("exec", id, "rm", "/well").ok();
        engine.docker("commit", id).ok();
        awaitStates("db", "Failed");
    }

    @Test void pruneNeitherFailsAPreparedTaskNorRepeatsAJob() throws IOException {
        lab.docker("network", "create", "-d", "overlay", "front").ok();
        create("job", "trap 'exit 0' TERM; touch /up; sleep 1d & wait", "--mode=replicated-job");
        create("late", IDLE, "--restart-delay=10s", "--network=front");
        String job = running("job");
        Lab.await("it works", () -> engine.docker("exec", job, "ls", "/up").status() == 0);
        engine.docker("kill", running("late")).ok();
        awaitStates("late", "Ready Failed");
        lab.stop();
        engine.docker("stop", job).ok();
        engine.docker("system", "prune", "-f").ok();
        lab.start();
        awaitStates("job", "Complete");
        Lab.await("it is prepared again",
                () -> !engine.docker("ps", "-aqf", "name=^late").ok().text().isEmpty());
        engine.docker("network", "prune", "-f").ok();
        awaitStates("late", "Running Failed");
    }

    @Test void versionIsRejectedWhereItsVolumeHasAnotherDevice() throws IOException {
        String mount = "src=memory,dst=/d,volume-opt=type=tmpfs,volume-opt=device=tmpfs";
        engine.docker("volume", "create", "-o", "type=tmpfs", "-o", "device=tmpfs", "-o",
                "o=size=1m", "memory").ok();
        create("cache", IDLE, "--mount=" + mount);
        String first = running("cache");
        lab.docker("service", "update", "-d", "--mount-add=src=memory,dst=/d,volume-opt=o=bind,"
                + "volume-opt=type=none,volume-opt=device=" + lab.dir(), "cache").ok();
        Lab.await("the task is rejected", () -> lab.docker("service", "ps", "--no-trunc", "cache")
                .ok().text().matches("(?s).*Rejected.*it exists on this node with another type.*"));
        assertEquals(first, running("cache"));
        lab.docker("service", "rm", "cache").ok();
    }

    @Test void serviceWaitsForTheRemovedOneOnItsVolume() throws IOException {
        String mount = "--mount=src=rows,dst=/rows";
        create("old", "exec sleep 1d", "--mode=global", mount);
        String old = running("old");
        lab.docker("service", "rm", "old").ok();
        create("new", IDLE, mount);
        lab.stop();
        lab.start();
        running("new");
        assertEquals("", engine.docker("ps", "-qf", "id=" + old).ok().text());
    }

    @Test void statusNamesTheLackOfMemory() throws IOException {
        create("greedy", "sleep 1; dd if=/dev/zero of=/dev/null bs=64M count=1; sleep 1; exit 137",
                "--limit-memory=16M", "--restart-condition=none");
        awaitStates("greedy", "Failed");
        String status = lab.swarm("status").text().replaceAll("\\s+", " ");
        assertTrue(status.contains("non-zero exit (137), killed for lack of memory"), status);
        assertTrue(status.contains("--limit-memory 32M greedy"), status);
    }

    /// The program needs longer to close than the ten seconds that an engine gives by default.
    @Test void shutdownGivesATaskItsSignalAndItsGracePeriod() throws IOException {
        create("slow", "trap 'sleep 11; exit 7' USR1; sleep 1d & wait", "--stop-signal=USR1",
                "--stop-grace-period=60s", "--restart-condition=none");
        String id = running("slow");
        stopTasksWhileSystemIs("running");
        assertEquals("running", inspect(id, ".State.Status"));
        stopTasksWhileSystemIs("stopping");
        assertEquals("7", inspect(id, ".State.ExitCode"));
    }

    private static void stopTasksWhileSystemIs(String state) throws IOException {
        Path systemctl = Files.writeString(lab.dir().resolve("systemctl"), "echo " + state);
        assertTrue(systemctl.toFile().setExecutable(true));
        lab.shell("PATH=" + lab.dir() + ":$PATH DOCKER_HOST=" + engine.host() + " sh "
                + TestPaths.dir() + "/../src/install/stop-tasks.sh").ok();
    }

    private static void create(String name, String script, String... flags) throws IOException {
        List<String> args = new ArrayList<>(
                List.of("service", "create", "-d", "--no-resolve-image", "--name", name));
        args.addAll(List.of(flags));
        args.addAll(List.of("busybox:lab", "sh", "-c", script));
        lab.docker(args.toArray(String[]::new)).ok();
    }

    /// Waits until a container of the service runs, and returns its id.
    private static String running(String service) throws IOException {
        String[] list = {"ps", "-qf", "label=com.docker.swarm.service.name=" + service};
        Lab.await(service + " runs", () -> !engine.docker(list).ok().text().isEmpty());
        return engine.docker(list).ok().text();
    }

    private static String inspect(String id, String field) throws IOException {
        return engine.docker("inspect", "-f", "{{" + field + "}}", id).ok().text();
    }

    /// Waits for the states of the service's tasks, newest first.
    private static void awaitStates(String service, String states) throws IOException {
        Lab.await(service + " is " + states, () -> String.join(" ", lab.docker("service", "ps",
                "--format", "{{.CurrentState}}", service).lines().stream()
                .map(line -> line.split(" ")[0]).toList()).equals(states));
    }
}
