package e2e.images;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A host that is slow, but not down, is awaited with its image.
class SlowSenderSoak extends ImageHosts {
    /// Drops the TLS messages of the first host's links to itself, on which it delivers images.
    private static final String HOLD =
            " OUTPUT -o lo -p tcp --dport 2377 -m length --length 200: -j DROP";
    /// TCP repeats a message after 13 s, and then after 26 s.
    private static final Duration HELD = Duration.ofSeconds(16);

    @Test void noTaskIsRejectedWhileTheSendersHandshakeLasts() throws IOException {
        cluster.heartbeat("10s");
        String id = cluster.engine(0).build("app", 1);
        cluster.net().sh(0, "iptables -I" + HOLD);
        cluster.node(0).swarm("service", "create", "-d", "--name", "app", "--no-resolve-image",
                "--constraint", "node.hostname==node2", "app", "sleep", "100000").ok();
        Lab.await("a handshake is held", () -> !cluster.net()
                .sh(0, "iptables-save -c | grep -e --length").startsWith("[0:"));
        Lab.pause(HELD);
        cluster.net().sh(0, "iptables -D" + HOLD);
        Lab.await("the task runs", () -> cluster.runningTasks(0).size() == 1);
        assertEquals(List.of(""), cluster.list(0, "/tasks").stream()
                .map(task -> task.asObj().obj("Status").str("Err")).toList());
        assertEquals(layers(0, id), layers(1, "app"));
    }
}
