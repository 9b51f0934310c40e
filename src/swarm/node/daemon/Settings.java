package swarm.node.daemon;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import swarm.core.model.HostPort;
import swarm.http.Endpoint;
import swarm.io.engine.docker.DockerTls;

/// The settings of a daemon. The command line has already checked the flags and filled in the
/// paths. An empty address means that the node keeps its current one. `flags` has all values as
/// they were given.
record Settings(Path dataDir, Path socket, Optional<String> engine, Optional<String> hostname,
        Optional<String> group, String advertise, String listen, Optional<Api> api,
        Optional<InetSocketAddress> metrics, Map<String, String> flags) {
    private static final List<String> API_FLAGS =
            List.of("--api-addr", "--tlscacert", "--tlscert", "--tlskey");
    /// The variables that configure the daemon, and have no flag.
    private static final List<String> VARIABLES = List.of("DOCKER_HOST", "DOCKER_CONTEXT",
            "DOCKER_TLS", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH", "JDK_JAVA_OPTIONS");
    /// The variables whose values are paths.
    private static final Pattern PATHS = Pattern.compile("SWARM_DATA_DIR|SWARM_TLS.*|.*_PATH");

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
                address(given, "--metrics-addr"), given);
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

    /// Returns this process's id and its options as lines `NAME=value`, each with its variable.
    String lines(Map<String, String> environment) {
        Map<String, String> all = new TreeMap<>(environment);
        all.keySet().retainAll(VARIABLES);
        flags.forEach((flag, value) -> all.put(variable(flag), value));
        all.put("SWARM_HOST", host());
        all.values().removeIf(String::isEmpty);
        StringBuilder lines = new StringBuilder("PID=" + ProcessHandle.current().pid());
        all.forEach((name, value) -> {
            boolean isRelative = PATHS.matcher(name).matches() && !value.startsWith("/");
            String whole = isRelative ? System.getProperty("user.dir") + "/" + value : value;
            lines.append('\n').append(name).append('=').append(whole.replace('\n', ' '));
        });
        return lines.toString();
    }

    private static String variable(String flag) {
        return "SWARM_" + flag.substring("--".length()).replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /// Returns the endpoint as a user writes it.
    String host() {
        return "unix://" + socket;
    }
}
