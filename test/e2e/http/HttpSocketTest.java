package e2e.http;

import static e2e.http.HttpFixture.LONG_MS;
import static e2e.http.HttpFixture.SHORT_MS;
import static e2e.http.HttpFixture.get;
import static e2e.http.HttpFixture.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import swarm.http.ClientResponse;
import swarm.http.HttpClient;
import swarm.http.HttpServer;
import swarm.http.ServerLimits;
import swarm.http.Timeouts;

/// The server on real sockets: the bytes on the wire, the order in which things are closed,
/// and slow or broken clients.
@Timeout(Lab.PATIENCE_S)
final class HttpSocketTest {
    private static final String HOST = "Host: x\r\n";

    private HttpFixture fixture;
    private HttpServer server;
    private final HttpRoutes routes = new HttpRoutes();

    @BeforeEach
    void start() throws IOException {
        fixture = new HttpFixture();
        server = fixture.serve("s", HttpFixture.PATIENT, routes);
    }

    @AfterEach
    void stop() throws Exception {
        routes.allowed.countDown();
        fixture.close();
    }

    private HttpClient client(int idleMax) {
        return new HttpClient(fixture.at("s"), Timeouts.NONE, idleMax);
    }

    private String tell(String bytes) throws IOException {
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            client.send(bytes).endOutput();
            return client.hearAll();
        }
    }

    @Test
    void answerIsFramedOnTheWire() throws IOException {
        assertEquals("HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: 3\r\n"
                + "Connection: close\r\n\r\nabc", tell("POST /echo HTTP/1.1\r\n" + HOST
                + "Content-Length: 3\r\nConnection: close\r\n\r\nabc"));
    }

    @Test
    void clientOfHttp10GetsNoChunksAndTheEndOfTheConnection() throws IOException {
        routes.allowed.countDown();
        for (String request : List.of("GET /pieces HTTP/1.0\r\nConnection: keep-alive\r\n\r\n",
                "GET /pieces HTTP/1.0\r\n\n", "GET /pieces HTTP/1.0\nHost: x\n\n")) {
            try (HttpFixture.RawClient client = fixture.connect("s")) {
                assertEquals("HTTP/1.0 200 OK\r\nContent-Type: text/plain\r\n"
                        + "Connection: close\r\n\r\nfirstsecond", client.send(request).hearAll());
            }
        }
    }

    @Test
    void headHasLengthButNoBody() throws IOException {
        String answer = tell("HEAD /target HTTP/1.1\r\n" + HOST + "Connection: close\r\n\r\n");
        assertTrue(answer.contains("Content-Length: 7\r\n"), answer);
        assertTrue(answer.endsWith("\r\n\r\n"), answer);
    }

    @Test
    void noContentHasNoLength() throws IOException {
        assertEquals("HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n",
                tell("GET /empty HTTP/1.1\r\n" + HOST + "Connection: close\r\n\r\n"));
    }

    @Test
    void pipelinedRequestsAreAnsweredInOrder() throws IOException {
        StringBuilder all = new StringBuilder();
        for (int i = 0; i < 50; i++) {
            all.append("POST /echo HTTP/1.1\r\n" + HOST + "Transfer-Encoding: chunked\r\n\r\n3\r\n")
                    .append(100 + i).append("\r\n0\r\n\r\n");
        }
        String answers = tell(all.toString());
        int from = 0;
        for (int i = 0; i < 50; i++) {
            from = answers.indexOf("\r\n\r\n" + (100 + i), from);
            assertTrue(from >= 0, "answer " + i);
        }
    }

    @Test
    void malformedRequestIsRefusedAndClosed() throws IOException {
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            String answer = client.send("GET /echo HTTP/1.1\nHost: x\n\n").hearAll();
            assertTrue(answer.startsWith("HTTP/1.1 400 Bad Request\r\n"), answer);
            assertTrue(answer.endsWith("{\"message\":\"request line ends with a bare LF, "
                    + "expected CRLF\"}\n"), answer);
        }
    }

    @Test
    void bodyBeyondTheLimitIsRefusedUnread() throws IOException {
        String declared = tell("POST /small HTTP/1.1\r\n" + HOST + "Content-Length: 5\r\n\r\n");
        assertTrue(declared.startsWith("HTTP/1.1 413"), declared);
        String chunked = tell("POST /small HTTP/1.1\r\n" + HOST
                + "Transfer-Encoding: chunked\r\n\r\n4\r\nabcd\r\n1\r\ne\r\n0\r\n\r\n");
        assertTrue(chunked.startsWith("HTTP/1.1 413"), chunked);
        String fits = tell("POST /small HTTP/1.1\r\n" + HOST
                + "Transfer-Encoding: chunked\r\n\r\n4\r\nabcd\r\n0\r\n\r\n");
        assertTrue(fits.endsWith("abcd"), fits);
    }

    /// Clients that write before they read would otherwise get a broken
    /// pipe instead of the refusal. The server reads for a second, which a busy machine can miss.
    @Test
    void refusedClientMayFinishWriting() throws IOException {
        Lab.await("a refused client writes its whole body", this::writesAfterRefusal);
    }

    private boolean writesAfterRefusal() throws IOException {
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            client.send("POST /small HTTP/1.1\r\n" + HOST + "Content-Length: 1000000\r\n\r\n");
            assertTrue(client.receiveUntil("\r\n\r\n").startsWith("HTTP/1.1 413"));
            try {
                client.send("x".repeat(1_000_000));
                return true;
            } catch (IOException brokenPipe) {
                return false;
            }
        }
    }

    @Test
    void continueIsSentOnlyWhenTheBodyIsRead() throws IOException {
        String head = " HTTP/1.1\r\n" + HOST + "Expect: 100-continue\r\nContent-Length: 2\r\n\r\n";
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            assertEquals("HTTP/1.1 100 Continue\r\n\r\n",
                    client.send("POST /echo" + head).receiveUntil("\r\n\r\n"));
            assertTrue(client.send("ok").receiveUntil("ok").startsWith("HTTP/1.1 200"));
        }
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            String refused = client.send("POST /refuse" + head).receiveUntil("\r\n\r\n");
            assertTrue(refused.startsWith("HTTP/1.1 409"), refused);
            assertTrue(refused.contains("Connection: close"), refused);
        }
    }

    @Test
    void exceptionInAHandlerIsAnswered500() throws IOException {
        HttpClient client = client(1);
        try (ClientResponse call = get(client, "/bug")) {
            assertEquals(500, call.status());
            assertEquals("{\"message\":\"bug\"}\n", text(call));
        }
        try (ClientResponse call = get(client, "/refuse")) {
            assertEquals(409, call.status());
            assertEquals("{\"message\":\"say \\\"no\\\"\\n\"}\n", text(call));
        }
        try (ClientResponse call = get(client, "/unanswered")) {
            assertEquals(500, call.status());
        }
        assertEquals(1, fixture.errors.size());
        assertEquals("waited", waited(client));
    }

    private String waited(HttpClient client) throws IOException {
        routes.allowed.countDown();
        return text(get(client, "/wait"));
    }

    @Test
    void slowHeadTimesOut() throws IOException {
        fixture.serve("quick", new ServerLimits(10, LONG_MS, SHORT_MS, LONG_MS, LONG_MS), routes);
        try (HttpFixture.RawClient slow = fixture.connect("quick")) {
            String answer = slow.send("GET /echo HT").hearAll();
            assertTrue(answer.startsWith("HTTP/1.1 408 Request Timeout\r\n"), answer);
            assertTrue(answer.contains("request head took too long"), answer);
        }
    }

    /// A handler would find the input shut down, and take the client for gone.
    @Test
    void headThatIsCompleteJustAfterItsDeadlineIsNotServed() throws Exception {
        LateStream stream = new LateStream("GET /target HTTP/1.1\r\n" + HOST + "\r\n");
        fixture.serve("quick", new ServerLimits(10, LONG_MS, SHORT_MS, LONG_MS, LONG_MS), routes)
                .serve(stream);
        assertTrue(stream.written().startsWith("HTTP/1.1 408"), stream.written());
    }

    @Test
    void slowBodyTimesOut() throws IOException {
        fixture.serve("quick", new ServerLimits(10, LONG_MS, LONG_MS, SHORT_MS, LONG_MS), routes);
        try (HttpFixture.RawClient slow = fixture.connect("quick")) {
            String answer = slow.send("POST /echo HTTP/1.1\r\n" + HOST
                    + "Content-Length: 9\r\n\r\nabc").hearAll();
            assertTrue(answer.startsWith("HTTP/1.1 408 Request Timeout\r\n"), answer);
            assertTrue(answer.contains("request body took too long"), answer);
        }
    }

    @Test
    void slowClientsDoNotDelayOthers() throws IOException {
        try (HttpFixture.RawClient head = fixture.connect("s"); HttpFixture.RawClient body =
                fixture.connect("s")) {
            head.send("GET /echo HT");
            body.send("POST /echo HTTP/1.1\r\n" + HOST + "Content-Length: 9\r\n\r\nabc");
            assertEquals("/target", text(get(client(0), "/target")));
        }
    }

    /// Repeats a request whose head comes too late on a busy machine. Two incomplete heads that
    /// time out show that the time limit of the first one has long passed.
    @Test
    void streamingResponseHasNoRequestTimeout() throws Exception {
        fixture.serve("quick", new ServerLimits(10, LONG_MS, SHORT_MS, SHORT_MS, LONG_MS), routes);
        String flood = "GET /flood HTTP/1.1\r\n" + HOST + "\r\n";
        HttpFixture.RawClient[] follower = {fixture.connect("quick")};
        Lab.await("a head comes in time", () -> {
            follower[0].close();
            follower[0] = fixture.connect("quick");
            return follower[0].send(flood).receiveUntil("unread").startsWith("HTTP/1.1 200");
        });
        try (HttpFixture.RawClient client = follower[0]) {
            for (int i = 0; i < 2; i++) {
                try (HttpFixture.RawClient clock = fixture.connect("quick")) {
                    assertTrue(clock.send("GET /ec").hearAll().startsWith("HTTP/1.1 408"));
                }
            }
            assertEquals(1, routes.left.getCount());
            routes.allowed.countDown();
            assertTrue(client.receiveUntil("0\r\n\r\n").endsWith("0\r\n\r\n"));
        }
    }

    @Test
    void idleConnectionIsClosedSilently() throws IOException {
        fixture.serve("quick", new ServerLimits(10, SHORT_MS, LONG_MS, LONG_MS, LONG_MS), routes);
        try (HttpFixture.RawClient client = fixture.connect("quick")) {
            assertEquals("", client.hearAll());
        }
    }

    /// Repeats the request if the connection was idle for too long before it, on a busy machine.
    @Test
    void connectionIsClosedWhenItIdlesAfterARequest() throws IOException {
        fixture.serve("quick", new ServerLimits(10, SHORT_MS, LONG_MS, LONG_MS, LONG_MS), routes);
        Lab.await("a request comes before the end", () -> {
            try (HttpFixture.RawClient client = fixture.connect("quick")) {
                client.send("GET /follow HTTP/1.1\r\n" + HOST + "\r\n");
                return client.hearAll().startsWith("HTTP/1.1 200");
            } catch (IOException endedAlready) {
                return false;
            }
        });
    }

    @Test
    void connectionAboveTheLimitIsRejected() throws IOException {
        fixture.serve("few", new ServerLimits(2, LONG_MS, LONG_MS, LONG_MS, LONG_MS), routes);
        try (HttpFixture.RawClient one = fixture.connect("few"); HttpFixture.RawClient two =
                fixture.connect("few")) {
            one.send("GET /target HTTP/1.1\r\n" + HOST + "\r\n").receiveUntil("/target");
            two.send("GET /target HTTP/1.1\r\n" + HOST + "\r\n").receiveUntil("/target");
            try (HttpFixture.RawClient three = fixture.connect("few")) {
                String answer = three.hearAll();
                assertTrue(answer.startsWith("HTTP/1.1 503 Service Unavailable\r\n"), answer);
            }
            one.send("GET /target HTTP/1.1\r\n" + HOST + "\r\n").receiveUntil("/target");
        }
    }

    @Test
    void brokenClientsDoNotAffectOthers() throws IOException {
        Random random = new Random(7);
        String whole = "POST /echo HTTP/1.1\r\n" + HOST + "Expect: 100-continue\r\n"
                + "Content-Length: 30\r\n\r\nabcdef";
        for (int i = 0; i < 300; i++) {
            try (HttpFixture.RawClient client = fixture.connect("s")) {
                client.send(whole.substring(0, random.nextInt(whole.length())));
            }
            // The server must give each place back: it has fewer than there are clients.
            assertEquals("/target", text(get(client(0), "/target")));
        }
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void clientLeavingIsNoticed() throws Exception {
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            client.send("GET /follow HTTP/1.1\r\n" + HOST + "\r\n").receiveUntil("\r\n\r\n");
            client.send("GET /target HTTP/1.1\r\n" + HOST + "\r\n").receiveUntil("/target");
            assertEquals(1, routes.left.getCount());
            client.send("GET /follow HTTP/1.1\r\n" + HOST + "\r\n").receiveUntil("\r\n\r\n");
        }
        assertTrue(routes.left.await(Lab.PATIENCE_S, TimeUnit.SECONDS));
    }

    @Test
    void clientLeavingWithUnreadBytesIsNoticed() throws Exception {
        try (HttpFixture.RawClient client = fixture.connect("s")) {
            client.send("GET /flood HTTP/1.1\r\n" + HOST + "\r\n");
            routes.reached.await();
        }
        assertTrue(routes.left.await(Lab.PATIENCE_S, TimeUnit.SECONDS));
    }

    @Test
    void stopLetsRequestsFinishAndClosesTheRest() throws Exception {
        try (HttpFixture.RawClient idle = fixture.connect("s"); HttpFixture.RawClient busy =
                fixture.connect("s")) {
            idle.send("GET /target HTTP/1.1\r\n" + HOST + "\r\n").receiveUntil("/target");
            busy.send("GET /wait HTTP/1.1\r\n" + HOST + "\r\n");
            routes.reached.await();
            Thread stopping = Thread.ofVirtual().start(() -> {
                try {
                    server.stop(LONG_MS);
                } catch (IOException | InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            });
            assertEquals("", idle.hearAll());
            routes.allowed.countDown();
            assertTrue(busy.hearAll().endsWith("waited"));
            stopping.join();
            Lab.awaitRefused(UnixDomainSocketAddress.of(fixture.directory.resolve("s")));
        }
    }

    @Test
    void stopDoesNotWaitForever() throws Exception {
        try (HttpFixture.RawClient busy = fixture.connect("s")) {
            busy.send("GET /wait HTTP/1.1\r\n" + HOST + "\r\n");
            routes.reached.await();
            server.stop(SHORT_MS);
            assertEquals("", busy.hearAll());
        }
    }
}
