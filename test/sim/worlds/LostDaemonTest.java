package sim.worlds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sim.SimHost;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.store.View;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// A task with data gets no successor while only the daemon of its host is away. The simulated
/// swarm has no network and no published port.
final class LostDaemonTest {
    /// Longer than a node takes to be down, and than every wait in these tests.
    private static final long LONG_MS = 45_000;

    private final ClusterWorld world = ClusterWorld.steady(1);
    private final SimHost worker = world.hosts().getLast();

    private View view() {
        return world.leader().orElseThrow().view();
    }

    private void ask(String method, String target, String body) {
        int[] status = {0};
        world.users.ask(List.of(world.leader().orElseThrow().host), method, "/v1.41" + target, body,
                answer -> status[0] = answer.status());
        world.splits.pass(2_000);
        assertTrue(status[0] == 200 || status[0] == 201, target + ": " + status[0]);
    }

    private void setAvailability(SimHost host, String availability) {
        Node node = view().node(host.node).orElseThrow();
        ask("POST", "/nodes/" + node.key() + "/update?version=" + node.version().index(),
                RecordCodec.toJson(node.spec(), JsonView.API).asObj()
                        .with("Availability", availability).text());
    }

    private static String spec(long replicas, String data, String wait) {
        Json.Obj volume = Json.obj().with("Type", "volume").with("Source", "rows")
                .with("Target", "/data");
        return Users.withContainer(Users.spec("db", Users.replicas(replicas), "run", "any"),
                        "Mounts", new Json.Arr(List.of(volume)))
                .with("Labels", Json.obj().with("swarm.data", data).with("swarm.data-wait", wait))
                .text();
    }

    /// Starts the service on the worker, and kills the worker's daemon.
    private void loseDaemon(String data, String wait) {
        world.begin();
        List<SimHost> managers = world.hosts().stream().filter(host -> host != worker).toList();
        managers.forEach(host -> setAvailability(host, "pause"));
        ask("POST", "/services/create", spec(1, data, wait));
        managers.forEach(host -> setAvailability(host, "active"));
        assertEquals(List.of(worker), running());
        worker.kill("by mistake", false);
    }

    private List<SimHost> running() {
        return world.hosts().stream().filter(host -> !host.engine.running("db.").isEmpty())
                .toList();
    }

    private boolean hasSuccessor() {
        return running().stream().anyMatch(host -> host != worker);
    }

    private void assertWaits() {
        world.splits.pass(LONG_MS);
        assertEquals(List.of(worker), running());
        assertEquals("heartbeat failure; its host answers",
                view().node(worker.node).orElseThrow().status().message());
    }

    @ParameterizedTest
    @CsvSource({"shared, 30s", "shared, 0s", "local, 5s"})
    void taskStaysTheOnlyOneUntilItsDaemonIsBack(String data, String wait) {
        loseDaemon(data, wait);
        List<String> before = worker.engine.running("db.");
        assertWaits();
        worker.start();
        world.splits.pass(LONG_MS);
        assertEquals(List.of(worker), running());
        assertEquals(before, worker.engine.running("db."));
    }

    @Test void taskWithoutDataIsReplaced() {
        loseDaemon("none", "0s");
        world.splits.pass(LONG_MS);
        assertTrue(hasSuccessor());
        assertEquals("heartbeat failure",
                view().node(worker.node).orElseThrow().status().message());
    }

    @Test void newLeaderWaitsToo() {
        loseDaemon("shared", "0s");
        assertWaits();
        world.leader().orElseThrow().host.kill("to change the leader", true);
        assertWaits();
    }

    @Test void waitBeginsWhenTheHostFallsSilent() {
        loseDaemon("shared", "30s");
        assertWaits();
        worker.kill("by a power cut", true);
        world.splits.pass(25_000);
        assertEquals(List.of(), running());
        world.splits.pass(20_000);
        assertTrue(hasSuccessor());
    }

    @Test void drainEndsTheWait() {
        loseDaemon("shared", "30s");
        assertWaits();
        setAvailability(worker, "drain");
        assertTrue(hasSuccessor());
    }

    @Test void removalOfTheNodeEndsTheWait() {
        loseDaemon("shared", "30s");
        assertWaits();
        ask("DELETE", "/nodes/" + worker.node.text(), "");
        assertTrue(hasSuccessor());
    }

    @Test void scaleToZeroAndBackDoesNotEndTheWait() {
        loseDaemon("shared", "0s");
        for (long replicas : List.of(0, 1)) {
            Service db = view().serviceNamed("db").orElseThrow();
            ask("POST", "/services/db/update?version=" + db.version().index(),
                    spec(replicas, "shared", "0s"));
            assertWaits();
        }
    }

    @Test void serviceThatIsCreatedAgainWaitsTooUntilTheHostFallsSilent() {
        loseDaemon("shared", "0s");
        assertWaits();
        ask("DELETE", "/services/db", "");
        ask("POST", "/services/create", spec(1, "shared", "0s"));
        assertWaits();
        worker.kill("by a power cut", true);
        world.splits.pass(LONG_MS);
        assertTrue(hasSuccessor());
    }
}
