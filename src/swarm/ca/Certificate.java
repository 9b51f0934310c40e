package swarm.ca;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;

/// A decoded X.509 certificate. Decoding checks only its form; `signedBy`, `validAt` and
/// `chainsTo` check whether to trust it. Certificates that could be misinterpreted are rejected:
/// those with a signature other than ECDSA with SHA-256 on P-256, and those with an unknown
/// critical extension. (RFC 5280 §4.1, §4.2)
public final class Certificate {
    /// Index of the right to sign certificates in the JDK's array of key usages.
    private static final int SIGNS_CERTIFICATES = 5;
    private static final String SUBJECT_KEY_ID = "2.5.29.14";

    private final X509Certificate x509;

    Certificate(X509Certificate x509) throws MalformedException {
        if (!SigningKey.ofOurKind(x509.getPublicKey())) {
            throw new MalformedException("the certificate's key is not ECDSA on P-256");
        }
        if (!x509.getSigAlgOID().equals(SigningKey.SIGNATURE)
                || x509.hasUnsupportedCriticalExtension()) {
            throw new MalformedException("expected a certificate of ECDSA with SHA-256 on P-256, "
                    + "without an unknown critical extension; found " + x509.getSigAlgName()
                    + " and the critical extensions " + x509.getCriticalExtensionOIDs());
        }
        this.x509 = x509;
    }

    /// Decodes the certificates of a PEM text, in order. There must be at least one.
    public static List<Certificate> listFromPem(String pem) throws MalformedException {
        byte[] text = pem.getBytes(StandardCharsets.US_ASCII);
        List<Certificate> certificates = new ArrayList<>();
        try {
            for (Object read : CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(text))) {
                certificates.add(new Certificate((X509Certificate) read));
            }
        } catch (CertificateException e) {
            throw new MalformedException("a malformed certificate: " + e.getMessage());
        }
        if (certificates.isEmpty()) {
            throw new MalformedException("no PEM block CERTIFICATE found");
        }
        return List.copyOf(certificates);
    }

    /// The JDK's object for this certificate.
    X509Certificate x509() {
        return x509;
    }

    public X500Principal subject() {
        return x509.getSubjectX500Principal();
    }

    public PublicKey publicKey() {
        return x509.getPublicKey();
    }

    /// Returns the identifier of the key: the certificate's own, or else the usual one. OpenSSL
    /// finds an issuer by it. (RFC 5280 §4.2.1.2)
    byte[] keyId() {
        return Optional.ofNullable(x509.getExtensionValue(SUBJECT_KEY_ID))
                .flatMap(Der::content).flatMap(Der::content)
                .orElseGet(() -> SigningKey.id(publicKey()));
    }

    /// Returns the PEM text. The API shows it as `TrustRoot`, and a join
    /// token has the digest of it.
    public String pem() {
        try {
            return Pem.encode(Pem.CERTIFICATE, x509.getEncoded());
        } catch (CertificateException e) {
            throw new IllegalStateException("a certificate that was read has no bytes", e);
        }
    }

    /// The node that the certificate was issued to; empty for a root or a
    /// certificate of another kind.
    public Optional<NodeSubject> node() {
        return NodeSubject.of(subject());
    }

    public Instant notBefore() {
        return x509.getNotBefore().toInstant();
    }

    public Instant notAfter() {
        return x509.getNotAfter().toInstant();
    }

    /// Whether the certificate is valid at this time, both ends included.
    boolean validAt(Instant wallClock) {
        return !wallClock.isBefore(notBefore()) && !wallClock.isAfter(notAfter());
    }

    /// Whether the certificate may sign others.
    boolean isCa() {
        boolean[] uses = x509.getKeyUsage();
        return x509.getBasicConstraints() >= 0 && (uses == null || uses[SIGNS_CERTIFICATES]);
    }

    /// Whether `signer` is a certificate authority, is named as the issuer, and
    /// signed this certificate.
    public boolean signedBy(Certificate signer) {
        try {
            x509.verify(signer.publicKey());
            return signer.isCa() && x509.getIssuerX500Principal().equals(signer.subject());
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /// Whether this certificate and the `following` ones form a chain to the root, each signed by
    /// the next. This certificate must be valid at this time, and the others not expired.
    /// Departs: their start does not count, because a root made under a wrong date stays in use.
    public boolean chainsTo(Certificate root, List<Certificate> following, Instant wallClock) {
        return validAt(wallClock) && signersLeadTo(root, following, wallClock);
    }

    private boolean signersLeadTo(Certificate root, List<Certificate> following, Instant now) {
        if (signedBy(root) || following.isEmpty()) {
            return signedBy(root) && !now.isAfter(root.notAfter());
        }
        Certificate next = following.getFirst();
        return signedBy(next) && !now.isAfter(next.notAfter())
                && next.signersLeadTo(root, following.subList(1, following.size()), now);
    }
}
