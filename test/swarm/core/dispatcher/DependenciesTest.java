package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Dependency;
import swarm.core.model.TaskState;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.Change;

/// Secrets and configs are sent only to nodes with tasks that need them.
/// (swarmkit TestAssignmentsInitialNodeTasks, TestAssignmentsAddingTasks)
class DependenciesTest extends DispatcherFixture {
    private static final Dependency KEY = TestObjects.secret("key", "top secret");

    @BeforeEach
    void secretIsThereAndTheNodeIsHeard() {
        change(new Change.Create(KEY));
        register();
    }

    private void add(String task, String node) {
        change(new Change.Create(TestObjects.task(task, node, List.of(KEY))));
        commit();
    }

    private void end(String task) {
        change(new Change.Update(task(task).withDesired(TaskState.SHUTDOWN)));
        commit();
    }

    private static AgentMessage.AssignDependency second(List<AgentMessage.ToAgent> messages) {
        assertEquals(2, messages.size(), messages.toString());
        return assertInstanceOf(AgentMessage.AssignDependency.class, messages.get(1));
    }

    @Test
    void nodeWithoutSuchATaskNeverReceivesTheSecret() {
        add("t1", "n2");
        change(new Change.Create(TestObjects.task("t2", "n1")));
        commit();
        nextChanges();
        end("t1");
        assertEquals(List.of(), nextMessages());
    }

    @Test
    void nodeReceivesASecretOnceForAllItsTasks() {
        add("t1", "n1");
        AgentMessage.AssignDependency assignDependency = second(nextMessages());
        assertEquals(KEY.id(), assignDependency.file().id());
        assertEquals(3, assignDependency.number(), "it follows its task");
        add("t2", "n1");
        end("t1");
        nextChanges();
    }

    @Test
    void nodeThatLostASecretReceivesItAgain() {
        add("t1", "n1");
        second(nextMessages());
        end("t1");
        nextChanges();
        add("t2", "n1");
        second(nextMessages());
        receive(N1, new AgentMessage.Register(DESCRIPTION));
        assertInstanceOf(AgentMessage.AssignDependency.class, settle().getLast());
    }

    @Test
    void deletedSecretIsSentEmpty() {
        change(Change.Delete.of(latestView.dependency(KEY.id()).orElseThrow()));
        add("t1", "n1");
        assertEquals(0, second(nextMessages()).file().spec().data().length);
    }
}
