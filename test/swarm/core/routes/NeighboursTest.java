package swarm.core.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;

/// What [Neighbours] keeps over random changes, against what a walk of all networks finds.
class NeighboursTest {
    private static final List<NodeId> NODES =
            IntStream.range(0, 6).mapToObj(number -> new NodeId("n" + number)).toList();
    private static final NodeId SELF = NODES.getFirst();
    private static final int NETWORKS = 3;
    private static final int TASKS = 4;

    private final Random random = new Random(1);

    @Test void followsChangesOfNetworksAndEndpoints() {
        Neighbours neighbours = new Neighbours(SELF);
        KnownRoutes before = KnownRoutes.NONE;
        for (int i = 0; i < 2_000; i++) {
            KnownRoutes now = before.with(new AgentMessage.Networks(random.nextInt(50) == 0, 4_789,
                    List.of(update(), update())));
            boolean changed = neighbours.follow(before, now);
            assertTrue(changed || nodes(before).equals(nodes(now)), "a change was not reported");
            assertEquals(nodes(now),
                    NODES.stream().filter(neighbours::contains).collect(Collectors.toSet()));
            assertEquals(endpoints(now).filter(endpoint -> endpoint.attached()
                    && endpoint.node().equals(SELF)).collect(Collectors.toSet()),
                    Set.copyOf(neighbours.attachments()));
            before = now;
        }
    }

    private static Stream<NetworkEndpoint> endpoints(KnownRoutes routes) {
        return routes.networks().values().stream()
                .flatMap(table -> table.endpoints().values().stream());
    }

    private static Set<NodeId> nodes(KnownRoutes routes) {
        return endpoints(routes).map(NetworkEndpoint::node).collect(Collectors.toSet());
    }

    private AgentMessage.NetworkUpdate update() {
        int number = random.nextInt(NETWORKS);
        Network network = TestObjects.network("net" + number, number, false);
        int task = random.nextInt(TASKS);
        NetworkEndpoint endpoint = new NetworkEndpoint(new TaskId("t" + task),
                network.subnet().address(2 + task), NODES.get(random.nextInt(NODES.size())), "host",
                List.of(), List.of(), "", List.of(), true, random.nextBoolean(), false);
        return switch (random.nextInt(10)) {
            case 0 -> AgentMessage.NetworkUpdate.left(network.id());
            case 1, 2 -> new AgentMessage.NetworkUpdate(network.id(), Optional.of(network),
                    List.of(endpoint), List.of());
            case 3, 4 -> new AgentMessage.NetworkUpdate(network.id(), Optional.empty(), List.of(),
                    List.of(endpoint.task()));
            default -> new AgentMessage.NetworkUpdate(network.id(), Optional.empty(),
                    List.of(endpoint), List.of());
        };
    }
}
