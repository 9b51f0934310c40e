package e2e.links;

import static e2e.links.LinkFixture.WORKER;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.FaultProxy;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.io.wire.TestServer;

/// Links on real sockets: transfer of frames, size limits, and the end of a link
/// whose network fails silently.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LinkSlow {
    private static final int MIB = 1 << 20;
    private static final int SENDERS = 8;
    private static final int FRAMES_EACH = 50;
    private static final int LARGEST = 16 * MIB;
    private static final int LARGEST_FROM_A_PORT = 64 * MIB;
    private static final int LARGEST_OF_STRANGERS = 64 << 10;

    private LinkFixture fixture;

    @BeforeEach void open() {
        fixture = new LinkFixture();
    }

    @AfterEach void close() throws IOException {
        fixture.close();
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    /// One step of a thread that sends or receives until the link fails.
    private interface Work {
        void run() throws IOException;
    }

    private static Thread start(Work work, BlockingQueue<Exception> ends) {
        return Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    work.run();
                }
            } catch (IOException e) {
                ends.add(e);
            }
        });
    }

    /// Whether a thread waits to read from or write to its socket.
    private static boolean waits(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals("sun.nio.ch.NioSocketImpl")
                        && frame.getMethodName().equals("park"));
    }

    private static void joined(Thread thread) throws InterruptedException {
        assertTrue(thread.join(LinkFixture.PATIENCE), () -> "still running: "
                + Arrays.toString(thread.getStackTrace()));
    }

    @Test void framesArriveUnchangedInBothDirections() throws IOException {
        Link link = fixture.dial(fixture.server(LinkFixture::echo), Protocol.AGENT,
                fixture.tls(WORKER));
        List<byte[]> frames = List.of(random(1), random(20_000), random(100_000), random(3));
        link.sendAll(frames);
        for (byte[] frame : frames) {
            assertArrayEquals(frame, link.receive());
        }
        link.goodbye();
        assertEquals(0, link.receive().length);
        assertThrows(EOFException.class, link::receive);
        assertEquals(List.of(), fixture.errors);
    }

    @Test void eachEndKnowsItsPeer() throws Exception {
        BlockingQueue<Link> links = new LinkedBlockingQueue<>();
        TestServer server = fixture.server(link -> {
            links.add(link);
            LinkFixture.echo(link);
        });
        Link link = fixture.dial(server, Protocol.AGENT, fixture.tls(WORKER));
        Link guest = links.take();
        assertEquals("m1", link.peer().orElseThrow().nodeId());
        assertEquals("w1", guest.peer().orElseThrow().nodeId());
        assertEquals(List.of(Protocol.AGENT, Protocol.AGENT),
                List.of(link.protocol(), guest.protocol()));
        assertEquals(List.of("127.0.0.1", "127.0.0.1"),
                List.of(link.remoteAddress(), guest.remoteAddress()));
    }

    @Test void framesOfManyThreadsStayWhole() throws Exception {
        Link link =
                fixture.dial(fixture.server(LinkFixture::echo), Protocol.RAFT,
                fixture.tls(LinkFixture.MANAGER));
        CountDownLatch start = new CountDownLatch(1);
        for (int i = 0; i < SENDERS; i++) {
            byte[] frame = random(20_000 + i);
            Thread.ofPlatform().start(() -> {
                try {
                    start.await();
                    for (int sent = 0; sent < FRAMES_EACH; sent++) {
                        link.sendAll(List.of(frame, frame));
                    }
                } catch (IOException | InterruptedException e) {
                    fixture.errors.add(e);
                }
            });
        }
        start.countDown();
        for (int i = 0; i < 2 * SENDERS * FRAMES_EACH; i++) {
            byte[] frame = link.receive();
            assertArrayEquals(random(frame.length), frame);
        }
        assertEquals(List.of(), fixture.errors);
    }

    /// Two frames. The second is provided only when another sender is waiting to send.
    private static final class Between extends AbstractList<byte[]> {
        private final Thread other;
        private boolean checked;

        Between(Thread other) {
            this.other = other;
        }

        @Override public byte[] get(int index) {
            if (index == 1 && checked) {
                other.start();
                while (other.getState() != Thread.State.BLOCKED && other.isAlive()) {
                    Thread.onSpinWait();
                }
            }
            checked |= index == 1;
            return random(10 + index);
        }

        @Override public int size() {
            return 2;
        }
    }

    @Test void framesSentTogetherAreNotInterleaved() throws IOException {
        Link link =
                fixture.dial(fixture.server(LinkFixture::echo), Protocol.RAFT,
                fixture.tls(LinkFixture.MANAGER));
        link.sendAll(new Between(Thread.ofPlatform().unstarted(() -> {
            try {
                link.send(random(99));
            } catch (IOException e) {
                fixture.errors.add(e);
            }
        })));
        for (int length : List.of(10, 11, 99)) {
            assertEquals(length, link.receive(LinkFixture.PATIENCE.toMillis()).length);
        }
    }

    @Test void frameAboveTheLimitIsNotSent() throws IOException {
        TestServer server = fixture.server(LinkSlow::sum);
        largest(fixture.dial(server, Protocol.RAFT, fixture.tls(LinkFixture.MANAGER)), LARGEST);
    }

    @Test void portMaySendMoreThanItReads() throws IOException {
        TestServer server = fixture.server(link -> {
            link.send(new byte[LARGEST_FROM_A_PORT]);
            link.goodbye();
        });
        Link link = fixture.dial(server, Protocol.AGENT, fixture.tls(WORKER));
        assertEquals(LARGEST_FROM_A_PORT, link.receive().length);
        assertEquals(0, link.receive().length);
    }

    @Test void joinIsForSmallFrames() throws IOException {
        TestServer server = fixture.server(LinkSlow::sum);
        largest(fixture.dial(server, Protocol.JOIN, fixture.joining()), LARGEST_OF_STRANGERS);
        largest(fixture.dial(server, Protocol.JOIN, fixture.tls(WORKER)), LARGEST_OF_STRANGERS);
        largest(fixture.dial(server, Protocol.AGENT, fixture.joining()), LARGEST_OF_STRANGERS);
    }

    /// A frame that is too large is refused before any of its bytes, or of the frames
    /// sent with it, are written.
    private static void largest(Link link, int bytesMax) throws IOException {
        String refusal = assertThrows(IOException.class,
                () -> link.sendAll(List.of(new byte[3], new byte[bytesMax + 1]))).getMessage();
        assertEquals("a frame of " + (bytesMax + 1) + " bytes for 127.0.0.1, which reads at most "
                + bytesMax, refusal);
        byte[] largest = random(bytesMax);
        link.send(largest);
        assertEquals(sum(largest), ByteBuffer.wrap(link.receive()).getLong());
    }

    /// Responds to one frame with its checksum.
    private static void sum(Link link) throws IOException {
        link.send(ByteBuffer.allocate(Long.BYTES).putLong(sum(link.receive())).array());
    }

    private static long sum(byte[] bytes) {
        CRC32C sum = new CRC32C();
        sum.update(bytes);
        return sum.getValue();
    }

    /// The peer is another implementation: it announces a length that ours never would.
    @Test void frameAboveTheLimitIsRejectedUnread() throws Exception {
        for (Protocol protocol : List.of(Protocol.JOIN, Protocol.AGENT)) {
            int bytesMax = protocol == Protocol.JOIN ? LARGEST_OF_STRANGERS : LARGEST;
            TestServer server = fixture.server(LinkFixture::echo);
            try (Socket other = fixture.rawPeer(server, protocol, WORKER)) {
                other.getOutputStream().write(
                        ByteBuffer.allocate(4).putInt(bytesMax + 1).array());
                assertTrue(LinkFixture.ended(other));
            }
            LinkFixture.await("the port says why", () -> fixture.errors.stream()
                    .anyMatch(each -> each.getMessage().equals("a frame of " + (bytesMax + 1)
                            + " bytes came, at most " + bytesMax + " are read here")));
        }
    }

    @Test void timeOutLosesNothing() throws IOException {
        TestServer server = fixture.server(LinkFixture::echo);
        FaultProxy proxy = fixture.proxy(server);
        Link link = fixture.dial(proxy.addr(), Protocol.AGENT, fixture.tls(WORKER));
        proxy.flow(FaultProxy.Direction.TO_DIALER, FaultProxy.Flow.STALLED);
        byte[] frame = random(50_000);
        link.send(frame);
        assertThrows(SocketTimeoutException.class, () -> link.receive(1));
        proxy.flow(FaultProxy.Direction.TO_DIALER, FaultProxy.Flow.ONE_BYTE_AT_A_TIME);
        byte[] received = new byte[0];
        while (received.length == 0) {
            try {
                received = link.receive(1);
            } catch (SocketTimeoutException notYet) {
                assertFalse(notYet.getMessage().isEmpty());
            }
        }
        assertArrayEquals(frame, received);
        link.goodbye();
        assertEquals(0, link.receive().length);
    }

    @Test void bytesMayComeOneAtATime() throws IOException {
        FaultProxy proxy = fixture.proxy(fixture.server(LinkFixture::echo));
        proxy.flow(FaultProxy.Flow.ONE_BYTE_AT_A_TIME);
        Link link = fixture.dial(proxy.addr(), Protocol.AGENT, fixture.tls(WORKER));
        link.sendAll(List.of(random(5_000), random(7)));
        assertArrayEquals(random(5_000), link.receive());
        assertArrayEquals(random(7), link.receive());
    }

    @Test void closeEndsAStuckSendAndAReceive() throws Exception {
        FaultProxy proxy = fixture.proxy(fixture.server(LinkFixture::echo));
        Link link = fixture.dial(proxy.addr(), Protocol.AGENT, fixture.tls(WORKER));
        proxy.flow(FaultProxy.Flow.STALLED);
        BlockingQueue<Exception> ends = new LinkedBlockingQueue<>();
        byte[] largest = new byte[LARGEST];
        Thread sending = start(() -> link.send(largest), ends);
        Thread receiving = start(link::receive, ends);
        LinkFixture.await("both wait", () -> waits(sending) && waits(receiving));
        Thread closing = Thread.ofVirtual().start(() -> {
            link.close();
            link.close();
        });
        joined(closing);
        joined(sending);
        joined(receiving);
        assertEquals(2, ends.size());
        assertThrows(IOException.class, () -> link.send(new byte[1]));
        assertThrows(IOException.class, link::receive);
    }

    @Test void resetEndsBothEnds() throws Exception {
        BlockingQueue<Exception> ends = new LinkedBlockingQueue<>();
        FaultProxy proxy = fixture.proxy(fixture.server(link ->
                joinedQuietly(start(link::receive, ends))));
        Link link = fixture.dial(proxy.addr(), Protocol.AGENT, fixture.tls(WORKER));
        Thread receiving = start(link::receive, ends);
        proxy.reset();
        joined(receiving);
        LinkFixture.await("both have ended", () -> ends.size() == 2);
    }

    private static void joinedQuietly(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test void halfOpenLinkIsFoundByTimeAlone() throws IOException {
        FaultProxy proxy = fixture.proxy(fixture.server(LinkFixture::echo));
        Link link = fixture.dial(proxy.addr(), Protocol.AGENT, fixture.tls(WORKER));
        proxy.halfOpen();
        link.send(random(9));
        assertThrows(SocketTimeoutException.class, () -> link.receive(50));
        link.close();
        assertThrows(IOException.class, link::receive);
    }

    @Test void abruptCloseEndsTheOtherSide() throws Exception {
        BlockingQueue<Exception> ends = new LinkedBlockingQueue<>();
        TestServer server = fixture.server(link -> {
            EOFException end = assertThrows(EOFException.class, link::receive);
            ends.add(end);
        });
        fixture.dial(server, Protocol.AGENT, fixture.tls(WORKER)).close();
        LinkFixture.await("the port's end has ended", () -> ends.size() == 1);
    }
}
