package swarm.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sim.AgentWorld;
import sim.TestObjects;
import swarm.engine.Container;
import swarm.engine.EngineCall;
import swarm.model.HostSettings;
import swarm.model.TaskState;
import swarm.store.Change;

/// An agent removes the containers that it has created, and no others, whatever their labels.
class OwnershipTest {
    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
    private final AgentWorld.Host host = world.host("n1");

    @BeforeEach
    void taskRuns() {
        world.run(1_000);
        world.change(List.of(new Change.Create(TestObjects.task("t1", "n1", "run"))));
        world.run(2_000);
    }

    @Test
    void containerWithCopiedLabelsIsLeftAlone() {
        host.engine().addContainer(new EngineCall.ContainerRequest("mine",
                TestObjects.container("busybox", "run"),
                host.engine().find("web.1.t1").orElseThrow().labels(), Optional.empty(),
                Optional.empty(), List.of(), "", "default", List.of(),
                List.of(), HostSettings.NONE), true);
        assertEquals(List.of("mine"), containersAfterRemoval());
    }

    @Test
    void renamedContainerIsStillTheTasks() {
        host.engine().rename("web.1.t1", "other");
        world.run(20_000);
        assertEquals(TaskState.RUNNING, world.task("t1").state());
        assertEquals(List.of(), containersAfterRemoval());
    }

    @Test
    void containerRenamedWhileTheAgentWasAwayIsRemovedWithItsTask() {
        world.killAgent(host);
        host.engine().rename("web.1.t1", "other");
        world.startAgent(host);
        world.run(20_000);
        assertEquals(List.of(), containersAfterRemoval());
    }

    private List<String> containersAfterRemoval() {
        world.change(List.of(Change.Delete.of(world.task("t1"))));
        world.run(30_000);
        return host.engine().containers().stream().map(Container::name).toList();
    }
}
