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
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.json.Json;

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
        return ClusterCa.rotating(cluster, RootCa.generate(NOW, new SeededRandom(seed)),
                new Moment(0, NOW, new Random(seed)));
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

    private static Json settings(RootCa root, RootCa keyOwner) {
        return Json.obj().with("CAConfig", Json.obj().with("SigningCAKey", keyOwner.key().pem())
                .with("SigningCACert", root.certificate().pem()));
    }

    private static ApiResponse update(TestSwarm swarm, Json settings) {
        return swarm.ask("POST", "/swarm/update?version=" + swarm.version("swarm"), "",
                settings.text());
    }

    @Test
    void customRootIsRotatedToOnceAndStaysOutOfTheSettings() throws MalformedException {
        TestSwarm swarm = new TestSwarm();
        swarm.apply(new Change.Update(swarm.view().cluster().orElseThrow()
                .rotated(new Cluster.Rotation(before.tlsInfo(), first.key().pem(), "",
                        before.joinTokens()))));
        assertEquals(200, update(swarm, settings(first, first)).status());
        assertFalse(swarm.view().cluster().orElseThrow().rootRotationInProgress());
        RootCa own = RootCa.generate(NOW, random);
        assertEquals(200, update(swarm, settings(own, own)).status());
        Cluster during = swarm.view().cluster().orElseThrow();
        assertEquals(own.certificate().pem(), root(rotated(during)).pem());
        assertEquals(before.spec().caConfig(), during.spec().caConfig());
        assertEquals(200, update(swarm, settings(own, own)).status());
        assertEquals(400, update(swarm, settings(own, first)).status());
        assertTrue(update(swarm, settings(first, first)).message().contains("use a new key"));
        assertEquals(during.signer(), swarm.view().cluster().orElseThrow().signer());
    }

    @Test
    void forcedManagerRefusesACustomRoot() {
        assertTrue(new TestSwarm().ask("POST", "/swarm/init", "", Json.obj().with("ListenAddr", "h")
                .with("ForceNewCluster", true).with("Spec", settings(first, first)).text())
                .message().contains("ForceNewCluster keeps the swarm's root"));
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
