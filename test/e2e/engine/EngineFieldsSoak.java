package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.ApiClient;
import e2e.CommandResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Headers;
import swarm.http.Request;
import swarm.http.Timeouts;
import swarm.io.engine.docker.DockerApi;
import swarm.io.engine.docker.EngineFields;
import swarm.json.Json;

/// A real engine's answers, in the version in which the daemon asks, have each member that is read.
/// Leaves their paths in `build/engine`; those in `golden/engine` are copies.
class EngineFieldsSoak {
    private final TreeSet<String> paths = new TreeSet<>();

    @Test void engineHasAllThatIsRead(@TempDir Path dir) throws IOException {
        String script = EngineFields.RECORDED.resolve("../../e2e/engine.sh").normalize().toString();
        String home = dir.resolve("e").toString();
        try {
            String host = CommandResult.run(Map.of("ENGINE_FLAGS", "--node-generic-resource a=1 "
                    + "--node-generic-resource b=x"), List.of("sh", script, "start", home))
                    .ok().text();
            CommandResult.run(Map.of("DOCKER_HOST", host), List.of("sh", "-euc", """
                    docker network create --subnet 192.0.2.0/24 --gateway 192.0.2.1 net
                    docker run -d --name box --network net --ip 192.0.2.9 -p 127.0.0.1::80 \\
                        --mount type=volume,source=vv,target=/v --health-cmd true \\
                        --health-interval 1s --health-retries 2 --health-start-period 1s \\
                        --stop-timeout 1 busybox sleep 999
                    docker run --rm busybox true
                    until docker ps -q --filter health=healthy | grep -q .; do sleep 0.2; done
                    """)).ok();
            record(host, dir);
        } finally {
            CommandResult.run("sh", script, "stop", home).ok();
        }
        assertEquals(List.of(), EngineFields.missing(paths));
    }

    private void record(String host, Path dir) throws IOException {
        try (ApiClient client = new ApiClient(host)) {
            Json.Obj version = client.read("/version").json().asObj();
            String prefix = DockerApi.prefix(version.str("ApiVersion"));
            for (String target : List.of("/version", "/info", "/containers/json",
                    "/containers/box/json", "/images/busybox/json", "/networks", "/networks/net",
                    "/volumes", "/events?since=1&until=" + (Instant.now().getEpochSecond() + 1))) {
                add(target, client.read(prefix + target).ok().text());
            }
            add("/images/load", client.ask("POST", prefix + "/images/load?quiet=0", "x").text());
            Path tar = dir.resolve("tar");
            CommandResult.run("docker", "-H", host, "save", "-o", tar.toString(), "busybox").ok();
            try (ClientResponse loaded = new DockerApi(Endpoint.parse(host)).send(
                    new Timeouts(60_000, 60_000, 60_000),
                    new Request("POST", prefix + "/images/load?quiet=1", Headers.NONE),
                    Files.readAllBytes(tar))) {
                add("/images/load", new String(loaded.readAll(1 << 20), StandardCharsets.UTF_8));
            }
            Files.write(Files.createDirectories(Path.of("build/engine")).resolve(
                    version.str("Version").replaceFirst("(\\.\\d+).*", "$1.txt")), paths);
        }
    }

    private void add(String target, String lines) {
        lines.lines().forEach(line -> add(target.split("\\?")[0] + " ",
                Json.parseOrNull(line.getBytes(StandardCharsets.UTF_8))));
    }

    /// Keys that are data, such as ids and labels, become `*`.
    private void add(String path, Json json) {
        json.asArr().forEach(item -> add(path, item));
        json.asObj().members().forEach((name, member) -> {
            String inner = path + "." + (name.matches("\\w{1,40}") ? name : "*");
            paths.add(inner);
            add(inner, member);
        });
    }
}
