package swarm.io.engine.docker;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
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

    /// Returns a socket factory that uses a client's files in the directory.
    static SSLSocketFactory tls(Path dir) throws IOException {
        return new DockerTls(dir.resolve("ca.pem"), dir.resolve("cert.pem"), dir.resolve("key.pem"))
                .context().getSocketFactory();
    }

    /// Reads the files.
    ///
    /// @throws IOException if they cannot be used; the message is one sentence
    public SSLContext context() throws IOException {
        try {
            X509Certificate[] own = certificates(cert);
            KeyManager[] identity = Tls.keyManagers(keyOf(own[0].getPublicKey()), own);
            KeyStore roots = KeyStore.getInstance(KeyStore.getDefaultType());
            roots.load(null, null);
            for (X509Certificate root : certificates(ca)) {
                roots.setCertificateEntry("ca" + roots.size(), root);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(roots);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(identity, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IOException("cannot use the TLS files: " + e.getMessage(), e);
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
