package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.EndpointSpec;
import swarm.core.model.NodeId;
import swarm.core.model.Placement;
import swarm.core.model.PortConfig;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TlsInfo;
import swarm.core.model.Version;

/// The networks on which a task's container is created.
class ContainerPlanTest {
    private static final AgentConfig SELF = new AgentConfig(new NodeId("n1"), "cluster",
            new Creator("", "host"), "", "", true, TlsInfo.NONE);
    private static final PortConfig PORT = new PortConfig("", "tcp", 80, 8080, Optional.empty());

    @Test
    void portsOfATaskOnInternalNetworksArePublishedOnTheBridge()
            throws DependencyStore.UnusableException {
        assertEquals("bridge", network(List.of(PORT), true));
        assertEquals("default", network(List.of(), true));
        assertEquals("default", network(List.of(PORT), true, false));
        assertEquals("default", network(List.of(PORT)));
    }

    /// Returns the node's own network of a task with these ports, on one network of the swarm for
    /// each value of `internal`.
    private static String network(List<PortConfig> ports, boolean... internal)
            throws DependencyStore.UnusableException {
        Task plain = TestObjects.task("t1", "n1", "run");
        Task task = new Task(plain.id(), Version.NONE, plain.createdAt(), plain.updatedAt(),
                plain.labels(), plain.spec(), new ServiceId("service"), 1, plain.nodeId(),
                plain.status(), plain.desiredState(), Optional.empty(), "web", new TreeMap<>(),
                Optional.of(new EndpointSpec(Optional.empty(), ports)), new Version(1),
                Version.NONE);
        List<TaskNetwork> networks = new ArrayList<>();
        for (int i = 0; i < internal.length; i++) {
            networks.add(new TaskNetwork(TestObjects.network("net" + i, i, internal[i]),
                    List.of("10.0." + i + ".5/24")));
        }
        return new ContainerPlan(task.withNetworks(networks), SELF,
                new Placement.Platform("x86_64", "linux"))
                .request(0, new DependencyStore()).network();
    }
}
