package swarm.core.migration;

import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import swarm.core.model.HostPort;
import swarm.json.Json;

/// Converts the files that earlier releases have left in a node's state directory, as they are
/// read. Nothing is written for that, so a node also starts on a full disk. Content that is damaged
/// stays as it is, for its reader to refuse. (Nomad client/state/upgrade.go)
public final class OldFiles {
    /// The port of all nodes in the first release.
    private static final int FIRST_PORT = 2377;
    private static final String WHOLE_LABEL = "swarm.whole";

    private OldFiles() { }

    /// Returns the content of the file with this name in its present form.
    public static byte[] converted(String name, byte[] stored) {
        return switch (name) {
            case "node.json" -> withPort(stored);
            case "agent.json" -> withWholeTasks(stored);
            default -> stored;
        };
    }

    /// The first release saved neither its port nor where it listened.
    private static byte[] withPort(byte[] stored) {
        Json.Obj node = Json.parseOrNull(stored).asObj();
        boolean hasPort = node.find("Port").isPresent() || node.find("Listen").isPresent();
        if (node.isEmpty() || hasPort) {
            return stored;
        }
        String listen = new HostPort(node.str("Addr"), FIRST_PORT).text();
        return bytes(node.with("Port", FIRST_PORT).with("Listen", listen).text());
    }

    /// Releases up to 0.12.0 wrote only a task's oldest fields into its line. If it had others,
    /// they repeated the whole line in a label of the task.
    private static byte[] withWholeTasks(byte[] stored) {
        String text = new String(stored, StandardCharsets.UTF_8);
        if (!text.contains(WHOLE_LABEL)) {
            return stored;
        }
        return bytes(text.lines().map(OldFiles::whole).collect(Collectors.joining("\n")));
    }

    private static String whole(String line) {
        Json.Obj labels = Json.parseOrNull(bytes(line)).asObj().obj("Task").obj("Labels");
        return labels.find(WHOLE_LABEL).map(Json::asStr).orElse(line);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
