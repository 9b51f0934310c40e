package e2e.links;

import static e2e.links.LinkFixture.MANAGER;
import static e2e.links.LinkFixture.WORKER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLServerSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import swarm.ca.Tls;
import swarm.io.wire.Dialer;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.io.wire.RefusedException;
import swarm.io.wire.TestLinks;
import swarm.io.wire.TestServer;
import swarm.runtime.Time;

/// Each kind of dial failure has its own message, which names the address.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class DialerTest {
    private static final String UNVERIFIED =
            "cannot verify the certificate of the node at ADDR: ";
    /// Limits for dials that are meant to time out.
    private static final TestLinks SHORT = new TestLinks(200, 64, 600_000);

    private LinkFixture fixture;

    @BeforeEach void open() {
        fixture = new LinkFixture();
    }

    @AfterEach void close() throws IOException {
        fixture.close();
    }

    /// The response to a connection by a server that is not a swarm port.
    private interface Answer {
        void to(Socket socket) throws IOException;
    }

    private String listening(Answer answer) throws IOException {
        return listening(new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1")), answer);
    }

    private String listening(ServerSocket listener, Answer answer) {
        fixture.opened(listener);
        Thread.ofVirtual().start(() -> {
            while (!listener.isClosed()) {
                try (Socket socket = listener.accept()) {
                    answer.to(socket);
                } catch (IOException theirAffair) {
                    Thread.yield();
                }
            }
        });
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private <E extends IOException> void fails(Class<E> kind, String sentence, String addr,
            Tls tls) {
        fails(kind, sentence, addr, Protocol.AGENT, LinkFixture.dialer(tls));
    }

    /// Checks the beginning of the failure's message, where `ADDR` stands for the address.
    private <E extends IOException> void fails(Class<E> kind, String sentence, String addr,
            Protocol protocol, Dialer dialer) {
        E failure = assertThrows(kind, () -> dialer.dial(addr, protocol, 60_000));
        String expected = sentence.replace("ADDR", addr);
        assertTrue(failure.getMessage().startsWith(expected), failure.getMessage());
        assertEquals(kind, failure.getClass());
    }

    @Test void closedPortRefuses() throws IOException {
        String addr = closedPort();
        fails(ConnectException.class, "nothing listens at ADDR (connection refused)", addr,
                fixture.tls(WORKER));
    }

    private static String closedPort() throws IOException {
        return "127.0.0.1:" + Lab.freePort();
    }

    /// A listener that accepts no connections drops new ones once its backlog is full.
    @Test void timeOutIsNotReportedAsRefused() throws IOException {
        ServerSocket full =
                fixture.opened(new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1")));
        String addr = "127.0.0.1:" + full.getLocalPort();
        Dialer dialer = SHORT.dialer(fixture.tls(WORKER));
        List<String> message = new ArrayList<>();
        Lab.await("the backlog is full", LinkFixture.PATIENCE, () -> {
            message.add(assertThrows(SocketTimeoutException.class,
                    () -> dialer.dial(addr, Protocol.AGENT, 200)).getMessage());
            return message.getLast().equals("no answer from " + addr
                    + ": the machine is off, or a firewall drops the connection");
        });
        assertEquals(addr + " accepts connections but does not answer: it is overloaded, or not a "
                + "swarm port", message.getFirst());
    }

    @Test void connectionWithoutHandshakeTimesOut() throws IOException {
        String addr = listening(socket -> socket.getInputStream().transferTo(
                OutputStream.nullOutputStream()));
        fails(SocketTimeoutException.class, "ADDR accepts connections but does not answer", addr,
                Protocol.AGENT, SHORT.dialer(fixture.tls(WORKER)));
    }

    @Test void slowHandshakeTimesOut() throws IOException {
        String addr = listening(socket -> {
            socket.getInputStream().read();
            socket.setSoTimeout(20);
            byte[] endless = {22, 3, 3, 0x40, 0};
            for (int i = 0; i < 16_000; i++) {
                socket.getOutputStream().write(i < endless.length ? endless[i] : 0);
                try {
                    socket.getInputStream().readAllBytes();
                    return;
                } catch (SocketTimeoutException quiet) {
                    continue;
                }
            }
        });
        fails(SocketTimeoutException.class, "ADDR accepts connections but does not answer", addr,
                Protocol.AGENT, SHORT.dialer(fixture.tls(WORKER)));
    }

    @Test void handshakeGetsMoreTimeAfterEachTimeout() throws IOException {
        String addr = listening(socket -> socket.getInputStream().transferTo(
                OutputStream.nullOutputStream()));
        long begun = Time.now();
        fails(SocketTimeoutException.class, "ADDR accepts connections but does not answer", addr,
                Protocol.AGENT, SHORT.dialer(fixture.tls(WORKER)).after(3));
        assertTrue(Time.now() - begun >= 7 * SHORT.handshakeMs());
    }

    /// Each end takes longer for a step than the other allows for a first message.
    @Test void slowEndsThatMakeProgressAreWaitedFor() throws IOException {
        TestLinks limits = new TestLinks(500, 64, 600_000);
        String addr = LinkFixture.addr(fixture.server(limits, (_, _) -> {
            Time.pause(600);
            return Optional.empty();
        }, LinkFixture::echo));
        AtomicBoolean slow = new AtomicBoolean();
        Dialer dialer = limits.dialer(Tls.of(fixture.identity(WORKER, Instant.now()),
                fixture.root.certificate(), () -> {
                    Time.pause(slow.getAndSet(false) ? 600 : 0);
                    return Instant.now();
                }, new SecureRandom()));
        Lab.await("a dial succeeds", () -> {
            slow.set(true);
            try (Link link = dialer.dial(addr, Protocol.AGENT, 60_000)) {
                return link.peer().isPresent();
            } catch (IOException busyMachine) {
                return false;
            }
        });
    }

    @Test void webServerIsReportedAsNotASwarmPort() throws IOException {
        String addr = listening(socket -> {
            socket.getInputStream().read(new byte[8192]);
            socket.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes());
        });
        fails(SSLException.class, "ADDR is not a swarm port: something else answers there", addr,
                fixture.tls(WORKER));
    }

    @Test void otherTlsServerIsReportedAsNotASwarmPort() throws IOException {
        for (List<String> alpn : List.of(List.<String>of(), List.of("h2"))) {
            Tls tls = fixture.tls(MANAGER);
            SSLServerSocket listener = (SSLServerSocket) tls.context().getServerSocketFactory()
                    .createServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
            listener.setSSLParameters(tls.server(alpn));
            fails(SSLException.class, "ADDR is not a swarm port: something else answers there",
                    listening(listener, socket -> socket.getInputStream().readAllBytes()),
                    fixture.tls(WORKER));
        }
    }

    @Test void closedConnectionIsReported() throws IOException {
        String addr = listening(socket -> socket.getInputStream().read(new byte[8192]));
        fails(IOException.class, "ADDR closed the connection within the handshake: it is "
                + "overloaded, stops, or is not a swarm port", addr, fixture.tls(WORKER));
    }

    @Test void certificateOfAnotherSwarmIsRejected() throws IOException {
        String addr = LinkFixture.addr(fixture.server(LinkFixture::echo));
        fails(SSLException.class, UNVERIFIED + "a certificate of another root: "
                + "that node belongs to another swarm, or this one was removed before its swarm "
                + "changed the root", addr, fixture.unknownPeer(WORKER));
    }

    @Test void managerWithAnotherFingerprintIsRejected() throws IOException {
        String addr = LinkFixture.addr(fixture.server(LinkFixture::echo));
        Tls other = fixture.opened(new LinkFixture()).joining();
        fails(SSLException.class, UNVERIFIED + "remote CA does not match "
                + "fingerprint; for a token or a manager of Docker's own swarm, see MOVING FROM "
                + "DOCKER in `man swarm-swarm`", addr, Protocol.JOIN, LinkFixture.dialer(other));
    }

    private String portSince(Duration ago) throws IOException {
        Tls tls = fixture.tls(fixture.identity(MANAGER, Instant.now().minus(ago)));
        return LinkFixture.addr(fixture.opened(TestLinks.PATIENT.open("127.0.0.1", tls,
                (protocol, peer) -> Optional.empty(), LinkFixture::echo, fixture.errors::add)));
    }

    @Test void expiredAndFutureCertificatesAreRejected() throws IOException {
        String outOfDate = UNVERIFIED + "a certificate out of date";
        for (int days : List.of(91, -2)) {
            String addr = portSince(Duration.ofDays(days));
            fails(SSLException.class, outOfDate, addr, fixture.tls(WORKER));
            String message =
                    assertThrows(SSLException.class, () -> LinkFixture.dialer(fixture.tls(WORKER))
                    .dial(addr, Protocol.AGENT, 60_000)).getMessage();
            assertTrue(
                    message.contains(days > 0 ? "it has expired, or" : "it is not valid yet, or"),
                    message);
        }
    }

    @Test void ownExpiredCertificateIsReported() throws IOException {
        String addr = LinkFixture.addr(fixture.server(LinkFixture::echo));
        Instant then = Instant.now().minus(Duration.ofDays(91));
        for (int i = 0; i < 20; i++) {
            fails(SSLException.class, "the node at ADDR rejected this node's certificate: "
                    + "it has expired, or the clocks differ", addr,
                    fixture.tls(fixture.identity(WORKER, then)));
        }
    }

    @Test void workerIsDialedBackButGetsNoRequests() throws IOException {
        String addr =
                LinkFixture.addr(fixture.opened(TestLinks.PATIENT.open("127.0.0.1",
                fixture.tls(WORKER), (protocol, peer) -> Optional.empty(), LinkFixture::echo,
                fixture.errors::add)));
        for (Protocol protocol : List.of(Protocol.ASK, Protocol.AGENT, Protocol.RAFT)) {
            fails(SSLException.class, UNVERIFIED + "the remote node is not "
                    + "a manager", addr, protocol, LinkFixture.dialer(fixture.tls(WORKER)));
        }
        Link hello = fixture.dial(addr, Protocol.HELLO, fixture.tls(MANAGER));
        assertEquals("w1", hello.peer().orElseThrow().nodeId());
    }

    @Test void refusalHasTheReasonOfTheAccessCheck() throws IOException {
        TestServer server =
                fixture.server(TestLinks.PATIENT, (protocol, peer) -> Optional.of("not today"),
                LinkFixture::echo);
        fails(RefusedException.class, "ADDR refuses: not today", LinkFixture.addr(server),
                fixture.tls(WORKER));
    }

    @Test void addressIsAHostAndAPort() {
        for (String addr : List.of("", "localhost", ":2377", "localhost:", "localhost:0", "::1:1",
                "localhost:65536", "localhost:http", "[]:1")) {
            fails(IOException.class, "cannot connect to ADDR: expected host:port or [IPv6 "
                    + "address]:port", addr, fixture.tls(WORKER));
        }
        fails(IOException.class, "cannot connect to ADDR: no such host", "nobody.invalid:2377",
                fixture.tls(WORKER));
    }

    @Test void bracketsRequireAnIpv6Address() throws IOException {
        TestServer server = fixture.opened(TestLinks.PATIENT.open("::1",
                fixture.tls(MANAGER), (protocol, peer) -> Optional.empty(), LinkFixture::echo,
                fixture.errors::add));
        Link link = fixture.dial("[::1]:" + server.port(), Protocol.AGENT, fixture.tls(WORKER));
        assertEquals("::1", link.remoteAddress());
    }
}
