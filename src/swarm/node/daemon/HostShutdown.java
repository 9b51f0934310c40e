package swarm.node.daemon;

import java.io.IOException;
import swarm.runtime.Subprocess;

/// Finds out whether the host is shutting down. systemd stops the daemon before the engine, so
/// the containers still run when the daemon has to decide whether they will go on.
///
/// Source: systemctl(1), is-system-running.
final class HostShutdown {
    private static final long TIMEOUT_S = 2;

    private HostShutdown() { }

    /// Returns false on a host without systemd, and if systemd does not answer.
    static boolean begun() {
        try {
            return Subprocess.run("", TIMEOUT_S, "systemctl", "is-system-running").output()
                    .equals("stopping");
        } catch (IOException noSystemd) {
            return false;
        }
    }
}
