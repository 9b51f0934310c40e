package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import swarm.ca.Certificate;
import swarm.ca.JoinToken;
import swarm.ca.MalformedException;
import swarm.ca.NodeSubject;
import swarm.ca.RootCa;
import swarm.ca.SeededRandom;
import swarm.ca.SigningKey;
import swarm.ca.SigningRequest;
import swarm.core.model.Cluster;
import swarm.core.model.ClusterSpec;
import swarm.core.model.Epoch;
import swarm.core.model.TlsInfo;
import swarm.core.model.Version;
import swarm.core.store.Moment;

/// Certificates during a root rotation: nodes that trust the old root, the new one, or
/// the one before accept them.
class ClusterCaTest {
    private static final Instant NOW = Instant.parse("2026-11-22T20:00:00Z");

    private final SeededRandom random = new SeededRandom(11);
    private final RootCa first = RootCa.generate(NOW, random);
    private final Cluster before = new Cluster("c", Version.NONE, NOW, NOW,
            ClusterSpec.initial(), ClusterCa.tlsInfo(first.certificate(), first.certificate()),
            false, List.of(), 24, 4789, ClusterCa.tokens(first.certificate(), random),
            Cluster.Signer.of(first.key().pem()), "", Epoch.NONE, false);

    private List<Certificate> signed(Cluster cluster) throws MalformedException {
        SigningRequest request = SigningRequest.make(SigningKey.generate(random), random);
        return Certificate.listFromPem(ClusterCa.sign(cluster, request, NodeSubject.Role.WORKER,
                NOW, random));
    }

    private Cluster rotating(Cluster cluster, long seed) {
        return ClusterCa.rotating(cluster, new Moment(0, NOW, new Random(seed)));
    }

    private static Cluster rotated(Cluster cluster) {
        return cluster.rotated(cluster.signer().next().orElseThrow());
    }

    private static Certificate root(Cluster cluster) throws MalformedException {
        return Certificate.listFromPem(cluster.tlsInfo().trustRoot()).getFirst();
    }

    private static boolean trusts(Certificate root, List<Certificate> chain) {
        return chain.getFirst().chainsTo(root, chain.subList(1, chain.size()), NOW);
    }

    @Test
    void nodesWithTheOldRootTrustCertificatesOfTheNew() throws MalformedException {
        Cluster during = rotating(before, 1);
        Cluster after = rotated(during);
        assertEquals(new TlsInfo(before.tlsInfo().trustRoot(),
                after.tlsInfo().certIssuerSubject(), after.tlsInfo().certIssuerPublicKey()),
                during.tlsInfo());
        for (List<Certificate> chain : List.of(signed(during), signed(after))) {
            assertTrue(trusts(root(before), chain));
            assertTrue(trusts(root(after), chain));
            assertTrue(chain.getFirst().signedBy(root(after)));
        }
        assertFalse(trusts(root(after), signed(before)));
        assertFalse(trusts(RootCa.generate(NOW, random).certificate(), signed(during)));
    }

    /// A node that has its certificate may be offline when one rotation ends and
    /// the next is in progress.
    @Test
    void nodeThatMissedTheEndOfOneRotationTrustsTheNext() throws MalformedException {
        Cluster second = rotated(rotating(before, 1));
        List<Certificate> chain = signed(rotating(second, 2));
        assertTrue(trusts(root(before), chain));
        assertTrue(trusts(root(second), chain));
    }

    @Test
    void newRotationReplacesTheRunningOne() throws MalformedException {
        Cluster again = rotating(rotating(before, 1), 2);
        assertTrue(trusts(root(before), signed(again)));
        assertNotEquals(root(rotated(rotating(before, 1))).pem(), root(rotated(again)).pem());
    }

    @Test
    void tokensHaveTheNewRootAfterARotation() throws MalformedException {
        Cluster during = rotating(before, 1);
        assertEquals(before.joinTokens(), during.joinTokens());
        Cluster after = rotated(during);
        JoinToken worker = JoinToken.parse(after.joinTokens().worker());
        assertTrue(worker.matches(root(after)));
        assertFalse(worker.matches(root(before)));
        assertNotEquals(JoinToken.parse(before.joinTokens().worker()).secret(), worker.secret());
    }
}
