package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import swarm.core.model.Problem;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;

/// The agent's lines have no text of an error, and no loss that is only a start.
final class AgentLogTest {
    private final AgentLog log = new AgentLog(true);

    @Test void outputOfAHealthCheckIsLeftOut() {
        TaskStatus status = TaskStatus.of(Instant.EPOCH, TaskState.FAILED, "started")
                .withProblem(Problem.Kind.UNHEALTHY.of("its check printed: hunter2"));
        String line = log.of(new AgentEvent.TaskMoved("shop.1", new TaskId("t"), status))
                .orElseThrow().text();
        assertTrue(line.matches("TaskMoved Slot=\"shop.1\" Task=\"t\" Status=.*unhealthy.*"), line);
        assertFalse(line.contains("hunter2"), line);
    }

    @Test void newNodeHasNoManagersToLose() {
        AgentEvent lost = new AgentEvent.ManagersLost(4_000);
        assertTrue(new AgentLog(false).of(lost).isPresent());
        assertFalse(log.of(lost).isPresent());
        log.of(new AgentEvent.SessionGranted("s"));
        assertFalse(log.of(new AgentEvent.ManagersBack()).isPresent());
        assertTrue(log.of(lost).isPresent());
        assertTrue(log.of(new AgentEvent.ManagersBack()).isPresent());
    }
}
