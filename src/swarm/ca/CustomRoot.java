package swarm.ca;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;

/// Reads and checks a root certificate and key that a user has supplied. The result has the stored
/// form of a generated root, so nodes of every release work with it.
/// (swarmkit manager/controlapi/ca_rotation.go)
public final class CustomRoot {
    /// Docker's limit. No node trusts another once the root has expired.
    private static final Duration VALIDITY_MIN = Duration.ofDays(365);
    /// A chain repeats the names of its roots, and must fit a handshake message of 32 KiB.
    private static final int CERTIFICATE_BYTES_MAX = 4096;

    private CustomRoot() { }

    /// Decodes the only certificate of a text. Only that block is parsed, because the text may
    /// also have the key, and the JDK's errors quote their input.
    public static Certificate certificate(String pem) throws MalformedException {
        String begin = "BEGIN " + Pem.CERTIFICATE + "-";
        require(pem.indexOf(begin) == pem.lastIndexOf(begin),
                "the desired CA certificate cannot contain multiple certificates");
        byte[] der = Pem.decode(Pem.CERTIFICATE, pem);
        require(der.length <= CERTIFICATE_BYTES_MAX,
                "it is larger than " + CERTIFICATE_BYTES_MAX + " bytes");
        return Certificate.listFromPem(Pem.encode(Pem.CERTIFICATE, der)).getFirst();
    }

    /// Returns the root, if a swarm can begin to use it at this time.
    public static RootCa of(Certificate root, String keyPem, Instant now, SecureRandom random)
            throws MalformedException {
        require(root.isCa(), "it is not a CA; it needs basicConstraints CA:TRUE, and keyCertSign "
                + "if it has a keyUsage");
        require(root.signedBy(root), "it is not self-signed; use a root, not an intermediate CA");
        require(!now.isAfter(root.notAfter()), "it expired at " + root.notAfter());
        require(!now.plus(CertificateTemplate.BACKDATE).isBefore(root.notBefore()),
                "it is not valid before " + root.notBefore());
        require(!now.plus(VALIDITY_MIN).isAfter(root.notAfter()), "CA certificate expires too "
                + "soon, at " + root.notAfter() + "; it must be valid for more than a year");
        require(!keyPem.isBlank(), "its key is missing; add --ca-key");
        return new RootCa(SigningKey.of(root, keyPem, random), root);
    }

    private static void require(boolean holds, String cause) throws MalformedException {
        if (!holds) {
            throw new MalformedException(cause);
        }
    }
}
