package swarm.core.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.GenericResource;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Resources;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.orchestrator.ConstraintEnforcer;
import swarm.core.orchestrator.ReplicatedLoop;
import swarm.core.orchestrator.RestartRate;
import swarm.core.store.Change;

/// Resources that the operators of the nodes have defined, and the tasks that reserve them.
/// (swarmkit api/genericresource)
final class GenericResourcesTest {
    private final LeaderFixture leader = new LeaderFixture(() ->
            List.of(new ConstraintEnforcer(), new ReplicatedLoop(new RestartRate()),
                    new Scheduler()));

    private NodeId node(String name, GenericResource... resources) {
        return leader.node(name, new TreeMap<>(),
                new Resources(4_000_000_000L, 4L << 30, List.of(resources)));
    }

    private ServiceId service(String name, int replicas, String... reserved) {
        String resources = String.join(",", List.of(reserved).stream().map(each ->
                "{'" + (each.endsWith("'") ? "Named" : "Discrete") + "ResourceSpec':{'Kind':'"
                + each.split("=")[0] + "','Value':" + each.split("=")[1] + "}}").toList());
        return leader.service(name, replicas, "'ContainerSpec':{'Image':'i'},'Resources':{"
                + "'Reservations':{'GenericResources':[" + resources + "]}}");
    }

    /// Returns the variables of the service's tasks that have a node and have not ended.
    private List<String> variables(ServiceId service) {
        return leader.tasks(service).stream().filter(task ->
                !task.state().before(TaskState.ASSIGNED) && !task.state().terminal())
                .flatMap(task -> GenericResource.environment(task.genericResources()).stream())
                .sorted().toList();
    }

    @Test void tasksAreAssignedOnlyWhereEnoughIsFree() {
        node("none");
        node("ssd", GenericResource.of("ssd", 9));
        NodeId gpus = node("gpus", GenericResource.of("gpu", 5), GenericResource.of("ssd", 9));
        ServiceId web = service("web", 3, "gpu=2", "ssd=1");
        List<Task> assigned = leader.view.tasksOn(gpus);
        assertEquals(2, assigned.size());
        assertEquals(List.of("DOCKER_RESOURCE_GPU=2", "DOCKER_RESOURCE_GPU=2",
                "DOCKER_RESOURCE_SSD=1", "DOCKER_RESOURCE_SSD=1"), variables(web));
        Task waits = leader.tasks(web).stream().filter(task -> task.nodeId().isEmpty()).findFirst()
                .orElseThrow();
        assertEquals("no suitable node (insufficient resources on 3 nodes)", waits.status().err());
        leader.report(assigned.getFirst(), TaskState.COMPLETE);
        assertEquals(2, leader.view.tasksOn(gpus).stream().filter(task ->
                !task.state().terminal()).count());
    }

    @Test void eachTaskHasNamesOfItsOwnUntilItEnds() {
        node("n", GenericResource.of("gpu", "a"), GenericResource.of("gpu", "b"),
                GenericResource.of("gpu", "c"));
        ServiceId one = service("one", 1, "gpu=1");
        ServiceId two = service("two", 1, "gpu=1", "gpu=1");
        assertEquals(List.of("DOCKER_RESOURCE_GPU=a"), variables(one));
        assertEquals(List.of("DOCKER_RESOURCE_GPU=b,c"), variables(two));
        leader.elect();
        leader.remove(one);
        leader.report(leader.tasks(one).getFirst(), TaskState.SHUTDOWN);
        assertEquals(List.of("DOCKER_RESOURCE_GPU=a"), variables(service("next", 2, "gpu=1")));
    }

    @Test void pieceThatIsReservedByNameGoesToOneTask() {
        node("other", GenericResource.of("gpu", 4));
        node("n", GenericResource.of("gpu", "a"), GenericResource.of("gpu", "b"),
                GenericResource.of("gpu", "c"), GenericResource.of("gpu", "d"));
        assertEquals(List.of("DOCKER_RESOURCE_GPU=c,a"),
                variables(service("web", 2, "gpu=1", "gpu='c'")));
        assertEquals(List.of(), variables(service("lost", 1, "gpu='x'")));
    }

    @Test void taskIsReplacedIfItsNodeLosesWhatItHas() {
        NodeId id = node("n", GenericResource.of("gpu", "a"), GenericResource.of("gpu", "b"));
        ServiceId web = service("web", 1, "gpu=1");
        Node node = leader.view.node(id).orElseThrow();
        Node.Description old = node.description();
        leader.write(new Change.Update(node.withDescription(new Node.Description(old.hostname(),
                old.platform(), new Resources(4_000_000_000L, 4L << 30, List.of(
                        GenericResource.of("gpu", "b"), GenericResource.of("gpu", "c"))),
                old.engine(), old.tlsInfo()))));
        leader.report(leader.tasks(web).stream().filter(task -> task.status().isEvicted())
                .findFirst().orElseThrow(), TaskState.SHUTDOWN);
        assertEquals(List.of("DOCKER_RESOURCE_GPU=b"), variables(web));
    }

    @Test void serviceWithoutReservationsHasNoVariables() {
        node("n", GenericResource.of("gpu", "a"));
        assertEquals(List.of(), variables(service("web", 2)));
    }
}
