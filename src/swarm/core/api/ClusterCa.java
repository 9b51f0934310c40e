package swarm.core.api;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import swarm.ca.Certificate;
import swarm.ca.Identity;
import swarm.ca.JoinToken;
import swarm.ca.MalformedException;
import swarm.ca.NodeSubject;
import swarm.ca.RootCa;
import swarm.ca.SecureRandomAdapter;
import swarm.ca.SigningRequest;
import swarm.core.model.Cluster;
import swarm.core.model.ClusterSpec;
import swarm.core.model.Epoch;
import swarm.core.model.TlsInfo;
import swarm.core.model.Version;
import swarm.core.store.Moment;

/// The swarm's certificate authority, which is kept in the store, and the rotation of its root.
/// During a rotation certificates are signed by the new root and sent with a cross-certificate from
/// the old root, so that nodes trusting either accept them. The cross-certificate is kept
/// afterwards for nodes that were offline. (swarmkit ca/reconciler.go)
public final class ClusterCa {
    private ClusterCa() { }

    /// Returns the record of a swarm with this root, which has no tokens yet.
    public static Cluster newCluster(String id, ClusterSpec spec, RootCa root, Instant now) {
        return new Cluster(id, Version.NONE, now, now, spec,
                tlsInfo(root.certificate(), root.certificate()), false, List.of(), 0, 0,
                new Cluster.JoinTokens("", ""), Cluster.Signer.of(root.key().pem()), "", Epoch.NONE,
                true);
    }

    /// Signs a certificate for the key in the request. Returns it with the intermediate
    /// certificates up to the trusted root (PEM).
    public static String sign(Cluster cluster, SigningRequest request, NodeSubject.Role role,
            Instant now, SecureRandom random) {
        Cluster.Signer signer = cluster.signer();
        Optional<Cluster.Rotation> next = signer.next();
        RootCa root = next.map(to -> root(to.tlsInfo(), to.key()))
                .orElseGet(() -> root(cluster.tlsInfo(), signer.key()));
        Certificate certificate = root.sign(request,
                new NodeSubject(request.nodeId(), role, cluster.id()),
                Duration.ofNanos(cluster.spec().caConfig().nodeCertExpiry()), now, random);
        return certificate.pem() + next.map(Cluster.Rotation::cross).orElse("") + signer.cross();
    }

    /// Signs a new certificate for the manager that has this state, and so the root's key.
    public static String signOwn(Cluster cluster, Identity own, Instant now, SecureRandom random) {
        return sign(cluster, SigningRequest.make(own.key(), random).by(own.node().nodeId()),
                NodeSubject.Role.MANAGER, now, random);
    }

    private static RootCa root(TlsInfo shown, String key) {
        try {
            return RootCa.fromPem(shown.trustRoot(), key);
        } catch (MalformedException e) {
            throw new IllegalStateException("the swarm's root is damaged: " + e.getMessage(), e);
        }
    }

    /// Starts a rotation to a newly generated root. It replaces a rotation that is in progress.
    static Cluster rotating(Cluster cluster, Moment moment) {
        SecureRandom random = new SecureRandomAdapter(moment.random());
        RootCa next = RootCa.generate(moment.wallClock(), random);
        Certificate cross = root(cluster.tlsInfo(), cluster.signer().key())
                .crossSign(next.certificate(), moment.wallClock(), random);
        return cluster.rotating(new Cluster.Rotation(
                tlsInfo(next.certificate(), next.certificate()), next.key().pem(), cross.pem(),
                tokens(next.certificate(), random)));
    }

    /// Generates join tokens for a root.
    public static Cluster.JoinTokens tokens(Certificate root, SecureRandom random) {
        return new Cluster.JoinTokens(JoinToken.generate(root, random).text(),
                JoinToken.generate(root, random).text());
    }

    /// Returns a trusted root, and the subject and public key of the CA that signs, as
    /// Docker's API shows them.
    public static TlsInfo tlsInfo(Certificate root, Certificate signer) {
        Base64.Encoder base64 = Base64.getEncoder();
        return new TlsInfo(root.pem(), base64.encodeToString(signer.subject().getEncoded()),
                base64.encodeToString(signer.publicKey().getEncoded()));
    }
}
