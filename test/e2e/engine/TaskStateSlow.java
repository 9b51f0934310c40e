package e2e.engine;

import static e2e.engine.TaskFailureSlow.assertReplaced;
import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TaskProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A real engine that hangs or crashes, and containers that are changed without the daemon. The API
/// shows the true state within seconds, tasks are replaced, nothing is left over, and the daemon
/// survives.
class TaskStateSlow extends SleepersOnEngine {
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
    void containersAreReplacedAfterAnEngineCrash() throws IOException {
        service.awaitRunning();
        engine.crash();
        service.awaitRunning();
        assertNothingIsLeft();
    }
}
