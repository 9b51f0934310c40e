package e2e.engine;

import static e2e.engine.TaskFailureSlow.assertReplaced;
import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TaskProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The other ways in which an engine fails, with the promises of [TaskStateSlow].
class TaskStateSoak extends SleepersOnEngine {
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
}
