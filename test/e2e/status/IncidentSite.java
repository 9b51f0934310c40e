package e2e.status;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import run.Recording;
import run.TestPaths;
import swarm.Program;
import swarm.cli.LabEnvironment;
import swarm.json.Json;

/// The managers node1 to node3 and the worker node4, with engines, and a global service with a
/// network and a port. Nodes are numbered as in their names. The operator uses the plain jar.
final class IncidentSite implements AutoCloseable {
    private static final String PROGRAM = "java -jar swarm.jar";
    private static final Pattern COMMAND = Pattern.compile("`([^`]+)`");
    private static final Path JAR = Path.of(TestPaths.jar());

    final TestCluster cluster;
    /// What the operator has seen and typed in the present incident.
    private final StringBuilder transcript = new StringBuilder();
    /// The screen of its symptom.
    private String screen = "";
    private Optional<TestRegistry> registry = Optional.empty();

    IncidentSite() throws IOException {
        cluster = TestCluster.onEngines(3, 1);
        cluster.heartbeat("4s");
        lab(1).docker("network", "create", "-d", "overlay", "back").ok();
        swarm(1, "service create -d --name web --mode global --init --network back -p 8080:80 "
                + "--no-resolve-image busybox:lab httpd -f").ok();
        Lab.await("the site works", () -> cluster.runningTasks(0).size() == 4 && isWell());
    }

    void play(Incident incident) throws IOException {
        transcript.setLength(0);
        try {
            incident.fault().run(this);
            screen = incident.symptom().await(this);
            transcript.append(screen);
            incident.repair().run(this);
            Lab.await("the problem ends", this::isWell);
        } catch (AssertionError failed) {
            throw new AssertionError(failed.getMessage() + "\n" + transcript + "\nNow:\n"
                    + swarm(1, "status").out(), failed);
        }
        compare("incidents/" + incident.name() + ".txt", masked(transcript.toString()));
    }

    /// Removes all services but the site's own.
    void clear() throws IOException {
        for (String name : swarm(1, "service ls --format {{.Name}}").ok().lines()) {
            if (!name.equals("web")) {
                swarm(1, "service rm " + name).ok();
            }
        }
    }

    private boolean isWell() throws IOException {
        return swarm(1, "status --check").status() == 0;
    }

    /// Waits until a node shows problems of these `kinds`, in this order, and this text. Any kind
    /// that is neither among them nor `passing` is a false alarm, however short. No cause has a
    /// command.
    String awaitStatus(int node, List<String> kinds, List<String> passing, String text)
            throws IOException {
        Lab.await("the status shows " + kinds + ", and: " + text, () -> {
            String before = swarm(node, "status").ok().out();
            Json.Obj status = Json.parseOrNull(swarm(node, "status --format json").ok().out()
                    .getBytes(StandardCharsets.UTF_8)).asObj();
            List<String> shown =
                    status.arr("Problems").stream().map(one -> one.asObj().str("Kind")).toList();
            assertTrue(shown.stream().allMatch(one -> kinds.contains(one) || passing.contains(one)),
                    status.arr("Problems")::toString);
            status.arr("Problems").forEach(one -> assertFalse(
                    COMMAND.matcher(one.asObj().str("Cause")).find(), one::toString));
            CommandResult result = swarm(node, "status").ok();
            screen = result.err() + result.out();
            return screen.equals(before) && shown.equals(kinds) && unwrapped(screen).contains(text);
        });
        return prompt(node, PROGRAM + " status") + screen.split("\nNODE  ")[0];
    }

    /// Waits until a command fails with this text.
    String awaitError(int node, String command, String text) throws IOException {
        Lab.await(command + " says: " + text, () -> {
            CommandResult result = swarm(node, command);
            screen = result.err();
            return result.status() != 0 && screen.contains(text);
        });
        return prompt(node, PROGRAM + " " + command) + screen;
    }

    /// Gives a shell of a node the first command on the screen that has these words, as printed.
    void runOffered(int node, String words) throws IOException {
        String command = COMMAND.matcher(screen).results().map(found -> found.group(1))
                .filter(found -> found.contains(words)).findFirst()
                .orElseThrow(() -> new AssertionError("no command has " + words));
        transcript.append('\n').append(prompt(node, command));
        shell(node, command);
    }

    /// Runs a script on a node's host, in the directory of the jar.
    void shell(int node, String script) throws IOException {
        attempt(node, script).ok();
    }

    /// Like `shell`, but the script may fail.
    CommandResult attempt(int node, String script) throws IOException {
        List<String> words = new ArrayList<>(cluster.net().on(node - 1));
        words.addAll(List.of("sh", "-ec", "PATH=$1:$PATH; cd \"$2\"; " + script, "sh",
                Path.of(Lab.java()).getParent().toString(), JAR.getParent().toString()));
        return lab(node).with(words.toArray(String[]::new));
    }

    /// Runs a command, in whose words `~` stands for a space.
    CommandResult swarm(int node, String command) throws IOException {
        List<String> words =
                Stream.of(command.split(" +")).map(word -> word.replace('~', ' ')).toList();
        if (!LabEnvironment.canRun(words, lab(node)::answers)) {
            return lab(node).swarm(words.toArray(String[]::new));
        }
        return LabEnvironment.run(Map.of("SWARM_HOST", lab(node).host(), LabEnvironment.JAR_NAME,
                "swarm.jar"), words, System::nanoTime);
    }

    /// Returns a registry with a password, on the loopback of node4.
    TestRegistry registry() throws IOException {
        if (registry.isEmpty()) {
            registry = Optional.of(TestRegistry.start(cluster.net().on(3)));
        }
        return registry.get();
    }

    Lab lab(int node) {
        return cluster.node(node - 1);
    }

    static String prompt(int node, String command) {
        return "node" + node + "$ " + command + "\n";
    }

    /// Replaces what differs from run to run.
    private String masked(String text) {
        String masked = text.replace(Program.VERSION, "VERSION");
        for (Lab lab : cluster.nodes()) {
            masked = masked.replace(lab.dir().toString(), "DIR");
        }
        return masked.replaceAll("SWMTKN-\\S{50,}", "TOKEN").replaceAll("unix://\\S+", "SOCKET")
                .replaceAll("(?s)(/(?:absent|private):1\\s+\\().*?\\);", "$1ERROR OF THE PULL);")
                .replaceAll("(whole swarm:)(,?\\s+[\\d.]+:2377)+", "$1 ADDRESSES")
                .replaceAll(":\\d+/private", ":PORT/private")
                .replaceAll("(docker login [\\d.]+):\\d+", "$1:PORT")
                .replaceAll("\\b[0-9a-z]{25}\\b", "ID")
                .replaceAll("(app\\.1\\.)[0-9a-z]{12}\\b", "$1ID")
                .replaceAll("\\d{4}-\\S+Z", "TIME").replaceAll("(free\\s+is\\s+)[\\d.]+", "$1N")
                .replaceAll("(process |log-|byte )\\w+", "$1N");
    }

    /// The masked parts have moved the line breaks, so those do not count.
    private static void compare(String name, String text) throws IOException {
        String recorded = Files.readString(TestPaths.dir().resolve("golden", name));
        Recording.assertSame(name, unwrapped(recorded).equals(unwrapped(text)) ? recorded : text);
    }

    private static String unwrapped(String text) {
        return text.replaceAll("\\s+", " ");
    }

    @Override public void close() throws IOException {
        if (registry.isPresent()) {
            registry.get().close();
        }
        cluster.close();
    }
}
