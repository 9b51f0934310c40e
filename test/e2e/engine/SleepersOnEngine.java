package e2e.engine;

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

/// A service of three tasks on a real engine, which the daemon reaches through a proxy.
abstract class SleepersOnEngine {
    private static final int TASKS = 3;

    /// Each test has its own, since it may leave it damaged.
    TestEngine engine;
    private EngineProxy proxy;
    private Lab lab;
    SleepService service;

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

    /// Makes the engine fail for a while, in which one container ends and one is removed.
    void through(EngineProxy.Condition condition) throws IOException {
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

    String container(TaskProcess process) throws IOException {
        String id = engine.docker("ps", "-q", "--filter",
                "label=com.docker.swarm.task.id=" + process.task()).ok().text();
        assertTrue(id.matches("[0-9a-f]+"), "container of " + process + ": " + id);
        return id;
    }

    /// Checks that every container belongs to a task in the API.
    void assertNothingIsLeft() throws IOException {
        List<String> known = service.tasks().stream().map(task -> task.str("ID")).toList();
        List<String> kept = engine.docker("ps", "-a", "--format",
                "{{.Label \"com.docker.swarm.task.id\"}}").ok().lines();
        assertTrue(known.containsAll(kept), kept + " are more than " + known);
        assertTrue(CommandResult.run("kill", "-0", "" + lab.pid())
                .status() == 0, "the daemon has died");
    }
}
