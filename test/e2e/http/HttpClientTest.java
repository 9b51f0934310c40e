package e2e.http;

import static e2e.http.HttpFixture.LONG_MS;
import static e2e.http.HttpFixture.SHORT_MS;
import static e2e.http.HttpFixture.get;
import static e2e.http.HttpFixture.text;
import static e2e.http.HttpRoutes.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.HttpServer;
import swarm.http.Request;
import swarm.http.Timeouts;

/// The client on real sockets: its timeouts, the connections that it keeps, and the
/// requests that it repeats.
@Timeout(Lab.PATIENCE_S)
final class HttpClientTest {
    private HttpFixture fixture;
    private final HttpRoutes routes = new HttpRoutes();

    @BeforeEach
    void start() throws IOException {
        fixture = new HttpFixture();
        fixture.serve("s", HttpFixture.PATIENT, routes);
    }

    @AfterEach
    void stop() throws Exception {
        routes.allowed.countDown();
        fixture.close();
    }

    private HttpClient client(int idleMax) {
        return new HttpClient(fixture.at("s"), Timeouts.NONE, idleMax);
    }

    @Test
    void refusalOfAnUploadIsRead() throws IOException {
        byte[] large = new byte[8 << 20];
        try (ClientResponse call = client(0)
                .send(new Request("POST", "/small", Headers.NONE), large)) {
            assertEquals(413, call.status());
        }
    }

    @Test
    void bodyInPartsArrivesAsAWhole() throws IOException {
        Iterator<String> parts = List.of("a", "bc", "").iterator();
        try (ClientResponse call = client(0)
                .send(new Request("POST", "/echo", Headers.NONE), () -> bytes(parts.next()))) {
            assertEquals("abc", text(call));
        }
    }

    @Test
    void refusalOfABodyInPartsIsRead() throws IOException {
        try (ClientResponse call = client(0)
                .send(new Request("POST", "/small", Headers.NONE), () -> new byte[1 << 20])) {
            assertEquals(413, call.status());
        }
    }

    @Test
    void chunkArrivesBeforeTheNextIsWritten() throws IOException {
        try (ClientResponse call = get(client(0), "/pieces")) {
            assertArrayEquals(bytes("first"), call.body().readNBytes(5));
            routes.allowed.countDown();
            assertArrayEquals(bytes("second"), call.body().readAll(100));
        }
    }

    @Test
    void truncatedStreamIsAnError() throws IOException {
        try (ClientResponse call = get(client(1), "/cut")) {
            assertThrows(IOException.class, () -> call.body().readAll(100));
        }
        assertEquals(1, fixture.errors.size());
    }

    @Test
    void closingEndsABlockedRead() throws Exception {
        ClientResponse call = get(client(0), "/pieces");
        assertArrayEquals(bytes("first"), call.body().readNBytes(5));
        try (ExecutorService threads = Executors.newSingleThreadExecutor()) {
            CountDownLatch reading = new CountDownLatch(1);
            Future<Integer> read = threads.submit(() -> {
                reading.countDown();
                return call.body().read();
            });
            reading.await();
            call.close();
            assertThrows(Exception.class, () -> read.get(Lab.PATIENCE_S, TimeUnit.SECONDS));
        }
    }

    @Test
    void clientDoesNotWaitBeyondItsTimeouts() throws IOException {
        HttpClient head = new HttpClient(fixture.at("s"), new Timeouts(0, SHORT_MS, 0), 0);
        assertThrows(SocketTimeoutException.class, () -> get(head, "/wait"));
        HttpClient read = new HttpClient(fixture.at("s"), new Timeouts(0, 0, SHORT_MS), 0);
        try (ClientResponse call = get(read, "/pieces")) {
            assertThrows(SocketTimeoutException.class, () -> call.body().readAll(100));
        }
        fixture.listen("full", 1);
        List<HttpFixture.RawClient> waiting = new ArrayList<>();
        waiting.add(fixture.connect("full"));
        waiting.add(fixture.connect("full"));
        HttpClient connect = new HttpClient(fixture.at("full"), new Timeouts(SHORT_MS, 0, 0), 0);
        assertThrows(ConnectException.class, () -> get(connect, "/"));
        for (HttpFixture.RawClient client : waiting) {
            client.close();
        }
    }

