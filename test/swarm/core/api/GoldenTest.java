package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import run.Recording;
import run.TestPaths;
import swarm.core.model.TaskState;
import swarm.json.Json;
import swarm.json.JsonException;

/// Runs the conversations in `test/golden/api`. The requests of a file are sent to a new
/// [TestSwarm], in order. A block is a request in one line and its response: the status, and a
/// message, or JSON up to an empty line, or the names of a list in parentheses. Ids are shown as
/// `{id}`. `@web` in a request is the current version of `web`, `@secret:x` in a body the id of
/// `x`, `TT` a template with an image. Filters are written as plain JSON. The responses were made
/// from those of Docker 20.10.
final class GoldenTest {
    private static final Path FOLDER = TestPaths.dir().resolve("golden/api");
    private static final Pattern REFERENCE = Pattern.compile("@((?:secret|config):[a-z0-9]+)");
    private static final String TEMPLATE =
            "\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"alpine\"}}";

    @Test void refusesServicesInDockersWords() throws Exception {
        run("services-refused.txt");
    }

    @Test void updatesServicesAsDocker() throws Exception {
        run("services-updated.txt");
    }

    @Test void showsServicesAsDocker() throws Exception {
        run("services-shown.txt");
    }

    @Test void listsByFilters() throws Exception {
        run("filters.txt");
    }

    @Test void keepsNodesAsDocker() throws Exception {
        run("nodes.txt");
    }

    @Test void keepsTheSwarmAsDocker() throws Exception {
        run("swarm.txt");
    }

    @Test void takesTheCallsOfOtherClients() throws Exception {
        run("clients.txt");
    }

    @Test void keepsSecretsAndConfigsAsDocker() throws Exception {
        run("files.txt");
    }

    @Test void findsRoutesAsDocker() throws Exception {
        run("routes.txt");
    }

    @Test void keepsNetworksAsDocker() throws Exception {
        run("networks.txt");
    }

    private static void run(String file) throws IOException, JsonException {
        TestSwarm swarm = new TestSwarm();
        List<String> lines = Files.readAllLines(FOLDER.resolve(file));
        List<String> found = new ArrayList<>();
        int blocks = 0;
        for (int at = 0; at < lines.size(); at++) {
            String line = lines.get(at);
            found.add(line);
            if (line.startsWith("task ")) {
                String[] words = line.split(" ");
                swarm.task(words[1], Integer.parseInt(words[2]), words[3],
                        TaskState.valueOf(words[4]));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                boolean names = lines.get(at + 1).startsWith("200 (");
                while (at + 1 < lines.size() && !lines.get(at + 1).isEmpty()) {
                    at++;
                }
                found.add(shown(ask(swarm, line), names));
                blocks++;
            }
        }
        assertTrue(blocks > 0, file + " has no blocks");
        Recording.assertSame("api/" + file, String.join("\n", found) + "\n");
    }

    private static ApiResponse ask(TestSwarm swarm, String line) {
        String[] words = line.split(" ", 3);
        String target = words[1];
        int sign = target.indexOf('@');
        if (sign >= 0) {
            String name = target.substring(sign + 1).split("&")[0];
            target = target.replace("@" + name, Long.toString(swarm.version(name)));
        }
        int filters = target.indexOf("filters=");
        if (filters >= 0) {
            int start = filters + "filters=".length();
            target = target.substring(0, start)
                    + URLEncoder.encode(target.substring(start), StandardCharsets.UTF_8);
        }
        return swarm.ask(words[0], target, "", words.length < 3 ? ""
                : REFERENCE.matcher(words[2].replaceAll("(?<=[,{])TT(?=[,}])", TEMPLATE))
                .replaceAll(match -> swarm.file(match.group(1)).id()));
    }

    /// Returns a response as the files show it.
    private static String shown(ApiResponse answer, boolean names) throws JsonException {
        String body = new String(answer.body(), StandardCharsets.UTF_8).strip()
                .replaceAll("\\b(?=[a-z]*[0-9])[a-z0-9]{25}\\b", "{id}");
        if (body.isEmpty() || answer.status() == 100) {
            return answer.status() + (body.isEmpty() ? "" : " " + body);
        }
        Json json = Json.parse(body);
        if (names) {
            List<String> all = json.asArr().stream().map(item -> name(item.asObj())).toList();
            return answer.status() + " (" + String.join(" ", all) + ")";
        }
        String message = json.asObj().str("message");
        return answer.status() + (message.isEmpty() ? "\n" + json.pretty() : " " + message);
    }

    private static String name(Json.Obj item) {
        Json.Obj status = item.obj("ServiceStatus");
        String counts = status.isEmpty() ? "" : "=" + status.num("RunningTasks") + "/"
                + status.num("DesiredTasks");
        String name = item.obj("Spec").str("Name") + item.str("Name");
        String host = item.obj("Description").str("Hostname");
        return !host.isEmpty() ? host : !name.isEmpty() ? name + counts
                : item.num("Slot") + "@" + item.obj("Status").str("State");
    }
}
