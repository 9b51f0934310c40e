package swarm.core.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Backend;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.PortConfig;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// The tasks behind published ports.
final class BackendsTest {
    private static final TaskId TASK = new TaskId("t1");
    private final LeaderFixture leader = new LeaderFixture(List::of);
    private final NodeId node = leader.node("n1");
    private final ServiceId web = new ServiceId("service");
    private final RoutePublisher publisher = new RoutePublisher();

    private static PortConfig port(long target, long published) {
        return new PortConfig("", "tcp", target, published,
                Optional.of(PortConfig.PublishMode.INGRESS));
    }

    @BeforeEach void taskRunsBehindAPort() {
        leader.service("service", LeaderFixture.replicated("service", 1, "",
                "'EndpointSpec':{'Ports':[{'TargetPort':80,'PublishedPort':8080}]}"));
        publish(8_080);
        Task task = TestObjects.task("t1", "n1", "run");
        leader.write(new Change.Create(task.withStatus(task.status().withPorts(
                TaskStatus.PortStatus.of(List.of(port(80, 40_001)), "10.0.0.7")))));
        publisher.onStart(leader.view);
        leader.events.clear();
        assertEquals(List.of(), look(), "it does not run yet");
        leader.report(task, TaskState.RUNNING);
        assertEquals(List.of(TASK), look());
    }

    private void publish(long number) {
        Service service = leader.view.service(web).orElseThrow();
        leader.write(new Change.Update(service.withPorts(List.of(port(80, number)))));
    }

    private List<TaskId> look() {
        leader.events.forEach(publisher::onCommitted);
        leader.events.clear();
        assertTrue(publisher.refresh(leader.view));
        return publisher.backends.takeChanges().stream().flatMap(changes -> Stream.concat(
                changes.backends().stream().map(Backend::task), changes.gone().stream())).toList();
    }

    private List<Backend> backends() {
        return publisher.backends.all().backends();
    }

    @Test void taskIsReachedThroughThePortOfItsNode() {
        assertEquals(List.of(new Backend(TASK, "web.1.t1", "10.0.0.7",
                List.of(port(40_001, 8_080))).on(leader.view.task(TASK).orElseThrow().nodeId(),
                        Optional.empty())), backends());
        assertEquals(List.of(), look(), "nothing is news twice");
    }

    @Test void stoppingTaskGetsNoNewConnections() {
        leader.write(new Change.Update(
                leader.view.task(TASK).orElseThrow().withDesired(TaskState.SHUTDOWN)));
        look();
        assertEquals(List.of(), backends());
    }

    private List<PortConfig> withdrawnPorts() {
        look();
        return publisher.backends.all().withdrawn().orElseThrow().backends().stream()
                .flatMap(task -> task.ports().stream()).toList();
    }

    @Test void portsWithoutNewClientsAreKnownUntilTheirTaskEnds() {
        assertEquals(List.of(), withdrawnPorts());
        leader.write(new Change.Update(leader.view.service(web).orElseThrow()
                .withPorts(List.of(port(81, 8_081)))));
        assertEquals(List.of(port(40_001, 0)), withdrawnPorts());
        publish(8_080);
        leader.write(new Change.Update(
                leader.view.task(TASK).orElseThrow().withDesired(TaskState.SHUTDOWN)));
        assertEquals(List.of(port(40_001, 8_080)), withdrawnPorts());
        leader.report(leader.view.task(TASK).orElseThrow(), TaskState.SHUTDOWN);
        assertEquals(List.of(), withdrawnPorts());
    }

    @Test void tasksOfADownNodeGetConnectionsOnceItIsBack() {
        leader.node("n2");
        Task other = TestObjects.task("t2", "n2", "run");
        leader.write(new Change.Create(other.withStatus(other.status().withPorts(
                TaskStatus.PortStatus.of(List.of(port(80, 40_002)), "10.0.0.8")))));
        leader.report(other, TaskState.RUNNING);
        look();
        leader.setStatus(node, Node.State.DOWN);
        assertEquals(List.of(TASK), look());
        assertEquals(List.of(other.id()), backends().stream().map(Backend::task).toList());
        leader.setStatus(node, Node.State.READY);
        assertEquals(List.of(TASK), look());
        assertEquals(2, backends().size());
    }

    @Test void changedPublishedPortAppliesToRunningTasks() {
        publish(9_090);
        assertEquals(List.of(TASK), look());
        assertEquals(List.of(port(40_001, 9_090)), backends().getFirst().ports());
        leader.remove(web);
        look();
        assertEquals(List.of(), backends());
    }
}
