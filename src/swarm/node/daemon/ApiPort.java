package swarm.node.daemon;

import java.io.IOException;
import java.io.OutputStream;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import swarm.ca.NodeSubject;
import swarm.http.HttpServer;
import swarm.io.engine.docker.DockerTls;
import swarm.io.wire.Acceptor;
import swarm.io.wire.PlainSocket;
import swarm.runtime.Deadline;
import swarm.runtime.Time;

/// Lets remote clients use the server of the daemon's socket, if they have a certificate of the
/// operator's CA. The server never sees any other connection.
///
/// A node's certificate is refused even if the operator names the swarm's root as the CA: every
/// worker has one, and the API gives control of the host and the swarm.
final class ApiPort {
    /// Docker's client opens a connection for each of its concurrent requests.
    static final int STRANGERS_MAX = 256;
    /// Timeout of the client's first message.
    private static final long HANDSHAKE_MS = 5_000;
    /// How long to read what a refused client is still sending. Closing at once could destroy the
    /// alert that tells it why.
    private static final long LINGER_MS = 1_000;

    private final SSLContext tls;

    /// @throws IOException with a one-sentence message if the files cannot be used
    ApiPort(DockerTls files) throws IOException {
        tls = files.context();
    }

    void serve(Acceptor.Arrival arrival, HttpServer server) throws IOException {
        PlainSocket plain = arrival.socket();
        SSLSocket secure = handshake(plain);
        arrival.trust();
        plain.readUntil(Deadline.NEVER);
        try {
            server.serve(new TcpStream(plain, secure));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private SSLSocket handshake(PlainSocket plain) throws IOException {
        String client = plain.getInetAddress().getHostAddress();
        try {
            plain.setOptions();
            SSLSocket secure = (SSLSocket) tls.getSocketFactory()
                    .createSocket(plain, client, plain.getPort(), false);
            secure.setUseClientMode(false);
            secure.setNeedClientAuth(true);
            plain.handshake(secure, HANDSHAKE_MS);
            var shown = (X509Certificate) secure.getSession().getPeerCertificates()[0];
            // The JDK does not check the certificate of a session that is resumed.
            shown.checkValidity();
            if (NodeSubject.of(shown.getSubjectX500Principal()).isPresent()) {
                throw new SSLException("it has the certificate of a node");
            }
            return secure;
        } catch (IOException | CertificateException e) {
            linger(plain);
            throw new IOException(client + " was not let in: " + e.getMessage(), e);
        }
    }

    private static void linger(PlainSocket plain) {
        try {
            plain.readUntil(Time.now() + LINGER_MS);
            plain.shutdownOutput();
            plain.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException ended) {
            return;
        }
    }
}
