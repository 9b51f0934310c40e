package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import e2e.engine.EngineProxy;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.Request;
import swarm.http.Timeouts;
import swarm.io.engine.docker.JsonLines;
import swarm.json.Json;

/// The events of the swarm and of its engine in one stream, also while the
/// engine fails or restarts.
class EventsSlow {
    private static final long PATIENCE_MS = 1_000 * Lab.PATIENCE_S;

    static Lab lab;
    private static String engine;
    private static EngineProxy proxy;
    private static HttpClient client;

    @BeforeAll
    static void begin() throws IOException {
        engine = TestEngine.address();
        proxy = new EngineProxy(engine);
        lab = Lab.ofContainers(proxy.host()).start().init();
        client = new HttpClient(Endpoint.unix(lab.host().substring("unix://".length())),
                new Timeouts(PATIENCE_MS, PATIENCE_MS, PATIENCE_MS), 0);
    }

    @AfterEach
    void mendTheEngine() throws IOException {
        proxy.set(EngineProxy.Condition.WELL);
    }

    @AfterAll
    static void end() throws IOException {
        client.close();
        lab.close();
        proxy.close();
    }

    static ClientResponse follow() throws IOException {
        return client.send(new Request("GET", "/events", Headers.NONE), new byte[0]);
    }

    /// Reads events until this one has happened to an object whose name has this prefix.
    static void awaitEvent(JsonLines live, String what, String name) throws IOException {
        for (Optional<Json.Obj> event = live.next(); event.isPresent(); event = live.next()) {
            if (what.equals(event.get().str("Type") + " " + event.get().str("Action"))
                    && event.get().obj("Actor").obj("Attributes").str("name").startsWith(name)) {
                return;
            }
        }
        throw new AssertionError("the stream has ended before: " + what + " " + name);
    }

    private void secret(String name) throws IOException {
        lab.with("sh", "-c", "echo x | docker -H " + lab.host() + " secret create " + name + " -")
                .ok();
    }

    /// The output of Docker's client for past events, with these options.
    static CommandResult past(Lab asked, String... options) throws IOException {
        List<String> words = new ArrayList<>(List.of("events", "--since", "1h", "--until",
                Instant.now().toString(), "--format",
                "{{.Type}} {{.Action}} {{index .Actor.Attributes \"name\"}}"));
        words.addAll(List.of(options));
        return asked.docker(words.toArray(String[]::new));
    }

    private List<String> past(String... options) throws IOException {
        return past(lab, options).ok().out().lines().toList();
    }

    @Test
    void oneStreamHasTheEventsOfServicesAndContainers() throws IOException {
        try (ClientResponse call = follow()) {
            JsonLines live = new JsonLines(call.body());
            lab.docker("service", "create", "--detach", "--name", "told", "--stop-signal", "KILL",
                    "busybox:lab", "sleep", "1000001").ok();
            awaitEvent(live, "service create", "told");
            awaitEvent(live, "container create", "told.1.");
            awaitEvent(live, "container start", "told.1.");
            lab.docker("service", "update", "--detach", "--replicas", "2", "told").ok();
            awaitEvent(live, "service update", "told");
            awaitEvent(live, "container start", "told.2.");
            lab.docker("service", "rm", "told").ok();
            awaitEvent(live, "service remove", "told");
            awaitEvent(live, "container destroy", "told.");
        }
        List<String> ours = List.of("service create told", "service update told",
                "service remove told");
        assertEquals(ours, past("--filter", "type=service"));
        assertEquals(List.of("service create told", "container create told.1", "container start "
                + "told.1", "service update told", "container create told.2", "container start "
                + "told.2", "service remove told"), past("--filter", "service=told", "--filter",
                "event=create", "--filter", "event=start", "--filter", "event=update", "--filter",
                "event=remove").stream().map(line -> line.replaceFirst("(\\.\\d)\\..*", "$1"))
                .toList());
        lab.stop();
        lab.start();
        Lab.await("the log tells it again", () -> ours.equals(past("--filter", "type=service")));
    }

    @Test
    void swarmEventsContinueWithoutTheEngineWhoseEventsFollowLater() throws IOException {
        try (ClientResponse call = follow()) {
            JsonLines live = new JsonLines(call.body());
            CommandResult.run("docker", "-H", engine, "run", "--rm", "--name", "before",
                    "busybox:lab", "true").ok();
            awaitEvent(live, "container destroy", "before");
            for (EngineProxy.Condition condition
                    : List.of(EngineProxy.Condition.HANGS, EngineProxy.Condition.FAILS,
                            EngineProxy.Condition.GONE)) {
                proxy.set(condition);
                secret("s" + condition);
                awaitEvent(live, "secret create", "s" + condition);
                assertEquals(List.of("secret create s" + condition),
                        past("--filter", "secret=s" + condition, "--filter", "type=secret"));
                CommandResult lacking = past(lab, "--filter", "secret=s" + condition);
                assertEquals("1 secret create s" + condition + "\n", lacking.status() + " "
                        + lacking.out(), "the engine's are missing");
                CommandResult.run("docker", "-H", engine, "run", "--rm", "--name", "c"
                        + condition, "busybox:lab", "true").ok();
                proxy.set(EngineProxy.Condition.WELL);
                awaitEvent(live, "container destroy", "c" + condition);
            }
        }
    }
}
