package swarm.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import swarm.core.model.HostPort;

/// The addresses that a node advertises and listens on, for each way to use --advertise-addr and
/// --listen-addr. No machine has an address in 192.0.2.0/24 (RFC 5737 §3).
class AdvertiseAddressTest {
    private static final String UNSET = "";
    /// The value that Docker's client sends if the flag is not used.
    private static final String DEFAULT = "0.0.0.0:2377";

    private static void assertAt(String advertised, String listens, String advertise,
            String listen) throws IOException {
        HostPort addr = AdvertiseAddress.choose(advertise, listen);
        assertEquals(advertised + ", listens at " + listens,
                addr.text() + ", listens at " + AdvertiseAddress.listen(listen, addr));
        assertEquals(advertised, AdvertiseAddress.chooseForJoin(advertise, listen, "127.0.0.1:1")
                .text());
    }

    @Test
    void advertisedAddressDefaultsToTheListenAddress() throws IOException {
        assertAt("127.0.0.5:2378", "0.0.0.0:2378", "127.0.0.5", "0.0.0.0:2378");
        assertAt("192.0.2.9:2378", "0.0.0.0:2378", "192.0.2.9", ":2378");
        assertAt("[::1]:2378", "0.0.0.0:2378", "::1", "0.0.0.0:2378");
        assertAt("127.0.0.5:2378", "127.0.0.5:2378", UNSET, "127.0.0.5:2378");
        assertAt("127.0.0.5:2377", "127.0.0.5:2377", UNSET, "127.0.0.5");
        assertAt("192.0.2.9:2378", "127.0.0.5:2378", "192.0.2.9", "127.0.0.5:2378");
    }

    @Test
    void advertisedPortIsAlsoTheListenPortUnlessForwarded() throws IOException {
        for (String listen : new String[] {UNSET, DEFAULT}) {
            assertAt("127.0.0.1:4000", "127.0.0.1:4000", "127.0.0.1:4000", listen);
            assertAt("192.0.2.9:4000", DEFAULT, "192.0.2.9:4000", listen);
        }
        assertAt("192.0.2.9:4000", "0.0.0.0:2378", "192.0.2.9:4000", "0.0.0.0:2378");
    }
}
