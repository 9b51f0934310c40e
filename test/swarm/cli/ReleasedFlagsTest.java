package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import run.TestPaths;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.GlobalFlags;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiRouter;
import swarm.core.api.Route;

/// Everything that a release offered exists in every later one: the commands, flags, routes, fields
/// and bodies in `golden/released.txt`.
class ReleasedFlagsTest {
    private static final Path GOLDEN = TestPaths.dir().resolve("golden");

    /// Returns the entries of one type, each as a list of its words.
    private static List<List<String>> entries(String kind) throws IOException {
        String text = Files.readString(GOLDEN.resolve("released.txt")).replace("\n  ", " ");
        List<List<String>> entries = text.lines().filter(line -> line.startsWith(kind))
                .map(line -> List.of(line.split(" "))).map(words -> words.subList(1, words.size()))
                .toList();
        assertFalse(entries.isEmpty(), kind);
        return entries;
    }

    @Test
    void commandsTakeTheFlagsOfEveryRelease() throws IOException {
        ArrayList<Executable> checks = new ArrayList<>();
        for (List<String> entry : entries("command")) {
            checks.add(() -> checkCommand(entry));
        }
        assertAll(checks);
    }

    private static void checkCommand(List<String> words) throws CommandException {
        List<String> path = words.stream().filter(word -> !word.startsWith("-")).toList();
        List<Flag> table = path.isEmpty() ? Cli.PROGRAM.flags()
                : Cli.find(Cli.commands(path.getFirst()), "swarm", path.getLast()).flags();
        List<Flag> flags = Flag.concat(table, GlobalFlags.TABLE);
        for (String word : words.subList(path.size(), words.size())) {
            String name = word.replaceAll("^--?|=$", "");
            Flag flag = Flag.find(flags, name, !word.startsWith("--"));
            assertNotEquals(Flag.NONE, flag, path + " " + word);
            assertEquals(word.endsWith("="), !flag.isSwitch(), path + " " + word);
        }
    }

    @Test
    void routesOfEveryReleaseLeadSomewhere() throws IOException {
        for (List<String> entry : entries("route")) {
            for (String path : entry.subList(1, entry.size())) {
                Route route = ApiRouter.route(ApiRequest.of(entry.getFirst(),
                        "/v1.41/" + path.replace("*", "x"), Collections.emptySortedMap()));
                assertFalse(route instanceof Route.PassThrough || route instanceof Route.Refused(
                        var answer) && answer.status() == 404, entry.getFirst() + " " + path);
            }
        }
    }

    @Test
    void bodiesOfEveryReleaseAreAccepted() throws IOException {
        for (List<String> entry : entries("body")) {
            String body = String.join(" ", entry.subList(1, entry.size()));
            Route route = ApiRouter.route(ApiRequest.of("POST", "/" + entry.getFirst(),
                    Collections.emptySortedMap()).with(body.getBytes(StandardCharsets.UTF_8)));
            assertInstanceOf(Route.Write.class, route, body);
        }
    }

    /// A field in `api/fields.txt` without a refusal counts as supported. `FieldsTest` checks that
    /// it is.
    @Test
    void fieldsOfEveryReleaseAreCarried() throws IOException {
        TreeMap<String, List<String>> carried = new TreeMap<>();
        String part = "";
        for (String line : Files.readAllLines(GOLDEN.resolve("api/fields.txt"))) {
            String name = line.split(" ", 2)[0];
            if (line.isEmpty() || line.startsWith("#")) {
                part = "";
            } else if (part.isEmpty()) {
                part = name;
            } else if (!line.contains(" |")) {
                carried.computeIfAbsent(part, _ -> new ArrayList<>()).add(name);
            }
        }
        for (List<String> entry : entries("field")) {
            for (String field : entry.subList(1, entry.size())) {
                assertTrue(carried.get(entry.getFirst()).contains(field), entry.getFirst() + " "
                        + field);
            }
        }
    }
}
