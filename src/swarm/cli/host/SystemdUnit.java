package swarm.cli.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import swarm.cli.command.GlobalFlags;
import swarm.cli.command.HostNode;

/// The systemd unit that runs this host's daemon, if swarm is installed.
///
/// An edge. The unit is the only one that starts root's usual daemon: a daemon beside it would lock
/// the state directory, and the unit could not start.
///
/// Source: sd_booted(3), sd_notify(3), systemctl(1), systemd-run(1).
final class SystemdUnit {
    static final String NAME = "swarm.service";
    /// The variable that systemd sets for a service that reports when it is ready.
    static final String NOTIFY_SOCKET = "NOTIFY_SOCKET";
    /// The variable that systemd sets for the processes of any unit.
    static final String INVOCATION_ID = "INVOCATION_ID";
    private static final Path SETTINGS = Path.of("/etc/default/swarm");
    /// Becomes the command that follows, in a control group of its own.
    private static final String SCOPE = "systemd-run --scope --quiet --collect --description=swarm";

    private SystemdUnit() {
    }

    /// Returns whether systemd has started this host and can start the unit.
    static boolean exists() throws IOException, InterruptedException {
        return isBooted() && run("sh", "-c", "systemctl show --property=LoadState " + NAME
                + " | grep -q =loaded");
    }

    /// Returns the words that run a command of root outside its login session, at whose end systemd
    /// may kill it (logind.conf(5), `KillUserProcesses`). None if there is no such session.
    static List<String> outsideSession() throws IOException, InterruptedException {
        boolean inSession = isBooted() && System.getProperty("user.name").equals("root")
                && Files.readString(Path.of("/proc/self/cgroup")).contains("/user.slice/");
        return inSession && run("sh", "-c", SCOPE + " true") ? List.of(SCOPE.split(" "))
                : List.of();
    }

    /// Returns a warning if the unit is enabled, and lacks options that a command has for the
    /// host's daemon. The unit's daemon ignores them, now or after the next boot.
    static Optional<String> warningAbout(GlobalFlags global)
            throws IOException, InterruptedException {
        if (!isBooted() || !global.text("host").equals(HostNode.ADDRESS)) {
            return Optional.empty();
        }
        List<String> lines = new ArrayList<>();
        for (String name : List.of("data-dir", "engine", "group", "hostname")) {
            if (!global.text(name).isEmpty()) {
                lines.add("SWARM_" + name.toUpperCase(Locale.ROOT).replace('-', '_') + "="
                        + global.text(name));
            }
        }
        lines.removeAll(List.of("SWARM_DATA_DIR=/var/lib/swarm", "SWARM_ENGINE=docker"));
        if (!lines.isEmpty()) {
            lines.removeAll(settings());
        }
        return lines.isEmpty() || !run("systemctl", "--quiet", "is-enabled", NAME)
                ? Optional.empty()
                : Optional.of("Warning: " + NAME + " runs the daemon without this command's "
                        + "options; add " + String.join(" and ", lines) + " to " + SETTINGS
                        + ", and run `systemctl restart swarm`.");
    }

    /// Returns the settings in the unit's file as `NAME=value`.
    ///
    /// @throws IOException if systemd would misread a line
    private static List<String> settings() throws IOException, InterruptedException {
        Process reader = new ProcessBuilder("sh", "-c", Installer.script("settings.sh"), "sh",
                "print").start();
        List<String> lines = reader.inputReader().lines().toList();
        String misread = String.join("\n", reader.errorReader().lines().toList());
        if (reader.waitFor() != 0) {
            throw new IOException(misread);
        }
        return lines;
    }

    private static boolean isBooted() {
        return Files.isDirectory(Path.of("/run/systemd/system"));
    }

    /// Starts the unit and waits until its daemon is ready or has failed. Returns whether it is
    /// ready. The unit checks its settings too, but reports only to the journal.
    static boolean start() throws IOException, InterruptedException {
        settings();
        return run("systemctl", "start", NAME);
    }

    /// Returns whether this process is the main process of a unit that waits for `ready`.
    static boolean waits() {
        return System.getenv(NOTIFY_SOCKET) != null;
    }

    /// Tells systemd that this process is ready.
    static void ready() throws IOException, InterruptedException {
        run("systemd-notify", "--ready");
    }

    /// Returns whether the command has succeeded.
    private static boolean run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD).start().waitFor() == 0;
    }
}
