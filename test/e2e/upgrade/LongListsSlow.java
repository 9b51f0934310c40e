package e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.ApiClient;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Lists that are sent in parts, by the leader and through a follower.
class LongListsSlow {
    /// A config of the largest size, in base 64.
    private static final String DATA = "eHh4".repeat(340_000);

    @Test
    void listInPartsPassesThroughAFollower() throws IOException {
        assertEachManagerLists(2);
    }

    static void assertEachManagerLists(int count) throws IOException {
        try (TestCluster cluster = TestCluster.withDefaults(2, 0)) {
            cluster.unhurried();
            create(cluster.node(0), count);
            for (Lab manager : cluster.nodes()) {
                leaveDuringList(manager);
                assertListed(manager, count);
            }
        }
    }

    /// On a busy host a follower may need longer than an election timeout for such an entry. The
    /// outcome of the request is then unknown, so it is repeated.
    static void create(Lab manager, int count) throws IOException {
        try (ApiClient api = new ApiClient(manager)) {
            for (int i = 0; i < count; i++) {
                String spec = "{\"Name\":\"c" + i + "\",\"Data\":\"" + DATA + "\"}";
                Lab.await("config " + i + " exists", () -> List.of(201, 409)
                        .contains(api.ask("POST", "/configs/create", spec).status()));
            }
        }
    }

    /// Asks for the list, and closes the connection after its first bytes.
    private static void leaveDuringList(Lab manager) throws IOException {
        try (SocketChannel client = SocketChannel.open(
                UnixDomainSocketAddress.of(manager.host().substring("unix://".length())))) {
            client.write(StandardCharsets.US_ASCII.encode(
                    "GET /configs HTTP/1.1\r\nHost: d\r\n\r\n"));
            client.read(ByteBuffer.allocate(100));
        }
    }

    /// The second request shows that the links are usable after the list.
    static void assertListed(Lab manager, int count) throws IOException {
        try (ApiClient api = new ApiClient(manager)) {
            assertEquals(count, api.list("/configs").stream()
                    .filter(config -> config.obj("Spec").str("Data").equals(DATA)).count());
            assertEquals(List.of(), api.list("/services"));
        }
    }
}
