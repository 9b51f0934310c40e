package sim.worlds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sim.SimHost;
import swarm.core.model.Problem;

/// What the managers report when a firewall closes the port of one of them.
final class ClosedPortTest {
    private static final long MINUTE_MS = 60_000;

    private final ClusterWorld world = ClusterWorld.steady(1);
    private final ClosedPort port = new ClosedPort(world);
    private final SimHost follower = world.hosts().get(2);
    private final SimHost worker = world.hosts().getLast();

    @BeforeEach void begin() {
        world.begin();
    }

    private List<String> reported() {
        return port.status(world.leader().orElseThrow()).unsteady().values().stream()
                .filter(problem -> problem.is(Problem.Kind.MANAGER_PORT)).map(Problem::cause)
                .toList();
    }

    private String name(SimHost host) {
        return world.leader().orElseThrow().view().node(host.node).orElseThrow().description()
                .hostname();
    }

    @Test void closedFollowerIsUnreachableAndBothEndsNameThePort() {
        port.play(follower, world.hosts());
        world.splits.pass(MINUTE_MS);
        assertEquals(1, reported().size());
        assertTrue(reported().getFirst().contains(follower.addr() + "/tcp, so it is unreachable"));
        assertTrue(port.status(follower.manager().orElseThrow()).problem().orElseThrow().remedy()
                .contains(follower.addr()));
    }

    @Test void closedLeaderAdvisesANewClusterOnlyOnceTheOthersAreLost() {
        SimHost leader = world.leader().orElseThrow().host;
        port.play(leader, world.hosts());
        world.hosts().stream().filter(host -> host != leader).forEach(h -> h.kill("lost", true));
        world.splits.pass(MINUTE_MS / 2);
        assertTrue(port.status(leader.manager().orElseThrow()).problem().orElseThrow().remedy()
                .contains("--force-new-cluster"));
    }

    @Test void workerThatCannotDialAFollowerIsNamedUntilItCan() {
        port.play(follower, List.of(worker));
        world.splits.pass(MINUTE_MS);
        assertEquals(List.of(name(worker) + " cannot connect to this manager at " + follower.addr()
                + "/tcp, and would be down while it leads"), reported());
        world.network.heal();
        world.splits.pass(MINUTE_MS / 2);
        assertEquals(List.of(), reported());
    }

    @Test void managerThatIsStoppedAndReturnsIsNeverReported() {
        follower.kill("for a repair", false);
        for (int second = 0; second < 150; second++) {
            if (second == 90) {
                follower.start();
            }
            world.splits.pass(1_000);
            assertEquals(List.of(), reported());
        }
    }
}
