package swarm.node.daemon;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/// Finds out whether the host is shutting down. systemd stops the daemon before the engine, so
/// the containers still run when the daemon has to decide whether they will go on.
///
/// Source: systemctl(1), is-system-running.
final class HostShutdown {
    private static final long TIMEOUT_MS = 2_000;

    private HostShutdown() { }

    /// Returns false on a host without systemd, and if systemd does not answer.
    static boolean begun() throws InterruptedException {
        try {
            Process systemctl = new ProcessBuilder("systemctl", "is-system-running")
                    .redirectError(ProcessBuilder.Redirect.DISCARD).start();
            if (!systemctl.waitFor(TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                systemctl.destroyForcibly();
                return false;
            }
            return new String(systemctl.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .strip().equals("stopping");
        } catch (IOException noSystemd) {
            return false;
        }
    }
}
