package e2e.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import run.TestPaths;

/// Commands whose daemon does not answer. They end when the test closes its socket.
class SilentDaemonSlow {
    @TempDir Path dir;

    @Test @Timeout(180)
    void onlyATerminalIsToldWhatACommandWaitsFor() throws IOException {
        try (ServerSocketChannel daemon = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            daemon.bind(UnixDomainSocketAddress.of(dir.resolve("s")));
            Path redirected = onTerminal("leave 2>errors");
            try (var _ = daemon.accept()) {
                Path leave = onTerminal("leave >/dev/null");
                Path list = onTerminal("node ls");
                Lab.await("both notices", () -> Files.readString(leave).contains("its tasks...")
                        && Files.readString(list).contains("Waiting for the daemon's answer"));
                assertEquals(1, Files.readAllLines(leave).size());
                assertEquals("", Files.readString(redirected));
                assertEquals("", Files.readString(dir.resolve("errors")));
            }
        }
    }

    /// Starts a command, and returns the file with its screen.
    private Path onTerminal(String words) throws IOException {
        Path screen = Files.createTempFile(dir, "screen", "");
        String command = "'%s' -jar '%s' -H 'unix://%s' %s".formatted(Lab.java(),
                TestPaths.jar(), dir.resolve("s"), words);
        new ProcessBuilder("script", "-qfc", command, "/dev/null").directory(dir.toFile())
                .redirectOutput(screen.toFile()).start();
        return screen;
    }
}
