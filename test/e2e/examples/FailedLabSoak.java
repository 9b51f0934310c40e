package e2e.examples;

import static e2e.examples.ReadmeSlow.JVM_FLAGS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import e2e.CommandResult;
import e2e.TempDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A lab that cannot be started, because one of its ports is in use.
class FailedLabSoak {
    private static final Path ROOT = Path.of(System.getProperty("test.dir")).getParent();

    @Test
    void failedLabStartLeavesNothing() throws IOException {
        Path scratch = TempDirectory.make("swm");
        Path place = scratch.resolve("lab");
        Map<String, String> environment = Map.of("DOCKER_HOST", "unix:///nonexistent/docker.sock",
                "SWARM_LAB", place.toString(), "JAVA_TOOL_OPTIONS", JVM_FLAGS);
        try (ServerSocket _ = new ServerSocket(2377, 1, InetAddress.ofLiteral("127.0.0.2"))) {
            CommandResult up =
                    CommandResult.run(environment, List.of("make", "-C", ROOT.toString(), "lab"));
            assertNotEquals(0, up.status(), up.out());
        }
        assertFalse(Files.exists(place));
        TempDirectory.remove(scratch);
    }
}
