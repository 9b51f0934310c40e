package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.Change;

/// The leader gives the cause of an eviction, and the agent's report ends the task.
class EvictionTest extends DispatcherFixture {
    @Test
    void taskKeepsItsCauseThroughAllReportsAndEndsRejected() {
        Task task = TestObjects.task("t1", "n1", "run").withDesired(TaskState.SHUTDOWN);
        TaskStatus starting = TaskStatus.of(WALL, TaskState.STARTING, "starting");
        change(new Change.Create(task.withStatus(starting.evicted())));
        String session = register();
        TaskStatus running = starting.reached(WALL, TaskState.RUNNING);
        assertEquals(TaskState.RUNNING, report(session, 1, running));
        assertEquals(TaskState.RUNNING,
                report(session, 2, running.withProblem(Problem.Kind.UNHEALTHY.of("sick"))));
        assertEquals(TaskState.REJECTED,
                report(session, 3, running.reached(WALL, TaskState.SHUTDOWN)));
    }

    /// Returns the stored state after a report.
    private TaskState report(String session, long number, TaskStatus status) {
        receive(N1, new AgentMessage.UpdateTaskStatus(session, number,
                List.of(new AgentMessage.StatusReport(task("t1").id(), status))));
        assertTrue(settle().contains(new AgentMessage.TaskStatusAck(session, number)));
        assertEquals("task rejected by constraint enforcer", task("t1").status().message());
        assertEquals("assigned node no longer meets constraints", task("t1").status().err());
        return task("t1").state();
    }
}
