package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import run.Fuzz;
import swarm.cli.command.Command;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.Passphrase;
import swarm.cli.command.SpecPatch;
import swarm.http.Headers;
import swarm.json.Json;
import swarm.json.JsonException;

/// Input as people type, paste and save it gives the result of clean input, or a message with the
/// cause. Text that others wrote cannot control the terminal.
class InputTest {
    private static final String HOSTILE = "a\u001b[2J\r\n\t\u009b\u202eb";

    private final ScriptedEnvironment world = new ScriptedEnvironment("world.json");

    private void assertRefused(String cause, String... words) {
        world.err.setLength(0);
        assertTrue(world.run(words) > 0, cause);
        assertTrue(ScriptedEnvironment.text(world.err).contains(cause), world.err::toString);
    }

    private String sent(String path) {
        return SpecPatch.at(world.bodies.getLast().asObj(), path).text();
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, '', '\r'", "UTF-8, \ufeff, '\r\n'", "UTF-16LE, \ufeff, '\r\n'",
            "UTF-16BE, \ufeff, '\n'", "UTF-8, '\u00a0', '\n'"})
    void envFileIsReadAsEditorsSaveIt(String encoding, String start, String end)
            throws IOException {
        world.saved.put("f", (start + "A=Müller" + end + "# c" + end + "B= \"2\"")
                .getBytes(encoding));
        assertEquals(0, world.run("service", "create", "-d", "--env-file", "f", "x"));
        assertEquals("[\"A=Müller\",\"B= \\\"2\\\"\"]", sent("TaskTemplate.ContainerSpec.Env"));
    }

    @ParameterizedTest
    @CsvSource({"B=Müller, ISO-8859-1, line 2 is not UTF-8", "B=2, UTF-16LE, line 1 is not UTF-8",
            "B = 2, UTF-8, line 2 has whitespace", "export B=2, UTF-8, line 2 has whitespace",
            "B: 2, UTF-8, line 2 has whitespace", "=2, UTF-8, line 2 has no name"})
    void unclearEnvFileIsRefusedWithItsLine(String line, String encoding, String cause)
            throws IOException {
        world.saved.put("f", ("A=1\n" + line).getBytes(encoding));
        assertRefused("cannot read f: " + cause, "service", "create", "-d", "--env-file", "f", "x");
    }

    @Test
    void textThatTheJvmCouldNotDecodeIsRefused() {
        assertRefused("is not UTF-8", "service", "create", "-d", "-e", "A=M\ufffdller", "x");
        world.variables.put("A", "M\ufffdller");
        assertRefused("is not UTF-8", "service", "create", "-d", "-e", "A", "x");
        world.variables.put("SWARM_DATA_DIR", "/M\ufffdller");
        assertRefused("is not UTF-8", "init");
    }

    @Test
    void pastedTokensAreCleaned() {
        String pasted = "\ufeff SWMTKN-1-a\u00ad-\u200b b\u00a0\r\n";
        world.input = pasted;
        world.saved.put("f", pasted.getBytes(StandardCharsets.UTF_16LE));
        for (String flag : List.of("--token=" + pasted, "--token-file=-", "--token-file=f")) {
            assertEquals(0, world.run("join", flag, "10.1.0.1:2377\r"));
            assertEquals("\"SWMTKN-1-a-b\"", sent("JoinToken"));
            assertEquals("[\"10.1.0.1:2377\"]", sent("RemoteAddrs"));
        }
    }

    @Test
    void pastedUnlockKeyIsCleanedAlsoForABackup() {
        world.input = "\u200eSWMKEY-1-a b\u00a0";
        world.run("unlock");
        assertEquals("\"SWMKEY-1-ab\"", sent("UnlockKey"));
        assertTrue(Passphrase.candidates(world.readHidden(""), StandardCharsets.UTF_8)
                .contains("SWMKEY-1-ab"));
    }

    @Test
    void invalidTokenIsExplained() {
        world.respondWith("POST /swarm/join", 400,
                Json.obj().with("message", "invalid join token"));
        assertRefused("a token has 85 characters", "join", "--token", "SWMTKN-1-a", "10.1.0.1");
    }

    @Test
    void imageWithItsCommandIsRefused() {
        assertRefused("a command follows the image", "service", "create", "-d", "busybox sleep 1d");
    }

    @Test
    void typographicDashIsNamed() {
        assertRefused("typographic dash", "service", "create", "\u2013name", "web", "nginx");
    }

    @Test
    void numbersAreNotMisread() {
        assertRefused("invalid size", "service", "create", "-d", "--limit-memory", "99999p", "x");
        assertEquals(0, world.run("service", "scale", "-d", "web=007"));
        assertEquals("7", sent("Mode.Replicated.Replicas"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-01-01", "2026-01-01 00:00", "2026-01-01T01:00:00+02:00",
            "2025-12-31T23:00Z"})
    void timesAreReadAsPeopleWriteThem(String time) {
        world.variables.put("TZ", "Europe/Berlin");
        world.run("service", "logs", "--since", time, "web");
        assertTrue(world.events.toString().contains("since=1767222000&"), world.err::toString);
    }

    @Test
    void noWordsGiveAStackTrace() throws CommandException {
        Random random = Fuzz.random(11);
        List<String> odd = List.of("", " ", "a b", "web", "web=007", "node1", "ü/?#%", "%", "{{",
                "{{.}}", "table ", "1e999999999", "-", "a=", "=", "\n", "a:b@c d", "self", "0");
        for (int i = 0; i < Fuzz.rounds(); i++) {
            String group = List.of("service", "node", "secret").get(random.nextInt(3));
            Command command = Cli.commands(group).get(random.nextInt(Cli.commands(group).size()));
            String name = command.name();
            List<String> flags = Flag.names(command.flags());
            world.pausesMax = 1;
            try {
                world.run(group, name, flags.isEmpty() ? "--" : flags.get(random.nextInt(
                        flags.size())), odd.get(random.nextInt(odd.size())),
                        odd.get(random.nextInt(odd.size())));
            } catch (ScriptedEnvironment.Interrupted waiting) {
                world.events.clear();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"service ps --no-trunc s", "service ps --format {{.Error}}{{.Node}} s",
            "node ls", "node inspect --pretty n", "node inspect -f {{.Description.Hostname}} n",
            "service inspect refused", "service update s", "service wait s", "status"})
    void textOfOthersHasNoControlCharacters(String command)
            throws CommandException, JsonException {
        String time = "2026-11-22T20:44:00Z";
        Json.Obj known = Json.parse(world.ask("GET", "/v1.41/nodes", Json.NULL, Headers.NONE)
                .bytes()).asArr().getFirst().asObj();
        Json.Obj node = known.with("ID", "n").with("CreatedAt", time)
                .with("Description", known.obj("Description").with("Hostname", HOSTILE));
        Json.Obj service = Json.obj().with("ID", "s").with("Spec", Json.obj().with("Name", "web"))
                .with("UpdateStatus", Json.obj().with("State", "paused"));
        Json tasks = new Json.Arr(List.of(Json.obj().with("ServiceID", "s").with("NodeID", "n")
                .with("CreatedAt", time).with("UpdatedAt", time).with("DesiredState", "running")
                .with("Status", Json.obj().with("Timestamp", time).with("State", "pending")
                        .with("Err", HOSTILE))));
        world.respondWith("GET /nodes", 200, new Json.Arr(List.of(node)));
        world.respondWith("GET /nodes/n", 200, node);
        world.respondWith("GET /services/s", 200, service);
        world.respondWith("POST /services/s/update?version=0", 200, Json.obj());
        world.respondWith("GET /services?status=true", 200, new Json.Arr(List.of(service)));
        world.respondWith("GET /services/refused?insertDefaults=true", 500,
                Json.obj().with("message", HOSTILE));
        for (String query : List.of("?summary=1", "?filters={\"service\":{\"s\":true}}",
                "?filters={\"_up-to-date\":{\"true\":true},\"service\":{\"s\":true}}")) {
            world.respondWith("GET /tasks" + query, 200, tasks);
        }
        world.isTerminal = command.contains(" -f ");
        world.run(command.split(" "));
        String shown = ScriptedEnvironment.text(world.out) + ScriptedEnvironment.text(world.err);
        assertTrue(shown.contains("a [2J"), shown);
        assertFalse(shown.matches("(?s).*[\u001b\r\u009b\u202e].*"), shown);
    }
}