    /// Repeats calls that time out on a busy machine. Two calls that do time out show that the
    /// deadlines of the successful call have passed.
    @Test
    void deadlineOfAnEarlierCallDoesNotApply() throws IOException {
        HttpClient client = new HttpClient(fixture.at("s"),
                new Timeouts(SHORT_MS, SHORT_MS, SHORT_MS), 1);
        fixture.listen("mute", 64);
        HttpClient clock = new HttpClient(fixture.at("mute"), new Timeouts(0, SHORT_MS, 0), 0);
        routes.allowed.countDown();
        Lab.await("a connection outlives its deadlines", () -> {
            try {
                String thread = text(get(client, "/name"));
                assertEquals("firstsecond", text(get(client, "/pieces")));
                for (int i = 0; i < 2; i++) {
                    assertThrows(SocketTimeoutException.class, () -> get(clock, "/"));
                }
                return thread.equals(text(get(client, "/name")));
            } catch (SocketTimeoutException | ConnectException slow) {
                return false;
            }
        });
    }

    @Test
    void absentServerIsAConnectException() {
        HttpClient client = new HttpClient(fixture.at("nobody"), Timeouts.NONE, 0);
        assertTrue(assertThrows(ConnectException.class, () -> get(client, "/")).getMessage()
                .startsWith("cannot connect to unix:///"));
    }

    @Test
    void connectionIsKeptWhenTheBodyWasRead() throws IOException {
        HttpClient client = client(1);
        String first = text(get(client, "/name"));
        assertEquals(first, text(get(client, "/name")));
        get(client, "/name").close();
        assertFalse(first.equals(text(get(client, "/name"))));
    }

    /// The first server shuts its socket down. A close alone has no effect while a process that
    /// another test is starting has a copy of the descriptor.
    @Test
    void connectionTheServerClosedIsReplaced() throws Exception {
        ServerSocketChannel listener = fixture.listen("s", 8);
        HttpClient client = client(4);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<String> first = threads.submit(() -> text(get(client, "/name")));
            try (HttpFixture.RawClient peer = new HttpFixture.RawClient(listener.accept())) {
                peer.receiveUntil("\r\n\r\n");
                peer.send("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
                assertEquals("ok", first.get());
                peer.endOutput();
            }
        }
        fixture.serve("s", HttpFixture.PATIENT, routes);
        Request post = new Request("POST", "/echo", Headers.NONE);
        assertEquals("again", text(client.send(post, bytes("again"))));
    }

    @Test
    void connectionWithAnUnfinishedBodyIsNotReused() throws IOException {
        HttpClient client = client(1);
        try (ClientResponse call = get(client, "/pieces")) {
            assertArrayEquals(bytes("first"), call.body().readNBytes(5));
        }
        assertEquals("/target", text(get(client, "/target")));
    }

    @Test
    void refusalIsReadThoughTheBodyCouldNotBeSent() throws Exception {
        ServerSocketChannel listener = fixture.listen("harsh", 8);
        Thread harsh = Thread.ofVirtual().start(() -> refuseUnread(listener));
        HttpClient client = new HttpClient(fixture.at("harsh"), Timeouts.NONE, 0);
        Request post = new Request("POST", "/", Headers.NONE);
        byte[] large = new byte[8 << 20];
        assertEquals("no", text(client.send(post, large)));
        harsh.join();
    }

