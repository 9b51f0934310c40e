package e2e.links;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.TaskId;
import swarm.core.routes.NetworkTable;
import swarm.core.routes.RouteTables;
import swarm.io.wire.Dialer;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.net.relay.Relay;

/// A worker's link to a manager's relay, with a socket on loopback in the place of the tunnel.
class RelayTest {
    private static final NodeId MANAGER = new NodeId("m1");
    private static final NodeId WORKER = new NodeId("w1");
    private static final NodeId OTHER = new NodeId("w2");
    private static final List<NodeId> BY_NUMBER = List.of(MANAGER, WORKER, OTHER);
    private static final Network OWN = TestObjects.encrypted(TestObjects.network("own", 1, false));
    private static final Network FOREIGN =
            TestObjects.encrypted(TestObjects.network("foreign", 2, false));

    private static int number(NodeId node) {
        return BY_NUMBER.indexOf(node) + 1;
    }

    private static NetworkTable withContainerOn(Network network, NodeId node) {
        return NetworkTable.of(network, List.of(new NetworkEndpoint(new TaskId("t"), "10.0.1.9",
                node, "", List.of(), List.of(), "", List.of(), true, false, false)));
    }

    /// Encrypted networks have the port after the swarm's.
    private static RouteTables tables(int encryptedPort) {
        TreeMap<NodeId, Peer> peers = new TreeMap<>();
        BY_NUMBER.forEach(node -> peers.put(node, new Peer(node, "", number(node), "127.0.0.1",
                "127.0.0.1", List.of(), 1_500, true, true, true, 0, false)));
        return new RouteTables(MANAGER, encryptedPort - 1, false, peers, Optional.empty(),
                List.of(withContainerOn(OWN, WORKER), withContainerOn(FOREIGN, OTHER)),
                RouteTables.Unforwarded.NONE);
    }

    private static byte[] packet(NodeId sender, Network network) {
        return ByteBuffer.allocate(64).putChar((char) number(sender))
                .putChar((char) number(MANAGER)).putInt(0x0800_0000)
                .putInt((int) network.vxlanId() << 8).array();
    }

    @Test void senderIsTakenFromTheCertificate() throws IOException {
        try (DatagramSocket tunnel = new DatagramSocket(LinkFixture.loopback(0));
                Relay relay = new Relay(MANAGER, Optional.<Dialer>empty()::orElseThrow, List::of,
                        _ -> { });
                LinkFixture links = new LinkFixture()) {
            relay.set(tables(tunnel.getLocalPort()));
            Link link = links.dial(links.server(relay::serve), Protocol.DATA,
                    links.tls(LinkFixture.WORKER));
            link.send(packet(OTHER, FOREIGN));
            link.send(packet(WORKER, OWN));
            DatagramPacket first = new DatagramPacket(new byte[64], 64);
            tunnel.setSoTimeout((int) LinkFixture.PATIENCE.toMillis());
            tunnel.receive(first);
            assertEquals(OWN.vxlanId(), ByteBuffer.wrap(first.getData()).getInt(4) >>> 8);
        }
    }
}
