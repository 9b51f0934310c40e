package swarm.core.routes;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.api.MemoryApi;
import swarm.core.api.QuorumStatus;
import swarm.core.api.Route;
import swarm.core.dispatcher.DispatcherFixture;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Phrases;
import swarm.core.model.PortConfig;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.Version;
import swarm.core.protocol.AgentMessage;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.json.Json;

/// The tasks that get the clients of node n1 by ports, names and the API, while nodes are silent.
class ServingTasksTest extends DispatcherFixture {
    private static final List<PortConfig> PORTS = LongStream.of(80, 443).mapToObj(number ->
            new PortConfig("", "tcp", number, number, Optional.empty())).toList();

    private final TreeSet<String> byPort = new TreeSet<>();
    private final TreeSet<String> byName = new TreeSet<>();
    /// The last session that n1 was granted.
    private String session = "";

    @BeforeEach
    void taskRunsOnTheOtherNode() {
        change(new Change.Create(new Service(new ServiceId("service"), Version.NONE, WALL, WALL,
                LeaderFixture.spec("service", ""), Optional.empty(), Service.Endpoint.NONE,
                Optional.empty(), Optional.empty(), Version.NONE).withPorts(PORTS)));
        create("t1", "n1", TaskState.STARTING);
        create("t2", "n2", TaskState.RUNNING);
        receive(N1, new AgentMessage.Register(DESCRIPTION));
        assertServing("t2");
    }

    private void create(String id, String node, TaskState state) {
        Task task = TestObjects.task(id, node, "run").withNetworks(List.of(new TaskNetwork(
                TestObjects.network("front", 1, false), List.of("10.0.1.1" + id.charAt(1)))));
        change(new Change.Create(task.withStatus(TaskStatus.of(WALL, state, "")
                .withPorts(TaskStatus.PortStatus.of(PORTS, "10.0.0.7")))));
    }

    private void report(String id, TaskState state) {
        change(new Change.Update(task(id).withStatus(
                task(id).status().withState(WALL, state, ""))));
    }

    private void markDown(String id, String why) {
        Node node = latestView.node(new NodeId(id)).orElseThrow();
        change(new Change.Update(
                node.withStatus(new Node.Status(Node.State.DOWN, why, node.status().addr()))));
    }

    private void assertServing(String... tasks) {
        for (AgentMessage.ToAgent message : settle()) {
            if (message instanceof AgentMessage.PortBackends ports) {
                ports.gone().forEach(task -> byPort.remove(task.text()));
                ports.backends().forEach(backend -> byPort.add(backend.task().text()));
            } else if (message instanceof AgentMessage.Networks networks) {
                networks.networks().forEach(this::apply);
            }
            if (message instanceof AgentMessage.Session granted) {
                session = granted.session();
            }
        }
        assertEquals(List.of(tasks), List.copyOf(byPort));
        assertEquals(List.of(tasks), List.copyOf(byName));
        assertEquals(List.of(tasks), listed());
    }

    /// Returns the tasks that Traefik takes from `/tasks`.
    private List<String> listed() {
        var read = (Route.Read) MemoryApi.route("GET",
                "/tasks?filters={\"desired-state\":[\"running\"]}", "", "");
        byte[] body = read.query().answer(latestView, new QuorumStatus(N1, Optional.of(N1),
                new TreeMap<>(), Optional.empty(), WALL)).body();
        return assertInstanceOf(Json.Arr.class, assertDoesNotThrow(() -> Json.parse(body))).items()
                .stream().map(Json::asObj)
                .filter(task -> task.obj("Status").str("State").equals("running"))
                .map(task -> task.str("ID")).toList();
    }

    private void apply(AgentMessage.NetworkUpdate update) {
        update.gone().forEach(task -> byName.remove(task.text()));
        update.endpoints().forEach(endpoint -> {
            byName.remove(endpoint.task().text());
            if (endpoint.running()) {
                byName.add(endpoint.task().text());
            }
        });
    }

    @Test
    void unhealthyTaskLeavesNamesAndPortsWhileItIsStillRunning() {
        change(new Change.Update(task("t2").withStatus(
                task("t2").status().withProblem(Problem.Kind.UNHEALTHY.of("sick")))));
        assertServing();
    }

    @Test
    void taskOfASilentNodeServesOnlyWhileNoOtherDoes() {
        markDown("n2", "heartbeat failure");
        assertServing("t2");
        report("t1", TaskState.RUNNING);
        assertServing("t1");
        create("t3", "n1", TaskState.STARTING);
        report("t1", TaskState.FAILED);
        assertServing("t2");
    }

    @Test
    void allTasksServeOnceAllTheirNodesAreSilent() {
        change(new Change.Create(TestObjects.node("n3", Node.State.READY)));
        create("t3", "n3", TaskState.RUNNING);
        markDown("n2", "heartbeat failure");
        assertServing("t3");
        markDown("n3", "its daemon was stopped");
        assertServing("t2", "t3");
    }

    @Test
    void taskOfAReturningNodeServesOnceThatHasReportedItsTasks() {
        markDown("n1", "heartbeat failure");
        report("t1", TaskState.RUNNING);
        receive(N1, new AgentMessage.Register(DESCRIPTION.withCatchingUp(true)));
        assertServing("t2");
        receive(N1, new AgentMessage.UpdateDescription(session, DESCRIPTION));
        assertServing("t1", "t2");
    }

    @Test
    void nodeThatHasStayedUpServesWhileItCatchesUp() {
        report("t1", TaskState.RUNNING);
        receive(N1, new AgentMessage.Register(DESCRIPTION.withCatchingUp(true)));
        assertServing("t1", "t2");
    }

    @Test
    void newLeaderKeepsTheLastTask() {
        markDown("n2", "heartbeat failure");
        commit();
        startLeader();
        byPort.clear();
        byName.clear();
        receive(N1, new AgentMessage.Register(DESCRIPTION));
        assertServing("t2");
    }

    @Test
    void taskOfANodeThatHasLeftDoesNotServe() {
        markDown("n2", "heartbeat failure");
        assertServing("t2");
        markDown("n2", Phrases.LEFT);
        assertServing();
    }

    @Test
    void taskOfARemovedNodeDoesNotServe() {
        markDown("n2", "heartbeat failure");
        assertServing("t2");
        change(Change.Delete.of(latestView.node(new NodeId("n2")).orElseThrow()));
        assertServing();
    }

    @Test
    void taskThatShouldStopDoesNotServe() {
        markDown("n2", "heartbeat failure");
        assertServing("t2");
        change(new Change.Update(task("t2").withDesired(TaskState.SHUTDOWN)));
        assertServing();
    }
}
