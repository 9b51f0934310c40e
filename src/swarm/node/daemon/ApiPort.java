package swarm.node.daemon;

import java.io.IOException;
import java.io.OutputStream;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import swarm.ca.NodeSubject;
import swarm.http.HttpServer;
import swarm.io.engine.docker.CaTrust;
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
public final class ApiPort {
    /// Docker's client opens a connection for each of its concurrent requests.
    static final int STRANGERS_MAX = 256;
    /// Timeout of the client's first message.
    private static final long HANDSHAKE_MS = 5_000;
    /// How long to read what a refused client is still sending. Closing at once could destroy the
    /// alert that tells it why.
    private static final long LINGER_MS = 1_000;

    private final DockerTls.Server tls;

    /// @throws IOException with a one-sentence message if the files cannot be used
    public ApiPort(DockerTls files) throws IOException {
        tls = files.server();
    }

    /// Returns which certificate keeps all clients out by its dates; "" if none does.
    public String wrongDates() {
        return tls.own().stream().flatMap(own -> CaTrust.wrongDates(own).stream()).findFirst()
                .map(why -> "the certificate of the API port " + why)
                .or(() -> tls.trust().wrongDates().map(why -> "the CA of the API port " + why))
                .orElse("");
    }

    public void serve(Acceptor.Arrival arrival, HttpServer server) throws IOException {
        PlainSocket plain = arrival.socket();
        TlsRecords records = new TlsRecords(plain.getInputStream());
        SSLSocket secure = handshake(plain, records);
        arrival.trust();
        plain.readUntil(Deadline.NEVER);
        try {
            server.serve(new TcpStream(plain, secure, records.inputOf(secure),
                    secure.getOutputStream()));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private SSLSocket handshake(PlainSocket plain, TlsRecords records) throws IOException {
        String client = plain.getInetAddress().getHostAddress();
        try {
            plain.setOptions();
            SSLSocket secure = (SSLSocket) tls.sockets().createSocket(plain, records, false);
            secure.setNeedClientAuth(true);
            plain.handshake(secure, HANDSHAKE_MS);
            X509Certificate[] shown = List.of(secure.getSession().getPeerCertificates())
                    .toArray(X509Certificate[]::new);
            // The JDK does not check the certificate of a session that is resumed.
            tls.trust().checkClientTrusted(shown, shown[0].getPublicKey().getAlgorithm());
            if (NodeSubject.of(shown[0].getSubjectX500Principal()).isPresent()) {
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