    private static void refuseUnread(ServerSocketChannel listener) {
        try (HttpFixture.RawClient client = new HttpFixture.RawClient(listener.accept())) {
            client.receiveUntil("\r\n\r\n");
            client.send("HTTP/1.1 413 No\r\nContent-Length: 2\r\n\r\nno");
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void silentConnectionIsRetriedForIdempotentMethodsOnly() throws Exception {
        ServerSocketChannel listener = fixture.listen("fickle", 8);
        Thread fickle = Thread.ofVirtual().start(() -> serveOneThenDropTheNext(listener));
        HttpClient client = new HttpClient(fixture.at("fickle"), Timeouts.NONE, 1);
        assertEquals("", text(get(client, "/1")));
        assertEquals("", text(get(client, "/2 dropped, then asked again".replace(' ', '-'))));
        Request post = new Request("POST", "/3", Headers.NONE);
        assertThrows(IOException.class, () -> client.send(post, new byte[0]));
        fickle.join();
    }

    /// Answers the first request of a connection and closes after it has read the second, twice.
    private static void serveOneThenDropTheNext(ServerSocketChannel listener) {
        for (int i = 0; i < 2; i++) {
            try (HttpFixture.RawClient client = new HttpFixture.RawClient(listener.accept())) {
                client.receiveUntil("\r\n\r\n");
                client.send("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
                        .receiveUntil("\r\n\r\n");
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Test
    void manyConnectionsAreServedAtOnce() throws Exception {
        byte[] body = new byte[100_000];
        new Random(1).nextBytes(body);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                HttpClient client = client(50)) {
            List<Future<Boolean>> all = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                all.add(threads.submit(() -> echoes(client, body)));
            }
            for (Future<Boolean> one : all) {
                assertTrue(one.get(Lab.PATIENCE_S, TimeUnit.SECONDS));
            }
        }
    }

    private static boolean echoes(HttpClient client, byte[] body) throws IOException {
        for (int i = 0; i < 5; i++) {
            try (ClientResponse call =
                    client.send(new Request("PUT", "/echo", Headers.NONE), body)) {
                assertArrayEquals(body, call.body().readAll(1 << 20));
            }
        }
        return true;
    }

    @Test
    void speaksTcpToo() throws Exception {
        ServerSocketChannel listener = ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        int port = ((InetSocketAddress) listener.getLocalAddress()).getPort();
        HttpServer tcp = new HttpServer(listener, HttpFixture.PATIENT, routes, e -> { });
        tcp.start();
        Endpoint endpoint = Endpoint.parse("tcp://127.0.0.1:" + port);
        HttpClient client = new HttpClient(endpoint, new Timeouts(LONG_MS, LONG_MS, LONG_MS), 1);
        assertEquals("/target?a=b", text(get(client, "/target?a=b")));
        Request post = new Request("POST", "/small", Headers.NONE);
        for (int i = 0; i < 20; i++) {
            try (ClientResponse call = client.send(post, new byte[1 << 20])) {
                assertEquals(413, call.status());
            }
        }
        tcp.stop(100);
        // A process that another test is starting has a copy of the listener until its exec.
        Lab.await("the port is closed", () -> assertThrows(IOException.class,
                () -> get(client, "/target")) instanceof ConnectException);
        HttpClient nowhere = new HttpClient(Endpoint.parse("tcp://" + "x".repeat(64) + ":1"),
                Timeouts.NONE, 0);
        assertThrows(ConnectException.class, () -> get(nowhere, "/"));
    }

    @Test
    void endpointIsParsedOrTheErrorNamed() throws IOException {
        assertEquals("/run/x.sock", Endpoint.parse("unix:///run/x.sock").path());
        assertEquals(2375, Endpoint.parse("tcp://[::1]:2375/").port());
        for (String bad : List.of("", "x", "unix://", "tcp://", "tcp://a", "tcp://a:", "tcp://:1",
                "tcp://a:0", "tcp://a:65536", "tcp://a:1x", "tcp://a:99999999999", "http://a:1")) {
            assertThrows(IOException.class, () -> Endpoint.parse(bad), bad);
        }
    }
}
