package swarm.ca;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import javax.security.auth.x500.X500Principal;

/// The content of a certificate before it is signed. There are three forms: a root, a root
/// that another root has cross-signed, and a node's certificate. The first two may sign
/// other certificates. All forms equal Docker's, extension by extension, and are written
/// in the notation of [Der].
///
/// (RFC 5280 §4.1, §4.2; swarmkit ca/certificates.go)
record CertificateTemplate(X500Principal issuer, X500Principal subject, Instant until,
        PublicKey key, byte[] extensions) {
    /// Validity begins this long before the certificate is issued, so that
    /// clocks may differ by as much.
    static final Duration BACKDATE = Duration.ofHours(1);

    private static final String ROOT_NAME = "swarm-ca";
    private static final Duration ROOT_VALIDITY = Duration.ofDays(20 * 365);
    /// Random bits of a serial number, enough to make it unique. (RFC 5280
    /// §4.1.2.2: at most 20 octets)
    private static final int SERIAL_BITS = 159;
    private static final String ROOT = """
        30{ 06{551d0f} 01{ff} 04{ 03{0106} } }      -- the key's use: signs certificates and lists
        30{ 06{551d13} 01{ff} 04{ 30{ 01{ff} } } }  -- is an authority
        30{ 06{551d0e} 04{ 04{?} } }                -- the key's id
        """;
    private static final String SIGNER = """
        30{ 06{551d23} 04{ 30{ 80{?} } } }          -- the id of the signer's key
        """;
    private static final String NODE = """
        30{ 06{551d0f} 01{ff} 04{ 03{05a0} } }      -- the key's use: signs data, enciphers keys
        30{ 06{551d25} 04{ 30{                      -- is shown by
            06{2b06010505070301}                    -- TLS servers and
            06{2b06010505070302} } } }              -- TLS clients
        30{ 06{551d13} 01{ff} 04{ 30{} } }          -- is no authority
        30{ 06{551d0e} 04{ 04{?} } }                -- the key's id
        """ + SIGNER + """
        30{ 06{551d11} 04{ 30{ 82{?} 82{?} ? } } }  -- other names: role, node, and a manager's
        """;
    private static final String CERTIFICATE = """
        30{
            a0{ 02{02} } 02{?}                      -- version 3, number
            30{ 06{2a8648ce3d040302} }              -- signed by ECDSA with SHA-256
            ? 30{ ? ? } ?                           -- issuer, from when until when, subject
            ? a3{ 30{?} }                           -- public key, extensions
        }
        """;

    /// Returns a self-signed root.
    static CertificateTemplate root(PublicKey key, Instant now) {
        X500Principal name = new X500Principal("CN=" + ROOT_NAME);
        return new CertificateTemplate(name, name, now.plus(ROOT_VALIDITY), key,
                Der.of(ROOT, SigningKey.id(key)));
    }

    /// Returns a cross-certificate for `root`, for nodes that trust only the signer. It expires no
    /// later than either of the two.
    static CertificateTemplate cross(Certificate signer, Certificate root) {
        return new CertificateTemplate(signer.subject(), root.subject(),
                earlier(root.notAfter(), signer.notAfter()), root.publicKey(), Der.of(ROOT + SIGNER,
                        root.keyId(), signer.keyId()));
    }

    /// Returns a node's certificate. It expires no later than the signer's.
    static CertificateTemplate node(Certificate signer, PublicKey key, NodeSubject name,
            Instant until) {
        byte[] third = name.manager() ? Der.of("82{?}", ascii(ROOT_NAME)) : new byte[0];
        return new CertificateTemplate(signer.subject(), name.principal(),
                earlier(until, signer.notAfter()), key,
                Der.of(NODE, SigningKey.id(key), signer.keyId(),
                        ascii(name.role().unit()), ascii(name.nodeId()), third));
    }

    private static Instant earlier(Instant one, Instant other) {
        return one.isBefore(other) ? one : other;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /// Encodes a time to the second. Years from 1950 to 2049 have two digits, others
    /// four. (RFC 5280 §4.1.2.5)
    private static byte[] time(Instant instant) {
        int year = instant.atZone(ZoneOffset.UTC).getYear();
        boolean brief = year >= 1950 && year < 2050;
        DateTimeFormatter digits = DateTimeFormatter.ofPattern(
                (brief ? "uu" : "uuuu") + "MMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
        return Der.of(brief ? "17{?}" : "18{?}", ascii(digits.format(instant)));
    }

    /// Draws a serial number and signs the certificate with the issuer's key.
    Certificate sign(SigningKey signer, Instant now, SecureRandom random) {
        byte[] what = Der.of(CERTIFICATE, new BigInteger(SERIAL_BITS, random).toByteArray(),
                issuer.getEncoded(), time(now.minus(BACKDATE)), time(until), subject.getEncoded(),
                key.getEncoded(), extensions);
        try {
            return Certificate.listFromPem(
                    Pem.encode(Pem.CERTIFICATE, signer.signed(what, random))).getFirst();
        } catch (MalformedException e) {
            throw new IllegalStateException("we wrote a certificate that we cannot read", e);
        }
    }
}
