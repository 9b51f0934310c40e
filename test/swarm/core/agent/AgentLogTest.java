package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.model.Problem;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;

/// The agent's lines say why a task cannot start. They have no output of a task, and no loss that
/// is only a start.
final class AgentLogTest {
    private final AgentLog log = new AgentLog(true);

    private String line(TaskStatus status) {
        return log.of(new AgentEvent.TaskMoved("shop.1", new TaskId("t"), status)).orElseThrow()
                .text();
    }

    private static TaskStatus in(TaskState state) {
        return TaskStatus.of(Instant.EPOCH, state, "");
    }

    @Test void passwordOfAMountAndTheNameThatATemplateHasComputedAreNotLogged() {
        for (String error : List.of("mount //nas, data: username=a,password=hunter 2,vers=3",
                "the template page names hunter 2, which the task does not have")) {
            assertFalse(line(in(TaskState.REJECTED).withErr(error)).contains("hunter"), error);
        }
    }

    @Test void reasonWhyATaskCannotStartIsLogged() {
        for (TaskStatus status : List.of(
                in(TaskState.REJECTED).withErr("bind source path does not exist: /nas"),
                in(TaskState.FAILED).withStartError("exec: /nas: no such file or directory"),
                in(TaskState.PREPARING).withErr("No such image: hub/nas (no route to host)"))) {
            assertEquals(2, line(status).split("/nas").length, line(status));
        }
    }

    @Test void outputOfAHealthCheckIsLeftOut() {
        TaskStatus status = TaskStatus.of(Instant.EPOCH, TaskState.FAILED, "started")
                .withProblem(Problem.Kind.UNHEALTHY.of("its check printed: hunter2"));
        String line = line(status);
        assertEquals("TaskChanged Slot=\"shop.1\" Task=\"t\" State=\"failed\" "
                + "Error=\"unhealthy; see `swarm service ps --no-trunc`\"", line);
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
