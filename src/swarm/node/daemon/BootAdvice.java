package swarm.node.daemon;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import swarm.core.model.Problem;

/// Finds out whether systemd will start this daemon at the next boot.
///
/// The advice is only in this node's own `/info`. As a problem of the node it would be a warning on
/// each reply, and an error for Docker's clients. It is read from files at each request, so it ends
/// as soon as the unit is enabled.
///
/// Source: sd_booted(3); systemd.unit(5), `WantedBy`; systemd.exec(5), `INVOCATION_ID`.
record BootAdvice(Settings settings) {
    private static final String UNIT = "swarm.service";

    /// Returns the advice, or none if the daemon will start or that is not known.
    List<Problem> find() {
        try {
            boolean concernsSystemd = isHostsOwn() && Files.exists(Path.of("/run/systemd/system"));
            return !concernsSystemd || isEnabled() || runsInOtherUnit() ? List.of()
                    : List.of(Problem.Kind.NOT_AT_BOOT.of("this node will not start at boot"));
        } catch (IOException unknown) {
            return List.of();
        }
    }

    /// Whether this is root's usual daemon, and not that of a user, a lab or a trial.
    private boolean isHostsOwn() {
        return settings.socket().equals(Path.of("/run/swarm.sock"))
                || settings.dataDir().equals(Path.of("/var/lib/swarm"));
    }

    private static boolean isEnabled() throws IOException {
        try (DirectoryStream<Path> wanted =
                Files.newDirectoryStream(Path.of("/etc/systemd/system"), "*.{wants,requires}")) {
            for (Path folder : wanted) {
                if (Files.exists(folder.resolve(UNIT))) {
                    return true;
                }
            }
            return false;
        }
    }

    /// Whether the operator's own unit or supervisor runs the daemon in the foreground. A daemon
    /// that a command has started in the background does not get the variable.
    private static boolean runsInOtherUnit() throws IOException {
        String groups = Files.readString(Path.of("/proc/self/cgroup"));
        boolean inOtherService = groups.contains(".service\n") && !groups.contains("/" + UNIT);
        return inOtherService && System.getenv("INVOCATION_ID") != null;
    }
}
