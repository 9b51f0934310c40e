package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import swarm.cli.command.CommandException;
import swarm.cli.command.ValueParser;
import swarm.http.Headers;
import swarm.json.Json;
import swarm.json.JsonException;

/// Each flag of `service create` and `service update` sets the same fields in the request as in
/// Docker's client, and is rejected where that client rejects it.
class FlagsTest {
    /// The part that Docker's client always sends and that means the same as its absence.
    private static final String BASE = "{\"Labels\":{},\"TaskTemplate\":{\"ContainerSpec\":"
            + "{\"Init\":false,\"DNSConfig\":{}},\"Resources\":{\"Limits\":{},\"Reservations\":{}},"
            + "\"Placement\":{},\"ForceUpdate\":0},\"EndpointSpec\":{\"Mode\":\"vip\"}}";

    private static final Json ABSENT = new Json.Str("absent");

    @Test
    void requestBodiesAreAsDockers() throws IOException {
        List<RecordedCall> calls = RecordedCall.read("flags.txt");
        assertTrue(calls.size() > 290, "only " + calls.size() + " calls");
        ArrayList<Executable> checks = new ArrayList<>();
        for (RecordedCall call : calls) {
            checks.add(() -> check(call));
        }
        assertAll("flags.txt", checks);
    }

    private static void check(RecordedCall call) throws CommandException, JsonException {
        ScriptedEnvironment world = new ScriptedEnvironment("flags.json");
        List<String> words = ValueParser.words(call.command());
        int exit = world.run(words.toArray(new String[0]));
        // The calls were recorded without the warnings about a missing digest or login, and about
        // a removal that matches nothing.
        String err = world.err.toString().replaceAll("Warning: .* removes nothing.*\n", "");
        err = err.replaceFirst("(?s)^(image .* could not be accessed"
                + "|Warning: --with-registry-auth sends nothing).*", "");
        assertEquals(call.err().isBlank(), err.isEmpty(), call.command() + err);
        assertEquals(call.exit(), exit, call.command());
        assertEquals(call.exit() != 0, world.sent.isEmpty(), call.command());
        if (call.exit() == 0) {
            boolean creates = words.get(1).equals("create");
            Json base = creates ? Json.parse(BASE) : read(words.getLast()).asObj().obj("Spec");
            Map<String, Json> wanted = wanted(call);
            TreeMap<String, Json> had = new TreeMap<>();
            flatten(base, "", had);
            wanted.entrySet().removeIf(entry -> entry.getValue().equals(had.get(entry.getKey())));
            Map<String, Json> changes = changes(base, world.bodies.getFirst());
            assertEquals(changedPaths(wanted), changedPaths(changes), call.command());
            assertTrue(creates || call.sent().getFirst().equals("? "
                    + world.sent.getFirst().substring(world.sent.getFirst().indexOf('?') + 1)));
        }
    }

    /// Returns the changes without values that mean the same as their absence.
    private static Map<String, Json> changedPaths(Map<String, Json> changes) {
        changes.values().removeIf(value -> value.equals(ABSENT) || value.isEmpty());
        return changes;
    }

    private static Json read(String service) throws CommandException, JsonException {
        return Json.parse(new ScriptedEnvironment("flags.json").ask("GET",
                "/v1.41/services/" + service, Json.NULL, Headers.NONE).bytes());
    }

    private static Map<String, Json> wanted(RecordedCall call) throws JsonException {
        TreeMap<String, Json> wanted = new TreeMap<>();
        for (String line : call.sent()) {
            int space = line.indexOf(' ', 2);
            if (line.charAt(0) == '+') {
                String value = line.substring(space + 1);
                wanted.put(line.substring(2, space),
                        value.equals("-") ? ABSENT : sorted(Json.parse(value)));
            }
        }
        return wanted;
    }

    private static Map<String, Json> changes(Json from, Json to) {
        TreeMap<String, Json> old = new TreeMap<>();
        flatten(from, "", old);
        TreeMap<String, Json> changed = new TreeMap<>();
        flatten(to, "", changed);
        for (String path : old.keySet()) {
            if (!changed.containsKey(path)) {
                changed.put(path, ABSENT);
            } else if (changed.get(path).equals(old.get(path))) {
                changed.remove(path);
            }
        }
        return changed;
    }

    /// Sorts the lists in a value. Docker's client sorts most lists when it updates, and
    /// their order has no meaning.
    private static Json sorted(Json value) {
        return value instanceof Json.Arr arr ? new Json.Arr(arr.items().stream()
                .sorted(Comparator.comparing(item -> item.asStr()
                        + new TreeMap<>(item.asObj().members()))).toList()) : value;
    }

    private static void flatten(Json value, String path, Map<String, Json> into) {
        if (value.asObj().isEmpty()) {
            into.put(path.isEmpty() ? path : path.substring(1), sorted(value));
        }
        value.asObj().members().forEach((name, inner) -> flatten(inner, path + "." + name, into));
    }
}
