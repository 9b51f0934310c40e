package e2e.links;

import e2e.FaultProxy;
import e2e.Lab;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLSocket;
import swarm.ca.Identity;
import swarm.ca.JoinToken;
import swarm.ca.NodeSubject;
import swarm.ca.RootCa;
import swarm.ca.SigningKey;
import swarm.ca.SigningRequest;
import swarm.ca.Tls;
import swarm.io.wire.Dialer;
import swarm.io.wire.Link;
import swarm.io.wire.LinkServer;
import swarm.io.wire.Protocol;
import swarm.io.wire.TestLinks;
import swarm.io.wire.TestServer;

/// The identities of a swarm, link servers on loopback and their clients, all in this process.
/// `close` closes everything that was opened.
final class LinkFixture implements AutoCloseable {
    static final NodeSubject.Role MANAGER = NodeSubject.Role.MANAGER;
    static final NodeSubject.Role WORKER = NodeSubject.Role.WORKER;
    static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final InstantSource CLOCK = InstantSource.system();

    /// Created earlier than any certificate of its nodes.
    final RootCa root = RootCa.generate(Instant.now().minus(Duration.ofDays(100)), RANDOM);
    /// The errors that the link servers reported.
    final List<Exception> errors = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();

    Identity identity(NodeSubject.Role role, Instant since) {
        return identity(root, role, since);
    }

    static Identity identity(RootCa by, NodeSubject.Role role, Instant since) {
        SigningKey key = SigningKey.generate(RANDOM);
        NodeSubject name = new NodeSubject(role == MANAGER ? "m1" : "w1", role, "c1");
        return new Identity(key, List.of(by.sign(SigningRequest.make(key, RANDOM), name,
                Duration.ofDays(90), since, RANDOM)));
    }

    Tls tls(NodeSubject.Role role) {
        return tls(identity(role, Instant.now()));
    }

    Tls tls(Identity identity) {
        return Tls.of(identity, root.certificate(), CLOCK, RANDOM);
    }

    /// An identity of another swarm.
    Tls unknownPeer(NodeSubject.Role role) {
        RootCa other = RootCa.generate(Instant.now(), RANDOM);
        return Tls.of(identity(other, role, Instant.now()), other.certificate(), CLOCK, RANDOM);
    }

    /// A client that has only the join token of a swarm.
    Tls joining() {
        return Tls.joining(JoinToken.generate(root.certificate(), RANDOM), CLOCK, RANDOM);
    }

    /// A manager's link server that accepts every client, with limits that no test reaches.
    TestServer server(LinkServer.LinkHandler handler) throws IOException {
        return server(TestLinks.PATIENT, (protocol, peer) -> Optional.empty(), handler);
    }

    TestServer server(TestLinks limits, LinkServer.AccessCheck accessCheck,
            LinkServer.LinkHandler handler) throws IOException {
        return opened(limits.open("127.0.0.1", tls(MANAGER), accessCheck, handler, errors::add));
    }

    <T extends AutoCloseable> T opened(T some) {
        opened.addFirst(some);
        return some;
    }

    FaultProxy proxy(TestServer server) throws IOException {
        return opened(new FaultProxy(server.port()));
    }

    Link dial(TestServer server, Protocol protocol, Tls tls) throws IOException {
        return dial(addr(server), protocol, tls);
    }

    Link dial(String addr, Protocol protocol, Tls tls) throws IOException {
        return opened(dialer(tls).dial(addr, protocol, PATIENCE.toMillis()));
    }

    static Dialer dialer(Tls tls) {
        return TestLinks.PATIENT.dialer(tls);
    }

    static String addr(TestServer server) {
        return "127.0.0.1:" + server.port();
    }

    static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
    }

    /// A connection that sends raw bytes, or nothing.
    Socket raw(TestServer server) throws IOException {
        Socket socket = opened(new Socket());
        socket.connect(loopback(server.port()));
        return socket;
    }

    /// A connection that completes the TLS handshake and the greeting, and then
    /// writes frames of its own.
    SSLSocket rawPeer(TestServer server, Protocol protocol, NodeSubject.Role role)
            throws IOException {
        Tls own = protocol == Protocol.JOIN ? joining() : tls(role);
        SSLSocket socket = opened((SSLSocket) own.context().getSocketFactory()
                .createSocket("127.0.0.1", server.port()));
        socket.setSSLParameters(own.client(protocol.names()));
        byte[] greeting = TestLinks.greeting();
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(greeting.length);
        out.write(greeting);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        in.readNBytes(in.readInt());
        return socket;
    }

    /// Waits for the server to close this connection; returns whether it did.
    static boolean ended(Socket raw) throws IOException {
        raw.setSoTimeout((int) PATIENCE.toMillis());
        try {
            InputStream in = raw.getInputStream();
            while (in.read() >= 0) {
                Thread.onSpinWait();
            }
            return true;
        } catch (SocketException reset) {
            return true;
        }
    }

    static void await(String what, Lab.Condition condition) throws Exception {
        Lab.await(what, PATIENCE, condition);
    }

    /// Sends back every frame until a goodbye, which is sent back too.
    static void echo(Link link) throws IOException {
        byte[] frame = link.receive();
        while (frame.length > 0) {
            link.send(frame);
            frame = link.receive();
        }
        link.goodbye();
    }

    @Override public void close() throws IOException {
        for (AutoCloseable each : opened) {
            try {
                each.close();
            } catch (Exception e) {
                throw new IOException(e);
            }
        }
    }
}
