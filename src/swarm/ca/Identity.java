package swarm.ca;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.random.RandomGenerator;

/// The identity of this node: its key, which is generated once and never sent, and its
/// certificate. The certificate is followed by those between it and the root, which exist only
/// during a rotation of the root.
///
/// Invariant: the first certificate is a node's, and matches the key.
public record Identity(SigningKey key, List<Certificate> chain) {
    /// Nodes renew their certificate at a random time in this part of its lifetime, in per cent.
    /// That is late enough to avoid needless renewals, and early enough for the managers to be down
    /// for a week. (swarmkit ca/renewer.go)
    private static final int RENEW_FROM_PERCENT = 50;
    private static final int RENEW_TO_PERCENT = 80;

    public Identity {
        chain = List.copyOf(chain);
    }

    /// Decodes a chain of certificates. The key is stored separately.
    public static Identity fromPem(String certificatePem, SigningKey key)
            throws MalformedException {
        List<Certificate> chain = Certificate.listFromPem(certificatePem);
        Certificate own = chain.getFirst();
        if (own.node().isEmpty() || !own.publicKey().equals(key.publicKey())) {
            throw new MalformedException(
                    "a node certificate that does not belong to the node's key");
        }
        return new Identity(key, chain);
    }

    public Certificate certificate() {
        return chain.getFirst();
    }

    public NodeSubject node() {
        return certificate().node().orElseThrow();
    }

    /// Whether the node's id was made from its key. It was not in the first release.
    public boolean hasIdOfKey() {
        return SigningRequest.idOf(key.publicKey()).equals(node().nodeId());
    }

    /// Whether the certificate has expired or is not valid yet, so that peers reject it.
    public boolean outOfDateAt(Instant wallClock) {
        return !certificate().validAt(wallClock);
    }

    /// Returns the time to request the next certificate. It is random at each call, so that nodes
    /// which joined in the same minute do not all renew in the same minute. The hour by which
    /// certificates are back-dated does not count as lifetime; otherwise a certificate for one hour
    /// would be renewed at once.
    public Instant renewAt(RandomGenerator random) {
        Instant from = certificate().notBefore().plus(CertificateTemplate.BACKDATE);
        Duration life = Duration.between(from, certificate().notAfter());
        long seconds = Math.max(0, life.toSeconds());
        long earliest = seconds * RENEW_FROM_PERCENT / 100;
        long latest = seconds * RENEW_TO_PERCENT / 100;
        return from.plusSeconds(random.nextLong(earliest, latest + 1));
    }
}
