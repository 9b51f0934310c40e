package e2e.engine;

import static e2e.engine.TaskFailureSlow.assertReplaced;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.SleepService;
import e2e.TaskProcess;
import e2e.TestEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A real engine that fails, and containers that are changed without the daemon. The API shows the
/// true state within seconds, tasks are replaced, nothing is left over, and the daemon survives.
class TaskStateSlow {
    private static final int TASKS = 3;

    /// Each test has its own, since it may leave it damaged.
    private TestEngine engine;
    private EngineProxy proxy;
    private Lab lab;
    private SleepService service;

    @BeforeEach
    void begin() throws IOException {
        engine = TestEngine.start();
        proxy = new EngineProxy(engine.host());
        lab = Lab.ofContainers(proxy.host()).start();
        service = new SleepService(lab, TASKS);
    }

    @AfterEach
    void end() throws IOException {
        if (service != null) {
            service.close();
            proxy.set(EngineProxy.Condition.WELL);
            lab.close();
        }
        if (proxy != null) {
            proxy.close();
            engine.close();
        }
    }

    @Test
    void killedRemovedAndPausedContainersAreShownAndReplaced() throws IOException {
        List<TaskProcess> before = service.awaitRunning();
        engine.docker("kill", container(before.get(0))).ok();
        service.await(before.get(0).task(), "failed");
        assertReplaced(before.get(0), before, service.awaitRunning());
        List<TaskProcess> again = service.awaitRunning();
        engine.docker("rm", "-f", container(again.get(1))).ok();
        assertReplaced(again.get(1), again, service.awaitRunning());
        List<TaskProcess> third = service.awaitRunning();
        String paused = container(third.get(2));
        engine.docker("pause", paused).ok();
        Lab.pause(Duration.ofSeconds(3));
        assertEquals(third, service.awaitRunning());
        engine.docker("unpause", paused).ok();
        Lab.pause(Duration.ofSeconds(1));
        assertEquals(third, service.awaitRunning());
        engine.docker("stop", "-t", "0", paused).ok();
        assertReplaced(third.get(2), third, service.awaitRunning());
        assertNothingIsLeft();
    }

    @Test
    void engineThatHangsChangesNothing() throws IOException {
        through(EngineProxy.Condition.HANGS);
    }

    @Test
    void engineThatFailsChangesNothing() throws IOException {
        through(EngineProxy.Condition.FAILS);
    }

    @Test
    void missingEngineChangesNothing() throws IOException {
        through(EngineProxy.Condition.GONE);
    }

    @Test
    void restartedEngineKeepsItsContainersAndOurs() throws IOException {
        List<TaskProcess> before = service.awaitRunning();
        engine.restart();
        Lab.pause(Duration.ofSeconds(2));
        assertEquals(before, service.awaitRunning());
        engine.docker("kill", container(before.get(0))).ok();
        assertReplaced(before.get(0), before, service.awaitRunning());
        assertNothingIsLeft();
    }

    @Test
    void containersAreReplacedAfterAnEngineCrash() throws IOException {
        service.awaitRunning();
        engine.crash();
        service.awaitRunning();
        assertNothingIsLeft();
    }

    /// Makes the engine fail for a while, in which one container ends and one is removed.
    private void through(EngineProxy.Condition condition) throws IOException {
        List<TaskProcess> before = service.awaitRunning();
        proxy.set(condition);
        Lab.await("the loss is noticed",
                () -> lab.logText().contains("EngineLost"));
        assertEquals(200, service.api().read("/services").status());
        assertEquals(TASKS, TaskProcess.of(lab).size());
        engine.docker("kill", container(before.get(0))).ok();
        engine.docker("rm", "-f", container(before.get(1))).ok();
        Lab.pause(Duration.ofSeconds(3));
        proxy.set(EngineProxy.Condition.WELL);
        List<TaskProcess> after = service.awaitRunning();
        assertTrue(after.contains(before.get(2)), before + " became " + after);
        service.await(before.get(0).task(), "failed");
        assertNothingIsLeft();
    }

    private String container(TaskProcess process) throws IOException {
        String id = engine.docker("ps", "-q", "--filter",
                "label=com.docker.swarm.task.id=" + process.task()).ok().text();
        assertTrue(id.matches("[0-9a-f]+"), "container of " + process + ": " + id);
        return id;
    }

    /// Checks that every container belongs to a task in the API.
    private void assertNothingIsLeft() throws IOException {
        List<String> known = service.tasks().stream().map(task -> task.str("ID")).toList();
        List<String> kept = engine.docker("ps", "-a", "--format",
                "{{.Label \"com.docker.swarm.task.id\"}}").ok().lines();
        assertTrue(known.containsAll(kept), kept + " are more than " + known);
        assertTrue(CommandResult.run("kill", "-0", "" + lab.pid())
                .status() == 0, "the daemon has died");
    }
}
