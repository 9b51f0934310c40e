package swarm.core.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.dispatcher.DispatcherFixture;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.Change;

/// Which nodes a task on n1 waits for before it stops. `core.agent.WithdrawalTest` has the times.
class SessionRoundsTest extends DispatcherFixture {
    /// Returns the tasks that n1 must keep running once it has applied its own tables.
    private List<TaskId> heldBy(AgentMessage.Register other) {
        Task task = TestObjects.task("t1", "n1", "run").withNetworks(List.of(new TaskNetwork(
                TestObjects.network("front", 1, false), List.of("10.0.1.11/24"))));
        change(new Change.Create(task.withStatus(TaskStatus.of(WALL, TaskState.RUNNING, ""))));
        String session = register();
        change(new Change.Update(task("t1").withDesired(TaskState.SHUTDOWN)));
        receive(new NodeId("n2"), other);
        settle();
        receive(N1, new AgentMessage.RoutesApplied(session, 1));
        receive(N1, new AgentMessage.AssignmentsAck(session, 0));
        settle();
        receive(N1, new AgentMessage.AssignmentsAck(session, 0));
        return settle().stream().filter(AgentMessage.StillRouted.class::isInstance)
                .map(AgentMessage.StillRouted.class::cast).findAny().orElseThrow().tasks();
    }

    @Test
    void nodeIsAwaitedUntilItConfirms() {
        assertEquals(List.of(new TaskId("t1")), heldBy(new AgentMessage.Register(DESCRIPTION)));
    }
}
