package e2e.links;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import swarm.ca.Tls;
import swarm.core.protocol.Greeting;
import swarm.io.wire.Protocol;
import swarm.io.wire.RefusedException;
import swarm.io.wire.TestLinks;

/// A node of a release before the oldest peer is refused with the way out, whichever end dials.
final class OldPeerTest {
    private static final List<String> OLD = List.of("swarm-agent/15");
    private static final String WAY_OUT = "upgrade the swarm to 0.15.0 first";

    @Test void oldNodeThatDialsReceivesTheReason() throws IOException {
        try (LinkFixture fixture = new LinkFixture()) {
            Tls tls = fixture.tls(LinkFixture.WORKER);
            SSLSocket socket = fixture.opened((SSLSocket) tls.context().getSocketFactory()
                    .createSocket("127.0.0.1", fixture.server(LinkFixture::echo).port()));
            socket.setSSLParameters(tls.client(OLD));
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(TestLinks.greeting().length);
            out.write(TestLinks.greeting());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            String refusal = Greeting.of(in.readNBytes(in.readInt())).refusal();
            assertTrue(refusal.contains(WAY_OUT), refusal);
        }
    }

    @Test void dialOfAnOldManagerFailsWithTheReason() throws IOException {
        try (LinkFixture fixture = new LinkFixture()) {
            Tls tls = fixture.tls(LinkFixture.MANAGER);
            SSLServerSocket port = fixture.opened(
                    (SSLServerSocket) tls.context().getServerSocketFactory().createServerSocket());
            port.setSSLParameters(tls.server(OLD));
            port.bind(LinkFixture.loopback(0));
            Thread.startVirtualThread(new FutureTask<>(() -> {
                try (Socket socket = port.accept()) {
                    return socket.getInputStream().read();
                }
            }));
            String refusal = assertThrows(RefusedException.class, () -> fixture.dial(
                    "127.0.0.1:" + port.getLocalPort(), Protocol.AGENT, tls)).getMessage();
            assertTrue(refusal.contains(WAY_OUT), refusal);
        }
    }
}
