package e2e.node;

import static e2e.node.ExecSlow.ROWS;
import static e2e.node.ExecSlow.WORKER;
import static e2e.node.ExecSlow.assertFails;
import static e2e.node.ExecSlow.awaitReachable;
import static e2e.node.ExecSlow.begun;
import static e2e.node.ExecSlow.cluster;
import static e2e.node.ExecSlow.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.Lab;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.Request;
import swarm.http.Timeouts;
import swarm.json.Json;

/// The streams of the swarm of `ExecSlow` when a host is lost or a daemon restarts.
class ExecSoak {
    @BeforeAll static void start() throws IOException {
        ExecSlow.start();
    }

    @AfterAll static void end() throws IOException {
        ExecSlow.end();
    }

    /// Nothing tells the others of a host without power.
    @Test void streamsFailSoonIfAHostIsLostAndOnlyThen() throws IOException {
        cluster.node(0).docker("exec", "web.1", "truncate", "-s", "10G", "/large").ok();
        for (boolean ofWorker : List.of(true, false)) {
            int asked = 1 - cluster.leader(1).orElseThrow();
            int lost = ofWorker ? WORKER : 1 - asked;
            List<Process> clients = List.of(begun(asked, "exec -i web.1 " + ROWS),
                    begun(asked, "logs -f web.1"), begun(asked, "cp web.1:/large -"));
            Lab.pause(Duration.ofSeconds(ofWorker ? 20 : 0));
            assertTrue(clients.stream().allMatch(Process::isAlive), "silence ends no stream");
            cluster.net().isolate(lost);
            try {
                // With bytes on their way TCP sends no probes, and repeats them for many minutes.
                clients.get(0).getOutputStream().write(1);
                clients.get(0).getOutputStream().flush();
                InputStream copied = clients.get(2).getInputStream();
                Thread.ofVirtual().start(new FutureTask<>(
                        () -> copied.transferTo(OutputStream.nullOutputStream())));
                Lab.await("all clients end", Duration.ofSeconds(40),
                        () -> clients.stream().noneMatch(Process::isAlive));
                assertFails(clients.get(0), "the connection to the container was lost");
                assertFails(clients.get(1), "unexpected EOF");
                assertFails(clients.get(2), "unexpected EOF");
            } finally {
                clients.forEach(Process::destroyForcibly);
                cluster.net().heal(lost);
                awaitReachable();
            }
        }
    }

    /// Behind a socket of systemd, the client asks the next daemon for the exit status.
    @Test void execThatARestartHasCutHasNoExitStatus() throws IOException {
        try (Lab lab = Lab.ofContainers(cluster.engine(WORKER).host())) {
            for (boolean orderly : List.of(true, false)) {
                String exec;
                try (ApiClient api = new ApiClient(lab.start())) {
                    exec = Json.parseOrNull(api.ask("POST", "/containers/" + id + "/exec",
                            "{\"AttachStdout\":true,\"Cmd\":[\"sleep\",\"1d\"]}").ok().text()
                            .getBytes(StandardCharsets.UTF_8)).asObj().str("Id");
                }
                try (ClientResponse stream = new HttpClient(Endpoint.parse(lab.host()),
                        new Timeouts(60_000, 60_000, 60_000), 0).send(new Request("POST",
                        "/exec/" + exec + "/start", Headers.of("Content-Type", "application/json")),
                        "{}".getBytes(StandardCharsets.UTF_8))) {
                    assertEquals(200, stream.status());
                    if (orderly) {
                        lab.stop();
                    } else {
                        lab.kill();
                    }
                }
                try (ApiClient api = new ApiClient(lab.start())) {
                    assertEquals(502, api.read("/exec/" + exec + "/json").status());
                }
                lab.kill();
            }
        }
    }
}
