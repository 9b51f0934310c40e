package swarm.core.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.PortAddresses;
import swarm.core.model.PortConfig;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;
import swarm.json.JsonException;
import swarm.json.RecordCodec;
import swarm.json.Since;

/// The stored routes of a node with two tasks on an internal network. Only `web` has a port.
class SavedRoutesTest {
    private static final Network NETWORK = TestObjects.network("back", 1, true);
    private static final List<NetworkEndpoint> TASKS =
            List.of(task("db", "10.0.1.11", false), task("web", "10.0.1.12", true));

    private static NetworkEndpoint task(String name, String address, boolean routedOut) {
        return new NetworkEndpoint(new TaskId(name), address, new NodeId("n1"), "10.77.0.1",
                List.of(), List.of(name), "", List.of(), true, false, false, routedOut, false);
    }

    private static SavedRoutes routes() {
        var network = new AgentMessage.NetworkUpdate(NETWORK.id(), Optional.of(NETWORK), TASKS,
                List.of());
        var web = new RouteTables.LocalTask(new TaskId("web"),
                new PortAddresses("10.77.0.1", "172.17.0.2"),
                List.of(new PortConfig("", "tcp", 80, 40_001, Optional.empty())), false);
        KnownRoutes routes = KnownRoutes.NONE
                .with(new AgentMessage.Networks(true, 4_789, List.of(network)))
                .withObserved(List.of(web), List.of());
        return routes.saved();
    }

    @Test void namesThatAlwaysResolveAreRestoredWithTheirChanges() throws JsonException {
        KnownRoutes first = KnownRoutes.NONE.with(routes()).with(names("10.0.1.2", List.of()));
        KnownRoutes second = first.with(names("10.0.1.3", List.of("10.0.1.2")));
        KnownRoutes read = KnownRoutes.NONE.with(SavedRoutes.fromBytes(first.saved().toBytes()))
                .with(SavedRoutes.fromBytes(second.since(first).toBytes()));
        NetworkTable restored = KnownRoutes.NONE.with(read.saved().restoredNetworks()).networks()
                .find(NETWORK.id()).orElseThrow();
        assertEquals(Optional.of(List.of("api")), restored.services().find("10.0.1.3"));
        assertEquals(Optional.empty(), restored.services().find("10.0.1.2"));
        assertTrue(RecordCodec.release(second.saved()) <= Since.OLDEST_PEER);
    }

    private static AgentMessage.Networks names(String address, List<String> gone) {
        return new AgentMessage.Networks(false, 4_789, List.of(),
                List.of(new AgentMessage.VirtualIpUpdate(NETWORK.id(), List.of(address), gone,
                        new TreeMap<>(Map.of(address, List.of("api"))), List.of(), List.of())));
    }

    @Test void lastReleaseCanReadThem() throws JsonException {
        int needed = RecordCodec.release(SavedRoutes.fromBytes(routes().toBytes()));
        assertTrue(needed <= Since.OLDEST_PEER, "they need release " + needed);
    }
}
