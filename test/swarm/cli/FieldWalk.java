package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import run.TestPaths;
import swarm.cli.command.Api;
import swarm.cli.command.Environment;
import swarm.cli.command.SpecPatch;
import swarm.core.api.ApiResponse;
import swarm.json.Json;

/// Moves a service for each value of `golden/api/fields.txt` and for each label of this program.
/// Each value must have its effect at the target, or the import must name it. In Docker a field has
/// its effect if Docker stores it, and a label `swarm.*` never has. On Linux a mount's
/// `Consistency` has none anywhere.
public final class FieldWalk {
    static final Path TEST = TestPaths.dir();
    static final Map<String, String> LABELS = new TreeMap<>(Map.of("swarm.data", "shared",
            "swarm.data-wait", "forever", "swarm.devices", "/dev/null", "swarm.privileged", "true",
            "swarm.publish-addr", "loopback", "swarm.resolve", "always", "swarm.shm-size", "1g",
            "swarm.image-volumes", "id.db.1.0/"));

    /// The target of the move.
    public interface Daemon {
        ApiResponse answer(String method, String target, String body);
    }

    private final MemorySwarm old = new MemorySwarm("old");
    /// The specs as the old swarm shows them.
    final List<Json.Obj> specs = new ArrayList<>();

    public FieldWalk() throws IOException {
        old.call("POST /networks/create", "{'Name':'n','Driver':'overlay'}");
        Files.readAllLines(TEST.resolve("golden/api/fields.txt")).stream()
                .dropWhile(line -> !line.startsWith("service ")).skip(1)
                .takeWhile(line -> !line.isEmpty()).filter(line -> !line.contains(" | "))
                .map(line -> line.split(" \\|")[0].split(" ", 2))
                .forEach(row -> create(row[0], row[1]));
        LABELS.forEach((label, value) -> create("Labels", Json.obj().with(label, value).text()));
        create("TaskTemplate.Networks", "[{'Target':'n','Aliases':['x'],'DriverOpts':{'a':'b'}}]");
        for (String kind : List.of("Secret", "Config")) {
            String id = old.call("POST /" + kind.toLowerCase(Locale.ROOT) + "s/create",
                    "{'Name':'f','Data':'YQ=='}").asObj().str("ID");
            create("TaskTemplate.ContainerSpec." + kind + "s", "[{'" + kind + "ID':'" + id + "','"
                    + kind + "Name':'f','File':{'Name':'f','UID':'1','GID':'2','Mode':256}}]");
        }
    }

    private void create(String path, String value) {
        String name = "s" + specs.size();
        Json.Obj plain = SpecPatch.put(Json.obj().with("Name", name), SpecPatch.IMAGE,
                new Json.Str("busybox:lab"));
        old.call("POST /services/create",
                SpecPatch.put(plain, path, Mover.parse(value.replace('\'', '"'))).text());
        specs.add(old.call("GET /services/" + name, "").asObj().obj("Spec"));
    }

    /// Returns the values that were lost without a refusal, and the refusals without a loss.
    public List<String> faults(Daemon daemon, boolean isDocker) {
        Api api = (method, target, body, _) -> {
            ApiResponse got = daemon.answer(method, target, body == Json.NULL ? "" : body.text());
            return new Environment.Answer(got.status(), new ByteArrayInputStream(got.body()), "");
        };
        Mover mover = new Mover();
        mover.export(old);
        boolean refused = mover.into(api) != 0;
        List<String> said = mover.err().lines().toList();
        if (refused) {
            assertEquals(List.of(), read(daemon, "/services").asArr(), mover.err());
            assertEquals(0, mover.into(api, "--accept-loss"), mover.err());
        }
        List<String> faults = new ArrayList<>();
        for (Json.Obj spec : specs) {
            String refusal = said.stream().filter(line -> line.startsWith(
                    "cannot create service " + spec.str("Name") + ":")).findFirst().orElse("");
            List<String> kept = leaves("",
                    read(daemon, "/services/" + spec.str("Name")).asObj().obj("Spec")).toList();
            List<String> lost = leaves("", spec).filter(leaf -> !kept.contains(leaf)
                    || isDocker && leaf.startsWith(".Labels.swarm."))
                    .filter(leaf -> !leaf.contains(".Consistency=")).toList();
            List<String> named = Pattern.compile("ignores ([\\w.-]+)").matcher(refusal).results()
                    .map(match -> match.group(1)).toList();
            lost.stream().filter(leaf -> named.stream().noneMatch(leaf::contains))
                    .forEach(faults::add);
            named.stream().filter(name -> lost.stream().noneMatch(leaf -> leaf.contains(name)))
                    .forEach(name -> faults.add("not lost: " + name));
        }
        return faults;
    }

    private static Json read(Daemon daemon, String path) {
        return Json.parseOrNull(daemon.answer("GET", path, "").body());
    }

    /// Returns `.PATH=VALUE` for each value that is set. All ids look alike.
    private static Stream<String> leaves(String path, Json json) {
        return switch (json) {
            case Json.Obj object -> object.members().entrySet().stream()
                    .flatMap(member -> leaves(path + "." + member.getKey(), member.getValue()));
            case Json.Arr list -> list.items().stream().flatMap(item -> leaves(path, item));
            case Json.Num _ -> Stream.of(path + "=" + json.text());
            case Json _ -> json.isEmpty() ? Stream.empty()
                    : Stream.of(path + "=" + json.text().replaceAll("[0-9a-z]{25}", "ID"));
        };
    }
}
