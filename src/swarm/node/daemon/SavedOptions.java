package swarm.node.daemon;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import swarm.io.disk.StateDir;
import swarm.node.membership.Origin;

/// The options `--engine` and `--hostname`, which a member of a swarm keeps if its daemon starts
/// without them. A copy of the state directory does not keep the original's name.
///
/// A systemd unit repeats its options at each start. They are not saved, so that one ends when the
/// operator removes it from the unit.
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

    /// Saves the options for the next start.
    void save(boolean inUnit) throws IOException {
        write(StateDir.ENGINE, inUnit ? keptEngine : given.engine().or(() -> keptEngine));
        write(StateDir.HOSTNAME, inUnit ? keptHostname : hostname());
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
