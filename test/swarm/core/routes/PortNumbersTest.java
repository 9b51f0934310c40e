package swarm.core.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.engine.Container;
import swarm.core.engine.EngineCall;
import swarm.core.model.EndpointSpec;
import swarm.core.model.HostSettings;
import swarm.core.model.NodeId;
import swarm.core.model.PortConfig;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.Change;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The ports at which other nodes reach the tasks of a node.
class PortNumbersTest {
    private static final NodeId NODE = new NodeId("n1");
    private static final PortConfig HTTP =
            new PortConfig("", "tcp", 80, 0, Optional.of(PortConfig.PublishMode.INGRESS));

    private PortNumbers numbers = new PortNumbers(NODE, PortNumbers.Saved.NONE);
    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
    private final AgentWorld.Host host = world.host("n1");

    private static Task task(String id, String service) {
        Task plain = TestObjects.task(id, "n1", "run");
        return new Task(plain.id(), plain.version(), plain.createdAt(), plain.updatedAt(),
                plain.labels(), plain.spec(), new ServiceId(service), 1, plain.nodeId(),
                plain.status(), plain.desiredState(), Optional.empty(), "web", plain.labels(),
                Optional.of(new EndpointSpec(Optional.empty(), List.of(HTTP.published(8_080)))),
                plain.specVersion(), plain.firstVersion());
    }

    private PortConfig assign(Task task) {
        return numbers.assign(task, List.of(HTTP), _ -> false).getFirst();
    }

    private void restart() throws JsonException {
        List<RouteOutput> out = new ArrayList<>();
        numbers.tick(out);
        byte[] file = RecordCodec.toBytes(((RouteOutput.SaveNumbers) out.getFirst()).saved(),
                JsonView.LOG);
        numbers = new PortNumbers(NODE, RecordCodec.fromBytes(PortNumbers.Saved.class, file));
    }

    @Test void noServiceGetsTheNumberOfAnotherAlsoAfterARestart() throws JsonException {
        TreeSet<Long> given = new TreeSet<>();
        Random random = new Random(1);
        for (int service = 1; service <= 600; service++) {
            Task task = task("t" + service, "s" + random.nextLong());
            assertTrue(given.add(assign(task).publishedPort()), "service " + service);
            numbers.release(task.id());
            if (service % 20 == 0) {
                restart();
            }
        }
    }

    @Test void serviceReusesItsOwnNumbersAndHasOneForEachTask() {
        PortConfig first = assign(task("t1", "web"));
        assertNotEquals(first, assign(task("t2", "web")));
        assertEquals(first, assign(task("t1", "web")));
        numbers.release(task("t1", "web").id());
        assertEquals(first, assign(task("t3", "web")));
    }

    @Test void publishedPortIsSkippedAndAPortIsBoundOnce() {
        PortConfig usual = assign(task("t1", "web"));
        List<PortConfig> ports = new PortNumbers(NODE, PortNumbers.Saved.NONE).assign(
                task("t1", "web"), List.of(HTTP, new PortConfig("", "", 80, 0, Optional.empty())),
                usual.publishedKey()::equals);
        assertEquals(1, ports.size());
        assertNotEquals(usual, ports.getFirst());
    }

    @Test void otherFailuresOfAStartAreFinal() {
        Task task = task("t1", "web");
        String bind = "listen tcp4 10.0.0.1:" + assign(task).publishedPort() + ": bind: ";
        assertFalse(numbers.onStartFailed(task, bind + "cannot assign requested address"));
        assertFalse(numbers.onStartFailed(task, "Bind for 0.0.0.0:80 failed: port is already "
                + "allocated"));
        assertTrue(numbers.onStartFailed(task, bind + "address already in use"));
    }

    private Container run(Task task) {
        world.run(1_000);
        world.change(List.of(new Change.Create(task)));
        world.run(2_000);
        assertEquals(TaskState.RUNNING, world.task(task.id().text()).state());
        return host.engine().find(task.containerName()).orElseThrow();
    }

    @Test void taskKeepsItsPortWhenItsNodeRestartsItWithoutManagers() {
        Container first = run(task("t1", "web"));
        Container second = run(task("t2", "web"));
        world.cut(host, true);
        world.killAgent(host);
        host.engine().removeByHand(first.name());
        host.engine().kill(second.name());
        world.startAgent(host);
        world.run(30_000);
        for (Container before : List.of(first, second)) {
            Container now = host.engine().find(before.name()).orElseThrow();
            assertTrue(now.alive() && !now.id().equals(before.id()));
            assertEquals(before.ports(), now.ports());
        }
    }

    @Test void taskKeepsItsReportedPortAlthoughAnEarlierOneIsFree() {
        run(task("t1", "web"));
        Container second = run(task("t2", "web"));
        Task reported = world.task("t2");
        numbers.observe(reported, reported.status(), false);
        assertEquals(second.ports(), List.of(assign(reported)));
    }

    @Test void taskGetsAnotherPortIfAProgramHasTheChosenOne() {
        PortConfig taken = assign(task("t1", "web"));
        host.engine().addContainer(new EngineCall.ContainerRequest("other",
                TestObjects.container("busybox", "run"), new TreeMap<>(), Optional.empty(),
                Optional.empty(), List.of(taken), "", "default", List.of(), List.of(),
                HostSettings.NONE), true);
        Container container = run(task("t1", "web"));
        assertEquals(1, world.task("t1").status().run());
        assertEquals(container.ports(), world.task("t1").status().portStatus().inner());
        assertNotEquals(List.of(taken), container.ports());
    }
}
