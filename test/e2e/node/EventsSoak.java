package e2e.node;

import static e2e.node.EventsSlow.awaitEvent;
import static e2e.node.EventsSlow.follow;
import static e2e.node.EventsSlow.lab;
import static e2e.node.EventsSlow.past;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.time.Instant;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import swarm.http.ClientResponse;
import swarm.io.engine.docker.JsonLines;

/// The events of several managers, and a client that does not read them.
class EventsSoak {
    /// More events than the daemon buffers for a client and than fit into its socket.
    private static final int UNREAD = 6_000;

    @BeforeAll static void begin() throws IOException {
        EventsSlow.begin();
    }

    @AfterAll static void end() throws IOException {
        EventsSlow.end();
    }

    @Test
    void clientThatDoesNotReadIsDisconnected() throws IOException {
        try (ClientResponse call = follow(); ApiClient api = new ApiClient(lab)) {
            for (int i = 0; i < UNREAD / 2; i++) {
                api.ask("POST", "/configs/create", "{\"Name\":\"c\",\"Data\":\"eA==\"}").ok();
                api.ask("DELETE", "/configs/c", "").ok();
            }
            JsonLines live = new JsonLines(call.body());
            awaitEvent(live, "config remove", "c");
            assertTrue(assertThrows(IOException.class, () -> awaitEvent(live, "config update", "c"))
                    .getMessage().contains("closed in the middle"));
        }
    }

    @Test
    void everyManagerSendsTheSameEvents() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 0)) {
            for (int i = 0; i < 3; i++) {
                cluster.node(i).swarm("service", "create", "--detach", "--name", "web" + i,
                        "--replicas", "0", "x").ok();
            }
            TreeSet<String> events = new TreeSet<>();
            for (int i = 0; i < 3; i++) {
                Lab asked = cluster.node(i);
                Lab.await("it has heard of all", () -> past(asked, "--filter", "type=service")
                        .ok().out().endsWith("service create web2\n"));
                events.add(asked.docker("events", "--since", "0", "--until", "" + Instant.now(),
                        "--filter", "event=create", "--format", "json").ok().out());
            }
            assertEquals(1, events.size(), events.toString());
        }
    }
}
