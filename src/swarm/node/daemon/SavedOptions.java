package swarm.node.daemon;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import swarm.io.disk.StateDir;
import swarm.node.membership.Origin;

/// Saves the daemon's options. The file `options` has all with which it was started, so that
/// `install` can give them to the unit.
///
/// A member of a swarm also keeps `--engine` and `--hostname` if its daemon starts without them. A
/// copy of the state directory does not keep the original's name. A systemd unit repeats its
/// options at each start. They are not kept, so that one ends when the operator removes it.
final class SavedOptions {
    private final StateDir dir;
    private final Settings given;
    /// The saved values that apply to this start.
    private final Optional<String> keptEngine;
    private final Optional<String> keptHostname;

    SavedOptions(StateDir dir, Settings given) throws IOException {
        this.dir = dir;
        this.given = given;
        boolean isMember = dir.files().read(StateDir.NODE).isPresent();
        boolean keepsEngine = isMember && given.engine().isEmpty();
        boolean keepsHostname = isMember && given.hostname().isEmpty() && !Origin.isCopy(dir);
        keptEngine = keepsEngine ? read(StateDir.ENGINE) : Optional.empty();
        keptHostname = keepsHostname ? read(StateDir.HOSTNAME) : Optional.empty();
    }

    String engine() {
        return given.engine().or(() -> keptEngine).orElse("docker");
    }

    /// Returns the node's name; empty if it is that of the host.
    Optional<String> hostname() {
        return given.hostname().or(() -> keptHostname);
    }

    /// Saves the options, and those in the daemon's `environment`. sd_notify(3) has the variable of
    /// a unit.
    void save(Map<String, String> environment) throws IOException {
        boolean inUnit = environment.containsKey("NOTIFY_SOCKET");
        write(StateDir.ENGINE, inUnit ? keptEngine : given.engine().or(() -> keptEngine));
        write(StateDir.HOSTNAME, inUnit ? keptHostname : hostname());
        write(StateDir.OPTIONS, Optional.of(given.lines(environment)));
    }

    private Optional<String> read(String file) throws IOException {
        return dir.files().read(file).map(line -> new String(line, StandardCharsets.UTF_8).strip())
                .filter(value -> !value.isEmpty());
    }

    private void write(String file, Optional<String> value) throws IOException {
        if (value.isEmpty()) {
            dir.files().remove(file);
        } else if (!value.equals(read(file))) {
            dir.files().replace(file, (value.get() + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }
}
