package swarm.io.engine.docker;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import swarm.ca.Der;
import swarm.ca.MalformedException;
import swarm.ca.Pem;
import swarm.ca.Tls;

/// Docker's three TLS files: a certificate and its key identify one end of a connection, and the
/// certificate of a CA verifies the other end. Unlike the swarm's own keys, they can be of any kind
/// that openssl creates.
///
/// Source: Docker, "Protect the Docker daemon socket".
public record DockerTls(Path ca, Path cert, Path key) {
    /// More than any bundle of certificates. It ends the reading of an endless device.
    private static final int FILE_BYTES_MAX = 1 << 20;

    /// A server's files as they were read. `own` is its chain of certificates.
    public record Server(SSLSocketFactory sockets, List<X509Certificate> own, CaTrust trust) { }

    /// The servers that a client accepts: those of its CA, those of the host's CAs, or all.
    enum Verify { BY_CA, BY_HOST, NEVER }

    /// Returns the files of a client in a directory.
    static DockerTls in(Path dir) {
        return new DockerTls(dir.resolve("ca.pem"), dir.resolve("cert.pem"),
                dir.resolve("key.pem"));
    }

    /// Reads the files of a server.
    ///
    /// @throws IOException if they cannot be used; the message is one sentence
    public Server server() throws IOException {
        try {
            CaTrust trust = trust();
            return new Server(sockets(identity(), trust), List.of(certificates(cert)), trust);
        } catch (GeneralSecurityException | IOException e) {
            throw unusable(e);
        }
    }

    /// Reads the files of a client, which needs no certificate of its own.
    SSLSocketFactory client(Verify verify) throws IOException {
        try {
            KeyManager[] own =
                    Files.notExists(cert) || Files.notExists(key) ? new KeyManager[0] : identity();
            return switch (verify) {
                case BY_CA -> sockets(own, trust());
                case BY_HOST -> sockets(own, (TrustManager[]) null);
                case NEVER -> sockets(own, new Unverified());
            };
        } catch (GeneralSecurityException | IOException e) {
            throw unusable(e);
        }
    }

    private static IOException unusable(Exception cause) {
        return new IOException("cannot use the TLS files: " + cause.getMessage(), cause);
    }

    private CaTrust trust() throws IOException {
        return new CaTrust(List.of(certificates(ca)));
    }

    private KeyManager[] identity() throws IOException {
        X509Certificate[] own = certificates(cert);
        return Tls.keyManagers(keyOf(own[0].getPublicKey()), own);
    }

    private static SSLSocketFactory sockets(KeyManager[] own, TrustManager... trust)
            throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own, trust, null);
        return context.getSocketFactory();
    }

    /// Accepts every peer under every name.
    private static final class Unverified extends X509ExtendedTrustManager {
        @Override public void checkClientTrusted(X509Certificate[] c, String type) { }
        @Override public void checkClientTrusted(X509Certificate[] c, String type, Socket on) { }
        @Override public void checkClientTrusted(X509Certificate[] c, String type, SSLEngine on) { }
        @Override public void checkServerTrusted(X509Certificate[] c, String type) { }
        @Override public void checkServerTrusted(X509Certificate[] c, String type, Socket on) { }
        @Override public void checkServerTrusted(X509Certificate[] c, String type, SSLEngine on) { }

        @Override public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    private static byte[] read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(FILE_BYTES_MAX);
        } catch (IOException e) {
            throw new IOException(e instanceof NoSuchFileException ? "no file " + file
                    : file + " is not a readable file", e);
        }
    }

    private static X509Certificate[] certificates(Path pem) throws IOException {
        try {
            X509Certificate[] found = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(read(pem)))
                    .toArray(X509Certificate[]::new);
            if (found.length > 0) {
                return found;
            }
        } catch (CertificateException e) {
            throw new IOException(pem + " has no certificate, or a damaged one", e);
        }
        throw new IOException(pem + " has no certificate");
    }

    /// Returns the private key, if it belongs to the public one. With another key every handshake
    /// would fail, and only the peer would see why.
    private PrivateKey keyOf(PublicKey open) throws IOException {
        String wrong = key + " is not the key of " + cert;
        try {
            PrivateKey secret = key(new String(read(key), StandardCharsets.ISO_8859_1), open);
            Signature proof = Signature.getInstance(switch (open.getAlgorithm()) {
                case "RSA" -> "SHA256withRSA";
                case "EC" -> "SHA256withECDSA";
                default -> open.getAlgorithm();
            });
            proof.initSign(secret);
            byte[] signed = proof.sign();
            proof.initVerify(open);
            if (proof.verify(signed)) {
                return secret;
            }
        } catch (GeneralSecurityException e) {
            throw new IOException(e instanceof MalformedException ? wrong + ": " + e.getMessage()
                    : wrong, e);
        }
        throw new IOException(wrong);
    }

    /// Reads a key in any of the three formats that openssl writes: PKCS #8, and the older ones for
    /// RSA and EC. Java reads only PKCS #8, so the others are converted to it, with the algorithm
    /// (and curve) of the certificate's key. (RFC 5958 §2)
    private static PrivateKey key(String pem, PublicKey open) throws GeneralSecurityException {
        String older = open.getAlgorithm() + " " + Pem.KEY;
        byte[] pkcs8 = !pem.contains("BEGIN " + older) ? Pem.decode(Pem.KEY, pem)
                : Der.of("30{ 02{00} ? 04{?} }", Der.part(open.getEncoded(), 0),
                        Pem.decode(older, pem));
        return KeyFactory.getInstance(open.getAlgorithm())
                .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    }
}
