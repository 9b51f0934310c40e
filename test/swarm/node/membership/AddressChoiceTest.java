package swarm.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.DataPath;
import swarm.core.model.HostPort;
import swarm.core.model.Problem;
import swarm.runtime.HostInterface;
import swarm.runtime.HostInterface.Kind;

/// The addresses that a node chooses from the interfaces of its host.
class AddressChoiceTest {
    private static final HostInterface LO = link("lo", Kind.LOOPBACK, true, 65_536, "127.0.0.1");
    private static final HostInterface ETH = link("eth0", Kind.OTHER, true, 1_500, "192.0.2.1");
    private static final HostInterface VPN = link("wg0", Kind.OTHER, true, 1_420, "10.8.0.1");
    private static final HostInterface DOCKER = link("docker0", Kind.BRIDGE, true, 900, "10.9.0.1");

    private static HostInterface link(String name, Kind kind, boolean up, int mtu, String ip) {
        return new HostInterface(name, kind, up, mtu,
                List.of(new HostInterface.Address(InetAddress.ofLiteral(ip), 24)));
    }

    @Test
    void advertisesTheOnlyAddressThatOtherHostsMayReach() throws IOException {
        assertEquals("192.0.2.1", AdvertiseAddress.singleAddress(List.of(LO, DOCKER, ETH,
                link("eth1", Kind.OTHER, false, 1_500, "192.0.2.2"),
                link("swarm0", Kind.OTHER, true, 1_500, "192.0.2.3"))));
        assertTrue(assertThrows(IOException.class,
                () -> AdvertiseAddress.singleAddress(List.of(ETH, VPN))).getMessage()
                .endsWith("(192.0.2.1 on eth0 and 10.8.0.1 on wg0)"));
    }

    @Test
    void dataPathHasTheMtuOfItsInterfaceOrElseTheSmallest() {
        List<HostInterface> links = List.of(LO, DOCKER, ETH, VPN);
        List<String> outside = List.of("10.8.0.1", "192.0.2.1");
        assertEquals(new DataPath("192.0.2.1", false, outside, 1_500, true),
                DataPathAddress.of(links, "192.0.2.1", false, true));
        assertEquals(new DataPath("203.0.113.1", true, outside, 1_420, true),
                DataPathAddress.of(links, "203.0.113.1", true, true));
    }

    @Test
    void onlyAnAddressThatTheHostNeverHadGetsAdvice() {
        HostPort absent = new HostPort("203.0.113.99", 2_377);
        Problem advice = new OwnAddress(absent, false).adviceForOnlyNode().orElseThrow();
        assertTrue(advice.advice());
        assertTrue(advice.text().matches(".*203.0.113.99.*NAT.*--advertise-addr.*"), advice::text);
        assertEquals(Optional.empty(), new OwnAddress(absent, true).adviceForOnlyNode());
        assertEquals(Optional.empty(),
                new OwnAddress(new HostPort("127.0.0.2", 2_377), false).adviceForOnlyNode());
    }

    @Test
    void lostAddressIsReplacedOnlyFromItsOwnSubnet() {
        assertEquals(Optional.empty(), OwnAddress.inSubnetOf("10.8.0.7", List.of(LO, ETH)));
        assertEquals(Optional.of("10.8.0.1"), OwnAddress.inSubnetOf("10.8.0.7", List.of(ETH, VPN)));
    }
}
