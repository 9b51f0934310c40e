package e2e.http;

import static e2e.http.HttpFixture.get;
import static e2e.http.HttpFixture.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import swarm.http.ClientResponse;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.Request;
import swarm.http.ReverseProxy;
import swarm.http.ServerLimits;
import swarm.http.Timeouts;

/// The reverse proxy against an engine that follows a script of bytes: framing, interim responses,
/// tunnels with half-close, and each way in which either side can end.
@Timeout(Lab.PATIENCE_S)
final class ReverseProxyExchangeTest {
    private static final String GET = "GET /logs HTTP/1.1\r\nHost: x\r\n\r\n";

    /// The engine must respond soon after the client has closed its end.
    private static final ServerLimits BRIEF = new ServerLimits(256, HttpFixture.LONG_MS,
            HttpFixture.LONG_MS, HttpFixture.LONG_MS, HttpFixture.SHORT_MS);

    private HttpFixture fixture;
    private ServerSocketChannel engine;
    private final BlockingQueue<String> requests = new LinkedBlockingQueue<>();

    /// The engine's side of one connection.
    private interface Script {
        void play(HttpFixture.RawClient client) throws Exception;
    }

    @BeforeEach
    void start() throws IOException {
        fixture = new HttpFixture();
        fixture.serve("s", HttpFixture.PATIENT,
                new ReverseProxy(fixture.at("engine"), error -> error));
        engine = fixture.listen("engine", 64);
    }

    @AfterEach
    void stop() throws IOException {
        fixture.close();
    }

    /// Runs the scripts, one connection after the other.
    private void engine(Script... scripts) {
        Thread.ofVirtual().start(() -> {
            for (Script script : scripts) {
                try (HttpFixture.RawClient client = new HttpFixture.RawClient(engine.accept())) {
                    script.play(client);
                } catch (Exception e) {
                    requests.add("broken: " + e.getMessage());
                }
            }
        });
    }

    private Script answer(String bytes) {
        return client -> {
            requests.add(client.receiveUntil("\r\n\r\n"));
            client.send(bytes);
        };
    }

    private String requests() throws InterruptedException {
        String text = requests.poll(Lab.PATIENCE_S, TimeUnit.SECONDS);
        assertTrue(text != null, "the engine heard nothing");
        return text;
    }

