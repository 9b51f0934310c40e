package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import e2e.CommandResult;
import e2e.http.HttpFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import swarm.cli.command.ValueParser;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.api.ApiRouter;
import swarm.http.Exchange;
import swarm.http.Headers;
import swarm.http.Request;
import swarm.json.Json;

/// A `docker` program and our own client in front of one [MemorySwarm]. The swarm has the networks
/// `n1` and `n2`, and the secrets and configs `f1` and `f2`.
final class RealClient implements AutoCloseable {
    final MemorySwarm swarm = new MemorySwarm("id", "host");
    /// The first number of the program's version.
    final int release;
    private final HttpFixture http = new HttpFixture();
    private final Path program;

    RealClient(Path program) throws IOException {
        this.program = program;
        http.serve("api", HttpFixture.PATIENT, this::serve);
        release = Integer.parseInt(docker("--version").ok().out().split("[ .]")[2]);
        for (int i = 1; i <= 2; i++) {
            swarm.call("POST /networks/create", "{'Name':'n" + i + "','Driver':'overlay'}");
            swarm.call("POST /secrets/create", "{'Name':'f" + i + "','Data':'YQ=='}");
            swarm.call("POST /configs/create", "{'Name':'f" + i + "','Data':'YQ=='}");
        }
    }

    private synchronized void serve(Exchange exchange) throws IOException {
        Request asked = exchange.request();
        TreeMap<String, String> headers = new TreeMap<>();
        headers.put("user-agent", asked.headers().value("User-Agent"));
        ApiResponse answer = ApiResponse.json(200,
                Json.obj().with("Swarm", Json.obj().with("ControlAvailable", true)));
        if (!asked.path().matches(".*/(_ping|info)")) {
            answer = swarm.answer(ApiRouter.route(ApiRequest.of(asked.method(), asked.target(),
                    headers).with(exchange.body(1 << 20)), "1.52"));
        }
        exchange.respond(answer.status(), Headers.of("Api-Version", "1.52")
                .with("Content-Type", "application/json"), answer.body());
    }

    Path directory() {
        return http.directory;
    }

    CommandResult docker(String line) throws IOException {
        List<String> command = new ArrayList<>(List.of("env", "-i", "-C", directory().toString(),
                "HOME=/root", program.toString(), "--config", directory().toString(),
                "-H", "unix://" + directory().resolve("api")));
        command.addAll(words(line.replace("ENVLIST",
                ScriptedEnvironment.GOLDEN.resolve("env.list").toAbsolutePath().toString())));
        return CommandResult.run(Map.of(), command);
    }

    /// Runs a script of bash, in which `swarm` is our program in a process of its own.
    CommandResult shell(String script) throws IOException {
        String function = "swarm() { '%s/bin/java' -cp '%s' swarm.cli.Cli -H unix://%s \"$@\"; }; "
                .formatted(System.getProperty("java.home"), System.getProperty("java.class.path"),
                        directory().resolve("api"));
        return CommandResult.run(Map.of("PATH", program.getParent() + ":" + System.getenv("PATH"),
                "DOCKER_CONFIG", directory().toString()), List.of("bash", "-c", function + script));
    }

    CommandResult ours(String line) {
        ScriptedEnvironment world = new ScriptedEnvironment("flags.json");
        world.daemon = Optional.of(swarm);
        world.variables.put("PWD", directory().toString());
        int status = world.run(words(line).toArray(String[]::new));
        return new CommandResult(words(line), status, "", world.err.toString(), 0);
    }

    private static List<String> words(String line) {
        return assertDoesNotThrow(() -> ValueParser.words(line));
    }

    Json.Obj read(String path) {
        return swarm.call("GET " + path, "").asObj();
    }

    @Override public void close() throws IOException {
        http.close();
    }
}
