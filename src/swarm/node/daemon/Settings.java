package swarm.node.daemon;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.HostPort;
import swarm.http.Endpoint;
import swarm.io.engine.docker.DockerTls;

/// The settings of a daemon. The command line has already checked the flags and filled in the
/// paths. An empty address means that the node keeps its current one.
record Settings(Path dataDir, Path socket, Optional<String> engine, Optional<String> hostname,
        Optional<String> group, String advertise, String listen, Optional<Api> api,
        Optional<InetSocketAddress> metrics) {
    private static final List<String> API_FLAGS =
            List.of("--api-addr", "--tlscacert", "--tlscert", "--tlskey");

    /// Where the API is served over TLS, and with which files.
    record Api(InetSocketAddress address, DockerTls files) { }

    /// Parses `words`, which are flags and their values in turn.
    ///
    /// @throws IOException with a one-sentence message if an address is of the wrong form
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
                Path.of(host.path()).toAbsolutePath(),
                Optional.ofNullable(given.get("--engine")),
                Optional.ofNullable(given.get("--hostname")),
                Optional.ofNullable(given.get("--group")),
                given.getOrDefault("--advertise-addr", ""),
                given.getOrDefault("--listen-addr", ""), api(given),
                address(given, "--metrics-addr"));
    }

    private static Optional<Api> api(Map<String, String> given) throws IOException {
        List<String> missing =
                API_FLAGS.stream().filter(flag -> given.getOrDefault(flag, "").isEmpty()).toList();
        if (!missing.isEmpty() && !missing.equals(API_FLAGS)) {
            throw new IOException("cannot serve the API over TLS without "
                    + String.join(", ", missing) + "; give all of " + String.join(", ", API_FLAGS));
        }
        return address(given, "--api-addr").map(address -> new Api(address,
                new DockerTls(Path.of(given.get("--tlscacert")), Path.of(given.get("--tlscert")),
                        Path.of(given.get("--tlskey")))));
    }

    /// Returns the address that a flag names. A port alone means all addresses.
    private static Optional<InetSocketAddress> address(Map<String, String> given, String flag)
            throws IOException {
        String text = given.getOrDefault(flag, "");
        Optional<InetSocketAddress> address = HostPort.of(text, 0).map(named ->
                named.host().isEmpty() ? new InetSocketAddress(named.port())
                        : new InetSocketAddress(named.host(), named.port()));
        if (!text.isEmpty() && address.filter(its -> !its.isUnresolved()).isEmpty()) {
            throw new IOException("invalid " + flag + ": found \"" + text
                    + "\", expected ADDRESS:PORT with an address of this machine, or 0.0.0.0");
        }
        return address;
    }

    /// Returns the endpoint as a user writes it.
    String host() {
        return "unix://" + socket;
    }
}
