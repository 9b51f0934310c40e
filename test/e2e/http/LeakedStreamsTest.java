package e2e.http;

import static e2e.http.HttpFixture.LONG_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import swarm.http.Exchange;
import swarm.http.Handler;
import swarm.http.Headers;
import swarm.http.ReverseProxy;
import swarm.http.ServerLimits;

/// A client that opens more streams than the server has places, and closes none, locks nobody out.
@Timeout(Lab.PATIENCE_S)
final class LeakedStreamsTest {
    private static final int PLACES = 50;
    private static final ServerLimits FEW =
            new ServerLimits(PLACES, LONG_MS, LONG_MS, LONG_MS, LONG_MS);

    private final HttpFixture fixture = new HttpFixture();
    private final List<HttpFixture.RawClient> clients = new ArrayList<>();
    /// The requests that the server with few places is serving.
    private final AtomicInteger served = new AtomicInteger();

    LeakedStreamsTest() throws IOException { }

    @AfterEach void close() throws IOException {
        for (HttpFixture.RawClient client : clients) {
            client.close();
        }
        fixture.close();
    }

    /// `/list` is a stream too, as a long list is.
    private static void answer(Exchange exchange) throws IOException {
        OutputStream out = exchange.stream(200, Headers.NONE);
        out.write("begun".getBytes(StandardCharsets.US_ASCII));
        if (!exchange.request().target().equals("/list")) {
            CountDownLatch left = new CountDownLatch(1);
            exchange.whenClientLeaves(left::countDown);
            try {
                left.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
        }
    }

    @Test void ownStreamsLeaveRoom() throws IOException {
        leak(LeakedStreamsTest::answer);
    }

    @Test void streamsOfTheEngineLeaveRoom() throws IOException {
        fixture.serve("engine", HttpFixture.PATIENT, LeakedStreamsTest::answer);
        leak(new ReverseProxy(fixture.at("engine"), UnaryOperator.identity()));
    }

    @Test void tunnelsLeaveRoom() throws IOException {
        ServerSocketChannel engine = fixture.listen("engine", PLACES);
        Thread.startVirtualThread(() -> upgradeAll(engine));
        Handler proxy = new ReverseProxy(fixture.at("engine"), UnaryOperator.identity());
        leak(exchange -> {
            if (exchange.request().target().equals("/list")) {
                answer(exchange);
            } else {
                proxy.handle(exchange);
            }
        });
    }

    private static void upgradeAll(ServerSocketChannel engine) {
        List<HttpFixture.RawClient> tunnels = new ArrayList<>();
        try {
            try {
                while (true) {
                    tunnels.add(new HttpFixture.RawClient(engine.accept()));
                    tunnels.getLast().send("HTTP/1.1 101 UPGRADED\r\n\r\nbegun");
                }
            } finally {
                for (HttpFixture.RawClient tunnel : tunnels) {
                    tunnel.close();
                }
            }
        } catch (IOException ended) {
            // The test has closed the listener.
        }
    }

    private void leak(Handler handler) throws IOException {
        fixture.serve("few", FEW, exchange -> {
            served.incrementAndGet();
            try {
                handler.handle(exchange);
            } finally {
                served.decrementAndGet();
            }
        });
        for (int leaked = 0; leaked < 2 * PLACES; leaked++) {
            assertAnswered("/events", "begun");
            Lab.await("places are free", () -> served.get() <= PLACES * 9 / 10);
        }
        assertAnswered("/list", "\r\n0\r\n\r\n");
        assertEquals(1, fixture.errors.size(), fixture.errors.toString());
        assertTrue(fixture.errors.getFirst().getMessage().contains("45 streams"));
        assertTrue(isOpen(clients.getFirst().channel), "an early stream was closed");
    }

    private static boolean isOpen(SocketChannel channel) throws IOException {
        channel.configureBlocking(false);
        int count = 1;
        while (count > 0) {
            count = channel.read(ByteBuffer.allocate(PLACES));
        }
        return count == 0;
    }

    private void assertAnswered(String target, String last) throws IOException {
        clients.add(fixture.connect("few"));
        String answer = clients.getLast().send("GET " + target + " HTTP/1.1\r\nHost: x\r\n\r\n")
                .receiveUntil(last);
        assertTrue(answer.endsWith(last), answer);
    }
}
