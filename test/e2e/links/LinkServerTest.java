package e2e.links;

import static e2e.links.LinkFixture.MANAGER;
import static e2e.links.LinkFixture.WORKER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import swarm.ca.NodeSubject;
import swarm.ca.Tls;
import swarm.io.wire.AccessRules;
import swarm.io.wire.Link;
import swarm.io.wire.LinkServer;
import swarm.io.wire.Protocol;
import swarm.io.wire.RefusedException;
import swarm.io.wire.TestLinks;
import swarm.io.wire.TestServer;

/// The link server on real sockets: which clients it accepts, that unknown peers cannot harm it,
/// and that `close` ends all its connections and threads.
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LinkServerTest {
    private LinkFixture fixture;

    @BeforeEach void open() {
        fixture = new LinkFixture();
    }

    @AfterEach void close() throws IOException {
        fixture.close();
    }

    private TestServer withAccessCheck(TestLinks limits, AccessRules.PeerStatus peerStatus)
            throws IOException {
        return fixture.server(limits,
                (protocol, peer) -> AccessRules.refusal(protocol, peer, "c1", peerStatus),
                LinkFixture::echo);
    }

    private void works(TestServer server) throws IOException {
        Link link = fixture.dial(server, Protocol.AGENT, fixture.tls(WORKER));
        link.send(new byte[] {1});
        assertEquals(1, link.receive().length);
        link.goodbye();
    }

    @Test void connectionWithoutACertificateMayOnlyJoin() throws IOException {
        TestServer server = withAccessCheck(TestLinks.PATIENT, AccessRules.PeerStatus.MANAGER);
        for (Protocol protocol : Protocol.values()) {
            if (protocol == Protocol.JOIN) {
                fixture.dial(server, protocol, fixture.joining()).goodbye();
            } else {
                String message = assertThrows(RefusedException.class,
                        () -> fixture.dial(server, protocol, fixture.joining())).getMessage();
                assertEquals(LinkFixture.addr(server)
                        + " refuses: a node without a certificate has to "
                        + "join first", message);
            }
        }
        fixture.dial(server, Protocol.RAFT, fixture.tls(MANAGER)).goodbye();
    }

    @Test void accessIsCheckedForEachConnection() throws Exception {
        AtomicBoolean removed = new AtomicBoolean();
        TestServer server =
                fixture.server(TestLinks.PATIENT, (protocol, peer) ->
                AccessRules.refusal(protocol, peer,
                "c1", removed.get() ? AccessRules.PeerStatus.UNKNOWN
                : AccessRules.PeerStatus.WORKER),
                LinkFixture::echo);
        Tls tls = fixture.tls(WORKER);
        fixture.dial(server, Protocol.AGENT, tls).goodbye();
        removed.set(true);
        assertThrows(RefusedException.class, () -> fixture.dial(server, Protocol.AGENT, tls));
        LinkFixture.await("the port tells", () -> fixture.errors.stream().anyMatch(each ->
                each.getMessage().equals("127.0.0.1 was not let in: this node is not part of the "
                        + "swarm")));
    }

    /// The server may still be checking all of these connections when the last one comes, and
    /// they are within its limit.
    @Test void malformedBytesDoNotAffectOthers() throws Exception {
        TestServer server = withAccessCheck(TestLinks.PATIENT, AccessRules.PeerStatus.WORKER);
        Random random = new Random(7);
        byte[] bytes = new byte[300];
        for (int i = 0; i < TestLinks.PATIENT.strangersMax() / 2; i++) {
            random.nextBytes(bytes);
            bytes[0] = i % 2 == 0 ? 22 : bytes[0];
            try (Socket raw = fixture.raw(server)) {
                raw.getOutputStream().write(bytes, 0, random.nextInt(bytes.length));
            }
        }
        try (Socket web = fixture.raw(server)) {
            web.getOutputStream().write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes());
            assertTrue(LinkFixture.ended(web));
        }
        works(server);
    }

    /// Opens twice as many handshakes as can compute at a time. A slow client gains nothing by
    /// sending more, and blocks no other.
    @Test void slowHandshakesDoNotDelayOthers() throws IOException {
        TestServer server = withAccessCheck(TestLinks.PATIENT, AccessRules.PeerStatus.WORKER);
        for (int i = 0; i < 2 * TestLinks.handshakesAtOnce(); i++) {
            fixture.raw(server).getOutputStream().write(new byte[] {22, 3, 1, 2, 0, 1});
        }
        works(server);
    }

    @Test void handshakeTimesOutEvenIfBytesArrive() throws IOException {
        TestServer server =
                withAccessCheck(new TestLinks(300, 64, 600_000), AccessRules.PeerStatus.WORKER);
        Socket slow = fixture.raw(server);
        byte[] endless = {22, 3, 1, 0x40, 0, 1, 0, 0x3f, (byte) 0xfc};
        slow.setSoTimeout(20);
        long until = System.nanoTime() + LinkFixture.PATIENCE.toNanos();
        assertTrue(endsWhileItSends(slow, endless, until));
    }

    private static boolean endsWhileItSends(Socket slow, byte[] head, long until) {
        for (int i = 0; System.nanoTime() < until; i++) {
            try {
                slow.getOutputStream().write(i < head.length ? head[i] : 0);
                slow.getInputStream().readAllBytes();
                return true;
            } catch (SocketTimeoutException quiet) {
                continue;
            } catch (IOException reset) {
                return true;
            }
        }
        return false;
    }

    @Test void unauthenticatedConnectionAboveTheLimitReplacesTheOldest() throws Exception {
        TestServer server = withAccessCheck(TestLinks.PATIENT, AccessRules.PeerStatus.WORKER);
        Socket first = fixture.raw(server);
        Socket second = fixture.raw(server);
        for (int i = 2; i < 64; i++) {
            fixture.raw(server);
        }
        LinkFixture.await("the oldest has held its place too long", () -> letIn(server));
        assertTrue(LinkFixture.ended(first));
        second.setSoTimeout(1);
        assertThrows(SocketTimeoutException.class, () -> second.getInputStream().read());
    }

    /// Both have completed the handshake and wait for the leader's decision.
    @Test void joinConnectionAboveTheLimitIsClosed() throws Exception {
        TestServer server =
                withAccessCheck(new TestLinks(600_000, 2, 600_000), AccessRules.PeerStatus.WORKER);
        Link first = fixture.dial(server, Protocol.JOIN, fixture.joining());
        fixture.dial(server, Protocol.JOIN, fixture.joining());
        assertTrue(LinkFixture.ended(fixture.raw(server)));
        first.goodbye();
        LinkFixture.await("there is room for one", () -> letIn(server));
    }

    private boolean letIn(TestServer server) {
        try {
            works(server);
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    @Test void membersDoNotCountAsUnauthenticated() throws IOException {
        TestServer server =
                withAccessCheck(new TestLinks(600_000, 2, 600_000), AccessRules.PeerStatus.WORKER);
        for (int i = 0; i < 10; i++) {
            fixture.dial(server, Protocol.AGENT, fixture.tls(WORKER));
        }
        works(server);
    }

    /// A removed member still has a certificate, and may still ask for its status.
    @Test void removedMemberIsAnUnknownPeer() throws Exception {
        TestServer server =
                fixture.server(new TestLinks(600_000, 1, 600_000), new LinkServer.AccessCheck() {
            @Override public Optional<String> refusal(Protocol protocol,
                    Optional<NodeSubject> peer) {
                return Optional.empty();
            }

            @Override public boolean knows(NodeSubject peer) {
                return peer.manager();
            }
        }, LinkFixture::echo);
        byte[] large = new byte[1 << 20];
        Link member = fixture.dial(server, Protocol.ASK, fixture.tls(MANAGER));
        member.send(large);
        assertEquals(large.length, member.receive().length);
        Link removed = fixture.dial(server, Protocol.ASK, fixture.tls(WORKER));
        // Until the server has finished the handshake, a new connection may replace this one.
        removed.send(new byte[1]);
        removed.receive();
        assertTrue(LinkFixture.ended(fixture.raw(server)), "it has the only place");
        assertThrows(IOException.class, () -> {
            removed.send(large);
            removed.receive();
        });
        LinkFixture.await("its place is free", () -> letIn(server));
    }

    @Test void halfOpenConnectionsTimeOut() throws Exception {
        TestServer server =
                withAccessCheck(new TestLinks(300, 64, 600_000), AccessRules.PeerStatus.WORKER);
        for (int i = 0; i < 80; i++) {
            fixture.raw(server);
        }
        LinkFixture.await("a real one gets in", () -> letIn(server));
    }

    @Test void joinConnectionsTimeOut() throws Exception {
        TestServer server =
                withAccessCheck(new TestLinks(60_000, 1, 200), AccessRules.PeerStatus.WORKER);
        Link idle = fixture.dial(server, Protocol.JOIN, fixture.joining());
        assertThrows(IOException.class, idle::receive);
        LinkFixture.await("a real one gets in", () -> letIn(server));
    }

    @Test void linkEndsWithItsHandler() throws IOException {
        TestServer server = fixture.server(link -> {
            throw new IllegalStateException("bug");
        });
        Link link = fixture.dial(server, Protocol.AGENT, fixture.tls(WORKER));
        assertThrows(IOException.class, link::receive);
        assertThrows(IOException.class,
                fixture.dial(server, Protocol.AGENT, fixture.tls(WORKER))::receive);
        assertTrue(fixture.errors.stream().allMatch(each -> each.getMessage().equals("bug")),
                fixture.errors.toString());
        assertFalse(fixture.errors.isEmpty());
    }

    @Test void closeEndsLinksAndWaitsForTheirHandlers() throws Exception {
        CountDownLatch noticed = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        AtomicBoolean ended = new AtomicBoolean();
        TestServer server = fixture.server(link -> {
            assertThrows(IOException.class, link::receive);
            noticed.countDown();
            while (mayEnd.getCount() > 0) {
                Thread.yield();
            }
            ended.set(true);
        });
        Link link = fixture.dial(server, Protocol.AGENT, fixture.tls(WORKER));
        fixture.raw(server);
        Thread closing = Thread.ofPlatform().start(server::close);
        assertTrue(noticed.await(LinkFixture.PATIENCE.toSeconds(), TimeUnit.SECONDS));
        assertFalse(closing.join(Duration.ofMillis(100)));
        mayEnd.countDown();
        assertTrue(closing.join(LinkFixture.PATIENCE));
        assertTrue(ended.get());
        assertThrows(IOException.class, link::receive);
        Lab.awaitRefused(new InetSocketAddress("127.0.0.1", server.port()));
        assertEquals(List.of(), fixture.errors);
    }

    /// For example, a handler that forwards a node's output to a client who does not read it.
    @Test void closeInterruptsHandlersThatWaitForOthers() throws Exception {
        CountDownLatch waiting = new CountDownLatch(1);
        TestServer server = fixture.server(_ -> {
            waiting.countDown();
            Lab.pause(Duration.ofDays(1));
        });
        fixture.dial(server, Protocol.AGENT, fixture.tls(WORKER));
        waiting.await();
        Thread closing = Thread.ofPlatform().start(server::close);
        assertTrue(closing.join(LinkFixture.PATIENCE));
        assertEquals(List.of(), fixture.errors);
    }

    @Test void closeDoesNotWaitForHandshakesOrStuckWriters() throws Exception {
        CountDownLatch sending = new CountDownLatch(1);
        TestServer server = fixture.server(link -> {
            sending.countDown();
            link.send(new byte[64 << 20]);
        });
        for (int i = 0; i < 10; i++) {
            fixture.raw(server).getOutputStream().write(22);
        }
        fixture.dial(server, Protocol.AGENT, fixture.tls(WORKER));
        sending.await();
        Thread closing = Thread.ofPlatform().start(server::close);
        assertTrue(closing.join(LinkFixture.PATIENCE));
        assertEquals(List.of(), fixture.errors);
    }

    @Test void addressInUseIsNamed() throws IOException {
        int taken = fixture.server(LinkFixture::echo).port();
        String message =
                assertThrows(IOException.class, () -> LinkServer.open(LinkFixture.loopback(taken),
                TestLinks.config(fixture.tls(MANAGER)), (protocol, peer) -> Optional.empty(),
                LinkFixture::echo, fixture.errors::add)).getMessage();
        assertEquals("cannot listen on 127.0.0.1:" + taken + ": the address is already in use: end "
                + "what listens there (`ss -ltnp` names it), or choose another port", message);
    }

    @Test void portCanBeOpenedAgainAtOnce() throws IOException {
        TestServer first = fixture.server(LinkFixture::echo);
        Link link = fixture.dial(first, Protocol.AGENT, fixture.tls(WORKER));
        int number = first.port();
        first.close();
        assertThrows(IOException.class, link::receive);
        LinkServer second = LinkServer.open(LinkFixture.loopback(number),
                TestLinks.config(fixture.tls(MANAGER)),
                (protocol, peer) -> Optional.empty(), LinkFixture::echo, fixture.errors::add);
        works(fixture.opened(new TestServer(second, number)));
    }
}
