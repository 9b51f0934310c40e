package swarm.net.dns;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.json.Json;
import swarm.json.JsonException;

/// The name servers that containers on this host use for names outside the swarm, unless they have
/// their own: those of the engine's setting `dns`, or else those of the host.
///
/// The engine's API does not show the setting, so it is read from the command line and the
/// configuration file of the `dockerd` in this network namespace. (dockerd(8))
public final class UpstreamServers {
    private static final Path PROCESSES = Path.of("/proc");
    private static final Path RESOLV_CONF = Path.of("/etc/resolv.conf");
    /// The address of systemd-resolved, and the file with the servers that it asks.
    static final String RESOLVED = "127.0.0.53";
    private static final Path BEHIND_RESOLVED = Path.of("/run/systemd/resolve/resolv.conf");
    private static final String DAEMON_JSON = "/etc/docker/daemon.json";

    /// The engine's folder in `/proc`, as last found. Used only by the thread that refreshes.
    private Optional<Path> engine = Optional.empty();
    /// That engine's setting. It stays while no engine runs, because its containers may.
    private volatile List<String> ofEngine = List.of();

    /// Reads the engine's setting if the engine has been started since the last call.
    public void refresh() {
        if (engine.filter(UpstreamServers::isEngine).isEmpty()) {
            engine = findEngine();
            engine.ifPresent(process -> ofEngine = setting(process));
        }
    }

    /// Returns the servers. Reads the host's each time, because they change with its network.
    List<String> all() {
        return ofEngine.isEmpty() ? parse(read(RESOLV_CONF)) : ofEngine;
    }

    /// Returns the servers with those of systemd-resolved in its place: it answers only the host.
    public List<String> forContainers() {
        return all().stream().flatMap(server -> server.equals(RESOLVED)
                ? parse(read(BEHIND_RESOLVED)).stream() : Stream.of(server)).toList();
    }

    /// Returns the name servers in a file like `/etc/resolv.conf`. Any blanks may separate the
    /// words, and a comment may follow. (resolv.conf(5))
    static List<String> parse(String file) {
        return file.lines().map(line -> line.split("\\s+"))
                .filter(words -> words.length > 1 && words[0].equals("nameserver"))
                .map(words -> words[1]).toList();
    }

    private static Optional<Path> findEngine() {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(PROCESSES, "[0-9]*")) {
            for (Path process : all) {
                if (isEngine(process)) {
                    return Optional.of(process);
                }
            }
            return Optional.empty();
        } catch (IOException | DirectoryIteratorException noLinux) {
            return Optional.empty();
        }
    }

    /// Any user can give a program the engine's name, so the process must have our owner.
    private static boolean isEngine(Path process) {
        Path self = PROCESSES.resolve("self");
        try {
            return read(process.resolve("comm")).equals("dockerd\n")
                    && Files.getOwner(process).equals(Files.getOwner(self))
                    && Files.isSameFile(process.resolve("ns/net"), self.resolve("ns/net"));
        } catch (IOException ended) {
            return false;
        }
    }

    private static List<String> setting(Path process) {
        List<String> words = List.of(read(process.resolve("cmdline")).split("\0"));
        List<String> servers = values(words, "--dns");
        String file = values(words, "--config-file").stream().findFirst().orElse(DAEMON_JSON);
        Path seen = Path.of(process.toString(), file.startsWith("/") ? "root" : "cwd", file);
        try {
            return !servers.isEmpty() ? servers
                    : Json.parse(read(seen).getBytes(StandardCharsets.ISO_8859_1)).asObj()
                            .texts("dns");
        } catch (JsonException noFile) {
            return List.of();
        }
    }

    /// Returns the values of a flag, which are written after a blank or `=`, with commas between.
    private static List<String> values(List<String> words, String flag) {
        List<String> values = new ArrayList<>();
        for (int i = 1; i < words.size(); i++) {
            if (words.get(i - 1).equals(flag) || words.get(i).startsWith(flag + "=")) {
                values.addAll(List.of(words.get(i).replace(flag + "=", "").split(",")));
            }
        }
        return values;
    }

    /// Returns a file's text; empty if it cannot be read.
    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException absent) {
            return "";
        }
    }
}
