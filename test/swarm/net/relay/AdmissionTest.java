package swarm.net.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.TaskId;
import swarm.core.routes.NetworkTable;
import swarm.core.routes.RouteTables;

/// Which relayed packets a node hands to its tunnels.
class AdmissionTest {
    private static byte[] packet(int sender, int tunnel) {
        return ByteBuffer.allocate(64).putChar((char) sender).putChar((char) 1).putInt(0x0800_0000)
                .putInt(tunnel << 8).array();
    }

    private static NetworkEndpoint endpoint(int node) {
        return new NetworkEndpoint(new TaskId("t"), "10.0.1.9", new NodeId("n" + node), "",
                List.of(), List.of(), "", List.of(), true, false, false);
    }

    private static NetworkTable table(Network network, int node) {
        return NetworkTable.of(network, List.of(endpoint(node)));
    }

    @Test void packetsOfAnEncryptedNetworkLeaveOnlyThroughTheRelay() {
        TreeMap<NodeId, Peer> peers = new TreeMap<>();
        Stream.of(1, 2).map(number -> TestObjects.peer(number, false))
                .forEach(peer -> peers.put(peer.node(), peer));
        Network network = TestObjects.encrypted(TestObjects.network("back", 2, false));
        RouteTables tables = new RouteTables(new NodeId("n1"), 4_789, true, peers,
                Optional.empty(), List.of(table(network, 2)),
                RouteTables.Unforwarded.NONE);
        assertEquals(Optional.of("241.0.0.2"), tables.way(network, endpoint(2)));
        assertEquals(Optional.empty(), tables.way(network, endpoint(3)), "an unknown node");
    }

    @Test void nodeSendsOnlyIntoTheNetworksOfItsContainers() {
        TreeMap<NodeId, Peer> peers = new TreeMap<>();
        Stream.of(1, 2, 3).map(number -> TestObjects.peer(number, true))
                .forEach(peer -> peers.put(peer.node(), peer));
        Admission admission = new Admission(new RouteTables(new NodeId("n1"), 4_789, true, peers,
                Optional.empty(), List.of(table(TestObjects.network("front", 1, false), 2),
                        table(TestObjects.encrypted(TestObjects.network("back", 2, false)), 3)),
                RouteTables.Unforwarded.NONE));
        assertEquals(4_789, admission.port(packet(2, 4_097)));
        assertEquals(4_790, admission.port(packet(3, 4_098)));
        assertEquals(0, admission.port(packet(3, 4_097)));
        assertEquals(0, admission.port(packet(2, 4_098)));
        assertEquals(0, admission.port(packet(2, 4_099)), "this node is not on that network");
        assertEquals(4_789, admission.port(packet(3, 0)), "every member may use published ports");
        assertEquals(0, admission.port(packet(4, 0)));
        assertEquals(0, admission.port(packet(0, 0)));
    }
}
