package swarm.io.engine.docker;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import swarm.ca.Der;
import swarm.ca.Pem;
import swarm.ca.Tls;

/// The TLS files of a Docker client: `cert.pem` and `key.pem` identify the client, `ca.pem`
/// verifies the engine. Unlike the swarm's own keys, they can be of any kind that openssl creates.
///
/// Source: Docker, "Protect the Docker daemon socket".
final class DockerTls {
    private DockerTls() { }

    /// Returns a socket factory that uses the files in the directory.
    ///
    /// @throws IOException if they cannot be used; the message is one sentence
    static SSLSocketFactory tls(Path dir) throws IOException {
        try {
            X509Certificate[] own = certificates(dir.resolve("cert.pem"));
            PrivateKey key = key(Files.readString(dir.resolve("key.pem")), own[0].getPublicKey());
            KeyStore roots = KeyStore.getInstance(KeyStore.getDefaultType());
            roots.load(null, null);
            for (X509Certificate root : certificates(dir.resolve("ca.pem"))) {
                roots.setCertificateEntry("ca" + roots.size(), root);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(roots);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(Tls.keyManagers(key, own), trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException | IOException e) {
            String what = e instanceof NoSuchFileException ? "no file " : "";
            throw new IOException("the certificates in " + dir + " (ca.pem, cert.pem, key.pem) "
                    + "cannot be used: " + what + e.getMessage(), e);
        }
    }

    private static X509Certificate[] certificates(Path pem)
            throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(pem)) {
            X509Certificate[] found = CertificateFactory.getInstance("X.509")
                    .generateCertificates(in).toArray(X509Certificate[]::new);
            if (found.length == 0) {
                throw new IOException(pem + " has no certificate");
            }
            return found;
        }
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
