package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import run.Fuzz;
import run.TestPaths;
import swarm.json.Json;
import swarm.json.JsonException;

/// No field of Docker's specs is dropped. The specs are drawn from the table of all their fields,
/// `golden/api/fields.txt`. Each is accepted and shown as given, or refused with a message about a
/// field that is not supported.
final class FieldsTest {
    private static final Path TABLE = TestPaths.dir().resolve("golden/api/fields.txt");
    private static final int FIELDS_MAX = 5;
    private static final int SPECS_PER_SWARM = 50;

    /// A field with a value, and the message that refuses it; the message is empty if the field is
    /// supported. If `mayBe`, other fields decide whether it is accepted or refused.
    private record Row(String path, Json value, String refusal, boolean mayBe) {
        private static Row of(String line) throws JsonException {
            int space = line.indexOf(' ');
            int bar = line.indexOf(" |");
            return new Row(line.substring(0, space), Json.parse(line.substring(space + 1,
                    bar < 0 ? line.length() : bar)), bar < 0 ? "" : line.substring(bar + 3).strip()
                    .toLowerCase(Locale.ROOT), line.startsWith("?", bar + 2));
        }
    }

    private record Part(String name, Json.Obj base, List<Row> rows) { }

    private final Random random = Fuzz.random(3);
    private TestSwarm swarm = new TestSwarm();

    @Test void everyFieldIsStoredOrRefusedByName() throws IOException, JsonException {
        List<Part> parts = parts();
        assertEquals(3, parts.size());
        int accepted = 0;
        for (int i = 0; i < Fuzz.rounds(); i++) {
            swarm = i % SPECS_PER_SWARM == 0 ? new TestSwarm() : swarm;
            Part part = parts.get(random.nextInt(4) > 0 ? 0 : random.nextInt(parts.size()));
            TreeMap<String, Row> drawn = new TreeMap<>();
            for (int left = 1 + random.nextInt(FIELDS_MAX); left > 0; left--) {
                Row row = part.rows().get(random.nextInt(part.rows().size()));
                drawn.put(row.path(), row);
            }
            accepted += check(part, List.copyOf(drawn.values())) ? 1 : 0;
        }
        assertTrue(accepted > Fuzz.rounds() / 4, "only " + accepted + " were accepted");
    }

    private static List<Part> parts() throws IOException, JsonException {
        List<Part> parts = new ArrayList<>();
        boolean heading = true;
        for (String line : Files.readAllLines(TABLE)) {
            if (line.isEmpty()) {
                heading = true;
            } else if (!line.startsWith("#")) {
                Row row = Row.of(line);
                if (heading) {
                    parts.add(new Part(row.path(), row.value().asObj(), new ArrayList<>()));
                } else {
                    parts.getLast().rows().add(row);
                }
                heading = false;
            }
        }
        return parts;
    }

    /// Returns whether the spec was accepted.
    private boolean check(Part part, List<Row> rows) throws JsonException {
        Json.Obj spec = part.base();
        for (Row row : rows) {
            spec = with(spec, row.path(), row.value());
        }
        List<Row> refused = rows.stream().filter(row -> !row.refusal().isEmpty()).toList();
        ApiResponse answer = switch (part.name()) {
            case "service" -> swarm.ask("POST", "/services/create", "", spec.text());
            case "node" -> swarm.ask("POST", "/nodes/node2/update?version="
                    + swarm.version("node2"), "", spec.text());
            default -> swarm.ask("POST", "/swarm/update?version=" + swarm.version("swarm"), "",
                    spec.text());
        };
        if (answer.status() >= 300) {
            String message = answer.message().toLowerCase(Locale.ROOT);
            assertTrue(refused.stream().anyMatch(row -> message.contains(row.refusal())),
                    spec.text() + " -> " + answer.status() + " " + answer.message());
            return false;
        }
        assertTrue(refused.stream().allMatch(Row::mayBe), spec.text());
        Json.Obj body = answer.body().length == 0 ? Json.obj() : Json.parse(answer.body()).asObj();
        String shown = switch (part.name()) {
            case "service" -> "/services/" + body.str("ID");
            case "node" -> "/nodes/node2";
            default -> "/swarm";
        };
        Json.Obj after = Json.parse(swarm.ask("GET", shown, "", "").body()).asObj().obj("Spec");
        assertTrue(holds(after, spec), spec.text() + "\nis shown as\n" + after.text());
        return true;
    }

    private static Json.Obj with(Json.Obj object, String path, Json value) {
        int dot = path.indexOf('.');
        return dot < 0 ? object.with(path, value) : object.with(path.substring(0, dot),
                with(object.obj(path.substring(0, dot)), path.substring(dot + 1), value));
    }

    /// Whether `shown` has everything that was given. It may have more, and the names of its
    /// fields may differ in case.
    private static boolean holds(Json shown, Json given) {
        return switch (given) {
            case Json.Obj(Map<String, Json> members) -> members.entrySet().stream().allMatch(
                    member -> member(shown.asObj(), member.getKey()).map(found ->
                            holds(found, member.getValue())).orElse(member.getValue().isEmpty()));
            case Json.Arr(List<Json> items) -> {
                boolean all = shown.asArr().size() == items.size();
                for (int i = 0; all && i < items.size(); i++) {
                    all = holds(shown.asArr().get(i), items.get(i));
                }
                yield all;
            }
            case Json.Str _, Json.Num _, Json.Bool _, Json.Null _ -> shown.equals(given);
        };
    }

    private static Optional<Json> member(Json.Obj object, String name) {
        return object.members().entrySet().stream()
                .filter(member -> member.getKey().equalsIgnoreCase(name))
                .map(Map.Entry::getValue).findFirst();
    }
}
