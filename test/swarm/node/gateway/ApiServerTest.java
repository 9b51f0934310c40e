package swarm.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.io.disk.StateDir;
import swarm.node.Lifecycle;
import swarm.node.membership.NodeContext;
import swarm.runtime.EventLog;

/// The answers that the daemon gives without a manager.
class ApiServerTest {
    @TempDir
    private Path dir;

    @Test
    void infoHasTheHostNameThatTheDaemonWasGiven() throws IOException {
        Files.createFile(dir.resolve("socket"));
        try (StateDir state = StateDir.open(dir.resolve("state"));
                EngineGateway gateway = EngineGateway.open("none", dir.resolve("socket"), state);
                EventLog log = new EventLog(System.err, false, _ -> { });
                Lifecycle lifecycle = new Lifecycle(new NodeContext(state,
                        new SecureRandom(), gateway.engine(), () -> "one", log, _ -> { }))) {
            assertEquals("one", new ApiServer(lifecycle, gateway, List::of).info().str("Name"));
        }
    }
}
