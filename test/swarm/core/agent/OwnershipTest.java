package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.engine.Container;
import swarm.core.engine.EngineCall;
import swarm.core.model.EndpointSpec;
import swarm.core.model.HostSettings;
import swarm.core.model.PortConfig;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.Change;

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

    /// The saved status lags behind the reported one, so the agent creates the container again.
    @Test
    void taskFailsIfTheManagersHaveAnotherContainerThanTheOneThatRuns() {
        for (long slot = 2; slot <= 3; slot++) {
            world.change(List.of(new Change.Create(
                    TestObjects.task("t" + slot, "n1", "run").withSlot(slot))));
            world.run(300);
        }
        assertEquals(TaskState.RUNNING, world.task("t3").state());
        world.killAgent(host);
        host.engine().removeByHand("web.3.t3");
        world.cut(host, true);
        world.startAgent(host);
        world.run(500);
        assertEquals(2, host.engine().starts("web.3.t3"));
        world.cut(host, false);
        world.run(5_000);
        assertEquals("No such container: web.3.t3", world.task("t3").status().err());
        assertEquals(List.of("web.1.t1", "web.2.t2"),
                List.copyOf(AgentWorld.runningContainers(host)));
    }

    @Test
    void taskFailsIfARestartByHandHasChangedItsPorts() {
        Task plain = TestObjects.task("t2", "n1", "run");
        world.change(List.of(new Change.Create(new Task(plain.id(), plain.version(),
                plain.createdAt(), plain.updatedAt(), plain.labels(), plain.spec(),
                plain.serviceId(), 2, plain.nodeId(), plain.status(), plain.desiredState(),
                Optional.empty(), "web", plain.labels(),
                Optional.of(new EndpointSpec(Optional.empty(), List.of(new PortConfig("", "tcp", 80,
                        0, Optional.of(PortConfig.PublishMode.HOST))))),
                plain.specVersion(), plain.firstVersion()))));
        world.run(2_000);
        host.engine().restartByHand("web.1.t1");
        host.engine().restartByHand("web.2.t2");
        world.run(2_000);
        assertEquals("the container was restarted, and has other ports now",
                world.task("t2").status().err());
        assertEquals(List.of("web.1.t1"), List.copyOf(AgentWorld.runningContainers(host)));
    }

    private List<String> containersAfterRemoval() {
        world.change(List.of(Change.Delete.of(world.task("t1"))));
        world.run(30_000);
        return host.engine().containers().stream().map(Container::name).toList();
    }
}
