package swarm.node.daemon;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import swarm.http.Endpoint;

/// The settings of a daemon. The command line has already checked the flags and filled in every
/// default. An empty address means that the node keeps its current one.
record Settings(Path dataDir, Path socket, String engine, Optional<String> hostname,
        Optional<String> group, String advertise, String listen) {

    /// Parses `words`, which are flags and their values in turn.
    ///
    /// @throws IOException with a one-sentence message if the host is not a unix socket
    static Settings of(List<String> words) throws IOException {
        Map<String, String> given = new TreeMap<>();
        for (int i = 0; i < words.size(); i += 2) {
            given.put(words.get(i), words.get(i + 1));
        }
        Endpoint host = Endpoint.parse(given.get("--host"));
        if (!host.unix()) {
            throw new IOException("the daemon listens on a unix socket only: found \"" + host.text()
                    + "\", expected unix:///path/to/socket");
        }
        return new Settings(Path.of(given.get("--data-dir")).toAbsolutePath(),
                Path.of(host.path()).toAbsolutePath(), given.getOrDefault("--engine", "docker"),
                Optional.ofNullable(given.get("--hostname")),
                Optional.ofNullable(given.get("--group")),
                given.getOrDefault("--advertise-addr", ""),
                given.getOrDefault("--listen-addr", ""));
    }

    /// Returns the endpoint as a user writes it.
    String host() {
        return "unix://" + socket;
    }
}
