package swarm.cli.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import swarm.cli.command.CommandException;
import swarm.cli.command.GlobalFlags;

/// Makes sure that the socket and the state directory of a command belong to one daemon. A request
/// goes to the socket and a stop to the directory, whichever of the two the user has named.
///
/// An edge. A daemon locks its directory, and saves its socket there before it answers. The saved
/// socket alone proves nothing: a copy of the directory has it too, and another daemon may use it.
final class NamedDaemon {
    private static final String SAVED_HOST = "SWARM_HOST=";
    private static final String UNIX = "unix://";

    private NamedDaemon() {
    }

    /// Sets the socket to that of the directory's daemon, or refuses a socket of another daemon.
    /// Does nothing if neither has a daemon, so that the command can start one.
    static void resolve(GlobalFlags global) throws CommandException {
        Path state = Path.of(global.text("data-dir"));
        String host = global.text("host");
        try {
            if (global.namesHost() && (global.remote() || isAgreed(global, state))) {
                return;
            }
            boolean isTaken = liveHost(state).isEmpty()
                    && (global.remote() || DaemonLauncher.answers(host));
            // Read again: the directory's daemon may have started, and given that answer.
            Optional<String> own = liveHost(state);
            if (own.isPresent() && !global.namesHost()) {
                global.useHost(own.get());
            } else if (own.map(socket -> !isSame(socket, host)).orElse(isTaken)) {
                throw CommandException.of("cannot use the daemon at " + host + ": its state "
                        + "directory is not " + state + "; correct --data-dir, or give --host "
                        + "the socket for that directory");
            }
        } catch (IOException unreadable) {
            throw CommandException.of("find the daemon of " + state, unreadable);
        }
    }

    /// Returns whether the directory has saved the named socket. If it is unreadable, or its disk
    /// was too full for that file, a user who has named both is trusted.
    private static boolean isAgreed(GlobalFlags global, Path state) throws IOException {
        return savedHost(state).map(saved -> isSame(saved, global.text("host")))
                .orElse(global.namesDirectory() && !Files.notExists(state.resolve("lock")));
    }

    private static Optional<String> liveHost(Path state) throws IOException {
        Optional<String> saved = savedHost(state);
        return saved.isPresent() && DaemonLauncher.running(state).isPresent() ? saved
                : Optional.empty();
    }

    private static Optional<String> savedHost(Path state) throws IOException {
        Path options = state.resolve("options");
        return !Files.isReadable(options) ? Optional.empty() : Files.readAllLines(options).stream()
                .filter(line -> line.startsWith(SAVED_HOST)).findFirst()
                .map(line -> line.substring(SAVED_HOST.length()));
    }

    /// Follows links, such as `/var/run`.
    private static boolean isSame(String one, String other) {
        try {
            return Files.isSameFile(Path.of(one.replace(UNIX, "")),
                    Path.of(other.replace(UNIX, "")));
        } catch (IOException missing) {
            return false;
        }
    }
}
