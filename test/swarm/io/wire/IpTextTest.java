package swarm.io.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;

/// Addresses in the format of RFC 5952 §4.
final class IpTextTest {
    @Test void longestRunOfZerosIsLeftOut() {
        for (String text : new String[] {"::", "::1", "fd00::", "fd00::1", "2001:db8::1:0:0:1",
                "2001:db8:0:1:1:1:1:1", "1:0:0:2::3", "10.0.0.0"}) {
            assertEquals(text, IpText.of(InetAddress.ofLiteral(text)));
        }
        assertEquals("2001:db8::1", IpText.of(InetAddress.ofLiteral("2001:DB8:0:0:0:0:0:1")));
    }
}
