package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import swarm.cli.command.CommandException;
import swarm.cli.command.ValueParser;
import swarm.json.Json;
import swarm.json.JsonException;

/// Compares the whole command line with recordings of Docker's client for the same replies: the
/// output, the requests and the exit status. Calls that are refused there must be refused here too,
/// but with messages of this program.
class RecordedCallTest {
    private static final Json VIP = Json.obj().with("Mode", "vip");

    @Test
    void nodeCommandsSpeakAsDocker() throws IOException {
        replay("node.txt", 40);
    }

    @Test
    void serviceCommandsSpeakAsDocker() throws IOException {
        replay("service.txt", 65);
    }

    @Test
    void swarmCommandsSpeakAsDocker() throws IOException {
        replay("swarm.txt", 30);
    }

    @Test
    void secretAndConfigCommandsSpeakAsDocker() throws IOException {
        replay("secret.txt", 8);
    }

    @Test
    void progressPrintsEachChangeOnce() throws IOException {
        replay("progress.txt", 8);
    }

    private static void replay(String file, int least) throws IOException {
        List<RecordedCall> calls = RecordedCall.read(file);
        assertTrue(calls.size() >= least, file + " has only " + calls.size() + " calls");
        ArrayList<Executable> checks = new ArrayList<>();
        for (RecordedCall call : calls) {
            checks.add(() -> check(call));
        }
        assertAll(file, checks);
    }

    private static void check(RecordedCall call) throws CommandException, JsonException {
        ScriptedEnvironment world = new ScriptedEnvironment("world.json");
        int exit = world.run(ValueParser.words(call.command()).toArray(new String[0]));
        assertEquals(call.out(), ScriptedEnvironment.text(world.out), call.command());
        assertEquals(call.err().isBlank(), world.err.isEmpty(), call.command() + world.err);
        assertEquals(call.exit(), exit, call.command());
        assertEquals(call.sent().size(), world.sent.size(), call.command() + world.sent);
        for (int at = 0; at < world.sent.size(); at++) {
            String line = call.sent().get(at).substring(2);
            assertTrue(line.startsWith(world.sent.get(at) + " "), line + "\n" + world.sent.get(at));
            String body = line.substring(world.sent.get(at).length() + 1);
            assertEquals(describe(body.isEmpty() ? Json.NULL : Json.parse(body)),
                    describe(world.bodies.get(at)), call.command());
        }
    }

    /// Returns the value without members that mean the same as their absence, and
    /// without Docker's defaults.
    private static Json describe(Json value) {
        Json.Obj progress = Json.obj();
        for (var member : value.asObj().members().entrySet()) {
            Json inner = describe(member.getValue());
            progress = inner.isEmpty() || inner.equals(VIP) ? progress
                    : progress.with(member.getKey(), inner);
        }
        return value instanceof Json.Obj ? progress : value;
    }
}