    private String tell(String bytes) throws IOException {
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            return client.send(bytes).hearAll();
        }
    }

    private HttpClient client() {
        return new HttpClient(fixture.at("s"), Timeouts.NONE, 1);
    }

    @Test
    void clientOfHttp10GetsNeitherInterimResponsesNorChunks() throws Exception {
        engine(answer("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n"
                + "Transfer-Encoding: chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n"));
        assertEquals("HTTP/1.0 200 OK\r\nConnection: close\r\n\r\nabc",
                tell("GET /logs HTTP/1.0\r\n\r\n"));
        assertEquals("GET /logs HTTP/1.1\r\nHost: localhost\r\n\r\n", requests());
    }

    @Test
    void endToEndHeadersAreForwardedAndHopByHopHeadersAreNot() throws Exception {
        engine(answer("HTTP/1.1 200 Fine\r\nApi-Version: 1.47\r\nKeep-Alive: 5\r\nA: 1\r\nA: 2\r\n"
                + "Content-Length: 2\r\n\r\nok"));
        assertEquals("HTTP/1.1 200 Fine\r\nApi-Version: 1.47\r\nA: 1\r\nA: 2\r\n"
                + "Content-Length: 2\r\nConnection: close\r\n\r\nok",
                tell("GET /v1.47/x?a=%20b HTTP/1.1\r\nHost: docker\r\nX-Registry-Auth: e30=\r\n"
                        + "Connection: close, X-Own\r\nX-Own: 1\r\n\r\n"));
        assertEquals("GET /v1.47/x?a=%20b HTTP/1.1\r\nHost: docker\r\nX-Registry-Auth: e30=\r\n"
                + "\r\n", requests());
    }

    @Test
    void requestsOfOneConnectionFollowEachOther() throws IOException {
        Script ok = answer("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
        engine(ok, answer("HTTP/1.1 204 No Content\r\n\r\n"),
                answer("HTTP/1.1 304 Not Modified\r\nContent-Length: 9\r\n\r\n"),
                answer("HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n"), ok);
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            assertTrue(client.send(GET).receiveUntil("\r\n\r\nok").startsWith("HTTP/1.1 200 OK"));
            assertEquals("HTTP/1.1 204 No Content\r\n\r\n", client.send(GET)
                    .receiveUntil("\r\n\r\n"));
            assertEquals("HTTP/1.1 304 Not Modified\r\nContent-Length: 9\r\n\r\n",
                    client.send(GET).receiveUntil("\r\n\r\n"));
            String head = client.send(GET.replace("GET", "HEAD")).receiveUntil("\r\n\r\n");
            assertTrue(head.contains("Content-Length: 99\r\n"), head);
            assertTrue(client.send(GET).receiveUntil("\r\n\r\nok").startsWith("HTTP/1.1 200 OK"));
        }
    }

    @Test
    void replacedErrorHasItsOwnStatus() throws IOException {
        fixture.serve("judge", HttpFixture.PATIENT, new ReverseProxy(fixture.at("engine"), error ->
                new ReverseProxy.ErrorResponse(error.status() + 1, new byte[] {'n', 'o'})));
        engine(answer("HTTP/1.1 500 Bad\r\nContent-Length: 3\r\n\r\nbad"));
        try (HttpFixture.RawClient client = fixture.connect("judge")) {
            assertEquals("HTTP/1.1 501 Not Implemented\r\nContent-Length: 2\r\n\r\nno",
                    client.send(GET).receiveUntil("no"));
        }
    }

    @Test
    void pipelinedRequestsPassInOrder() throws IOException {
        engine(answer("HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\na"),
                answer("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nb\r\n0\r\n\r\n"));
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            client.send(GET + GET).receiveUntil("\r\n\r\na");
            assertTrue(client.receiveUntil("0\r\n\r\n").endsWith("\r\n\r\n1\r\nb\r\n0\r\n\r\n"));
        }
    }

    @Test
    void chunksPassAsTheyComeWithTrailers() throws Exception {
        engine(client -> {
            requests.add(client.receiveUntil("T: up\r\n\r\n"));
            client.send("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3;ext=1\r\none\r\n");
            requests.add(client.receiveUntil("never"));
        });
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            client.send("POST /load HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n"
                    + "4\r\nbody\r\n0\r\nT: up\r\n\r\n");
            assertTrue(requests().endsWith("Transfer-Encoding: chunked\r\n\r\n4\r\nbody\r\n0\r\n"
                    + "T: up\r\n\r\n"));
            assertTrue(client.receiveUntil("one\r\n").endsWith("\r\n\r\n3\r\none\r\n"));
        }
        assertEquals("<end>", requests());
    }

    @Test
    void answersTrailersPass() throws IOException {
        engine(answer("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\none\r\n0\r\n"
                + "T: down\r\n\r\n"));
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            assertTrue(client.send(GET).receiveUntil("down\r\n\r\n")
                    .endsWith("one\r\n0\r\nT: down\r\n\r\n"));
        }
    }

    @Test
    void disconnectOfAFollowerReachesTheEngine() throws Exception {
        engine(client -> {
            client.receiveUntil("\r\n\r\n");
            client.send("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
            requests.add(client.receiveUntil("never"));
        });
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            client.send(GET).receiveUntil("\r\n\r\n");
        }
        assertEquals("<end>", requests());
    }

    @Test
    void disconnectEndsTheRequestToAHangingEngine() throws Exception {
        CountDownLatch hung = new CountDownLatch(1);
        fixture.serve("brief", BRIEF, new ReverseProxy(fixture.at("engine"), error -> error));
        engine(client -> {
            requests.add(client.receiveUntil("never"));
            hung.await();
        });
        try (HttpFixture.RawClient client = fixture.connect("brief")) {
            client.send(GET).endOutput();
            assertTrue(client.hearAll().startsWith("HTTP/1.1 502"));
        }
        hung.countDown();
    }

    /// The engine's bytes show that this is a tunnel, before the client closes its half.
    @Test
    void idleTunnelIsNotClosed() throws Exception {
        fixture.serve("brief", BRIEF, new ReverseProxy(fixture.at("engine"), error -> error));
        engine(client -> {
            client.receiveUntil("\r\n\r\n");
            client.send("HTTP/1.1 101 UPGRADED\r\n\r\nhello");
            requests.add(client.receiveUntil("never"));
            Lab.pause(Duration.ofMillis(4 * HttpFixture.SHORT_MS));
            client.send("late");
        });
        try (HttpFixture.RawClient client = fixture.connect("brief")) {
            client.send("POST /attach HTTP/1.1\r\nHost: x\r\n\r\n").receiveUntil("hello");
            client.endOutput();
            assertEquals("late", client.hearAll());
        }
    }

    @Test
    void interimAnswersPass() throws Exception {
        engine(client -> {
            requests.add(client.receiveUntil("\r\n\r\n"));
            client.send("HTTP/1.1 102 Processing\r\n\r\nHTTP/1.1 100 Continue\r\n\r\n");
            requests.add(client.receiveUntil("body"));
            client.send("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
        });
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            client.send("PUT /archive HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\n"
                    + "Expect: 100-continue\r\n\r\n");
            assertEquals("HTTP/1.1 102 Processing\r\n\r\n", client.receiveUntil("\r\n\r\n"));
            assertEquals("HTTP/1.1 100 Continue\r\n\r\n", client.receiveUntil("\r\n\r\n"));
            assertTrue(requests().contains("Expect: 100-continue"));
            assertTrue(client.send("body").receiveUntil("\r\n\r\n").startsWith("HTTP/1.1 200"));
        }
        assertEquals("body", requests());
    }

    @Test
    void refusalBeforeTheBodyPassesAndCloses() throws IOException {
        engine(answer("HTTP/1.1 413 Too Large\r\nContent-Length: 2\r\n\r\nno"));
        byte[] large = new byte[4 << 20];
        Request put = new Request("PUT", "/archive", Headers.NONE);
        try (ClientResponse call = client().send(put, large)) {
            assertEquals(413, call.status());
            assertEquals("no", text(call));
        }
        assertEquals(List.of(), fixture.errors);
    }

    /// 101 as today, and 200 with a raw stream, as for Docker's old clients.
    @Test
    void upgradeBecomesATunnelWithHalfClose() throws Exception {
        for (String head : List.of("101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n",
                "200 OK\r\nContent-Type: application/vnd.docker.raw-stream\r\n")) {
            engine(client -> {
                requests.add(client.receiveUntil("\r\n\r\n"));
                client.send("HTTP/1.1 " + head + "\r\nhello");
                requests.add(client.receiveUntil("never"));
                client.send("still here");
            });
            try (HttpFixture.RawClient client = fixture.connect("s")) {
                client.send("POST /attach HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\n"
                        + "Upgrade: tcp\r\n\r\n").receiveUntil("hello");
                assertTrue(requests().contains("Upgrade: tcp\r\n"));
                client.send("typed").endOutput();
                assertEquals("typed<end>", requests());
                assertEquals("still here", client.hearAll());
            }
        }
    }

    @Test
    void tunnelStaysOpenWhenTheEngineHalfCloses() throws Exception {
        engine(client -> {
            client.receiveUntil("\r\n\r\n");
            client.send("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n");
            client.endOutput();
            requests.add(client.receiveUntil("typed"));
            requests.add(client.receiveUntil("never"));
        });
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            client.send(
                    "POST /session HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n"
                    + "\r\n");
            String head = client.hearAll();
            assertTrue(head.contains("Upgrade: h2c\r\n"), head);
            assertFalse(head.contains("Connection: close"), head);
            client.send("typed");
            assertEquals("typed", requests());
        }
        assertEquals("<end>", requests());
    }

    @Test
    void bytesTypedBeforeTheUpgradePass() throws Exception {
        engine(client -> {
            client.receiveUntil("\r\n\r\n");
            client.send("HTTP/1.1 101 UPGRADED\r\n\r\n");
            requests.add(client.receiveUntil("never"));
        });
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            client.send(
                    "POST /attach HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n"
                    + "\r\nearly").endOutput();
            assertEquals("early<end>", requests());
            assertTrue(client.hearAll().startsWith("HTTP/1.1 101"));
        }
    }

    @Test
    void answerWithoutLengthEndsWithTheConnection() throws IOException {
        engine(answer("HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\n\r\nto the end"));
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            client.send(GET);
            client.endOutput();
            assertTrue(client.hearAll().endsWith("\r\n\r\nto the end"));
        }
    }

    @Test
    void truncatedReplyOfTheEngineIsVisible() throws IOException {
        engine(answer("HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nhalf"),
                answer("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nhalf\r\n"));
        assertTrue(tell(GET).endsWith("\r\n\r\nhalf"));
        assertTrue(tell(GET).endsWith("\r\n\r\n4\r\nhalf\r\n"));
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void emptyOrMalformedReplyIsABadGateway() throws IOException {
        engine(answer(""), answer("SSH-2.0-x\r\n"),
                answer("HTTP/1.1 200 OK\r\nbad header\r\n\r\n"));
        for (int i = 0; i < 3; i++) {
            String answer = tell(GET);
            assertTrue(answer.startsWith("HTTP/1.1 502 Bad Gateway\r\n"), answer);
            String start = "{\"message\":\"no answer from the container engine: ";
            assertTrue(answer.contains(start), answer);
        }
    }

    @Test
    void missingEngineIsReportedAsDockerDoes() throws IOException {
        // A process that another test is starting may have a copy of the listener's descriptor.
        Files.delete(Path.of(fixture.at("engine").path()));
        engine.close();
        try (ClientResponse call = get(client(), "/containers/json")) {
            assertEquals(503, call.status());
            assertEquals("{\"message\":\"Cannot connect to the Docker daemon at "
                    + fixture.at("engine").text() + ". Is the docker daemon running?\"}\n",
                    text(call));
        }
    }

    @Test
    void truncatedRequestBodyEndsTheRequestToTheEngine() throws Exception {
        engine(client -> requests.add(client.receiveUntil("never")));
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            client.send("POST /load HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\nhalf");
        }
        assertTrue(requests().endsWith("\r\n\r\nhalf<end>"));
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void largeBodiesPassUnchangedBothWays() throws IOException {
        byte[] large = new byte[32 << 20];
        new Random(3).nextBytes(large);
        CRC32C expected = new CRC32C();
        expected.update(large);
        fixture.serve("engine", HttpFixture.PATIENT, exchange -> {
            assertEquals(expected.getValue(), sum(exchange.body()));
            exchange.stream(200, Headers.NONE).write(large);
        });
        Request post = new Request("POST", "/images/load", Headers.NONE);
        try (ClientResponse call = client().send(post, large)) {
            assertEquals(expected.getValue(), sum(call.body()));
        }
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            client.send(
                    "POST /images/load HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
            for (int from = 0; from < large.length; from += 1 << 20) {
                client.send("100000\r\n").out.write(large, from, 1 << 20);
                client.send("\r\n");
            }
            assertTrue(client.send("0\r\n\r\n").receiveUntil("\r\n\r\n")
                    .startsWith("HTTP/1.1 200"));
        }
    }

    private static long sum(InputStream in) throws IOException {
        CRC32C sum = new CRC32C();
        byte[] buffer = new byte[64 << 10];
        for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
            sum.update(buffer, 0, n);
        }
        return sum.getValue();
    }
}
