package swarm.core.api;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import swarm.ca.Certificate;
import swarm.ca.CustomRoot;
import swarm.ca.Identity;
import swarm.ca.JoinToken;
import swarm.ca.MalformedException;
import swarm.ca.NodeSubject;
import swarm.ca.RootCa;
import swarm.ca.SecureRandomAdapter;
import swarm.ca.SigningKey;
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
    /// The start of the message that refuses a user's root. The cause follows.
    public static final String UNUSABLE = "cannot use the root certificate: ";

    private ClusterCa() { }

    /// Returns the root that the settings contain, or else a generated one.
    public static RootCa newRoot(ClusterSpec.CaConfig wanted, Instant now, SecureRandom random)
            throws MalformedException {
        return wanted.signingCaCert().isEmpty() ? RootCa.generate(now, random) : CustomRoot.of(
                CustomRoot.certificate(wanted.signingCaCert()), wanted.signingCaKey(), now, random);
    }

    /// Returns the settings as they are stored and shown: without a user's root and its key.
    private static ClusterSpec withoutRoot(ClusterSpec spec) {
        ClusterSpec.CaConfig ca = spec.caConfig();
        return new ClusterSpec(spec.name(), spec.labels(), spec.orchestration(), spec.raft(),
                spec.dispatcher(),
                new ClusterSpec.CaConfig(ca.nodeCertExpiry(), "", "", ca.forceRotate()),
                spec.taskDefaults(), spec.encryptionConfig());
    }

    /// Returns the record of a swarm with this root, which has no tokens yet.
    public static Cluster newCluster(String id, ClusterSpec spec, RootCa root, Instant now) {
        return new Cluster(id, Version.NONE, now, now, withoutRoot(spec),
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
        Certificate certificate = signing(cluster).sign(request,
                new NodeSubject(request.nodeId(), role, cluster.id()),
                Duration.ofNanos(cluster.spec().caConfig().nodeCertExpiry()), now, random);
        return certificate.pem() + next.map(Cluster.Rotation::cross).orElse("") + signer.cross();
    }

    /// Signs a new certificate for the manager that has this state, and so the root's key.
    public static String signOwn(Cluster cluster, Identity own, Instant now, SecureRandom random) {
        return sign(cluster, SigningRequest.make(own.key(), random).by(own.node().nodeId()),
                NodeSubject.Role.MANAGER, now, random);
    }

    private static RootCa signing(Cluster cluster) {
        return cluster.signer().next().map(next -> root(next.tlsInfo(), next.key()))
                .orElseGet(() -> trusted(cluster));
    }

    private static RootCa trusted(Cluster cluster) {
        return root(cluster.tlsInfo(), cluster.signer().key());
    }

    private static RootCa root(TlsInfo shown, String key) {
        try {
            return RootCa.fromPem(shown.trustRoot(), key);
        } catch (MalformedException e) {
            throw new IllegalStateException("the swarm's root is damaged: " + e.getMessage(), e);
        }
    }

    /// Returns the swarm with these settings, and with the rotation that they ask for. Settings
    /// with the root that already signs start none.
    static Cluster updated(Cluster before, ClusterSpec spec, Moment moment)
            throws MalformedException {
        SecureRandom random = new SecureRandomAdapter(moment.random());
        Cluster cluster = before.withSpec(withoutRoot(spec));
        ClusterSpec.CaConfig ca = spec.caConfig();
        if (ca.signingCaCert().isEmpty()) {
            return ca.forceRotate() == before.spec().caConfig().forceRotate() ? cluster
                    : rotating(cluster, RootCa.generate(moment.wallClock(), random), moment);
        }
        Certificate wanted = CustomRoot.certificate(ca.signingCaCert());
        Certificate signing = signing(cluster).certificate();
        if (wanted.pem().equals(signing.pem())) {
            if (!ca.signingCaKey().isEmpty()) {
                SigningKey.of(wanted, ca.signingCaKey(), random);
            }
            return cluster;
        }
        RootCa next = CustomRoot.of(wanted, ca.signingCaKey(), moment.wallClock(), random);
        // A rotation recognizes renewed nodes by their issuer's key, so it would end at once.
        if (List.of(signing.publicKey(), trusted(cluster).key().publicKey())
                .contains(wanted.publicKey())) {
            throw new MalformedException("it has the key of the current root; use a new key");
        }
        return rotating(cluster, next, moment);
    }

    /// Starts a rotation. It replaces one that is in progress.
    static Cluster rotating(Cluster cluster, RootCa next, Moment moment) {
        SecureRandom random = new SecureRandomAdapter(moment.random());
        Certificate cross = trusted(cluster)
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
