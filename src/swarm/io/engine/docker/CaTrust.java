package swarm.io.engine.docker;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import swarm.runtime.Time;

/// Trusts the certificates of those CAs that are valid now, as Docker and openssl do. The JDK alone
/// ignores the dates of a CA.
public record CaTrust(List<X509Certificate> roots) implements X509TrustManager {
    /// Returns why a certificate is not valid now, as the end of a sentence.
    public static Optional<String> wrongDates(X509Certificate certificate) {
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        if (Time.wall().isBefore(from)) {
            return Optional.of("is not valid before " + from);
        }
        return Time.wall().isAfter(until) ? Optional.of("expired at " + until) : Optional.empty();
    }

    /// Returns the same about the first CA, unless another one is valid.
    public Optional<String> wrongDates() {
        return valid().isEmpty() ? wrongDates(roots.getFirst()) : Optional.empty();
    }

    @Override public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        current().checkClientTrusted(chain, type);
    }

    @Override public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        current().checkServerTrusted(chain, type);
    }

    @Override public X509Certificate[] getAcceptedIssuers() {
        return roots.toArray(X509Certificate[]::new);
    }

    private List<X509Certificate> valid() {
        return roots.stream().filter(root -> wrongDates(root).isEmpty()).toList();
    }

    private X509TrustManager current() throws CertificateException {
        Optional<String> wrong = wrongDates();
        if (wrong.isPresent()) {
            throw new CertificateException("the CA " + wrong.get());
        }
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate root : valid()) {
                store.setCertificateEntry("ca" + store.size(), root);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(store);
            return (X509TrustManager) trust.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new CertificateException(e);
        }
    }
}
