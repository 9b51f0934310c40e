package swarm.ca;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;
import run.Fuzz;

/// Reads certificates of Docker, of this program, and invalid ones.
final class CertificateTest {
    private static final Instant NOW = Instant.parse("2026-11-22T20:30:00Z");

    private static Certificate read(String name) throws IOException, MalformedException {
        return Certificate.listFromPem(GoldenFiles.text(name)).getFirst();
    }

    @Test void readsDockersRoot() throws IOException, MalformedException {
        Certificate root = read("docker-root.pem");
        assertEquals(Instant.parse("2026-11-22T20:29:00Z"), root.notBefore());
        assertEquals(Instant.parse("2046-11-17T20:29:00Z"), root.notAfter());
        assertEquals("MBMxETAPBgNVBAMTCHN3YXJtLWNh",
                Base64.getEncoder().encodeToString(root.subject().getEncoded()));
        assertEquals("MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEErOelaN6pKbI51ktnnQVind6Zcx/jUpd1T3SwUD+"
                + "Wl7Fi/PKK9GJ9hI4cfdBcoou2/SIkr158ES6vtAWi7Jasg==",
                Base64.getEncoder().encodeToString(root.publicKey().getEncoded()));
        assertTrue(root.isCa());
        assertEquals(Optional.empty(), root.node());
        assertTrue(root.signedBy(root));
        assertEquals(GoldenFiles.text("docker-root.pem"), root.pem());
    }

    @Test void rootHasTheFieldsOfDockersRoot() throws IOException, CertificateException {
        Certificate docker = read("docker-root.pem");
        CertificateTemplate ours = CertificateTemplate.root(docker.publicKey(), NOW);
        byte[] dockers = Der.part(docker.x509().getTBSCertificate(), 7);
        assertArrayEquals(docker.subject().getEncoded(), ours.subject().getEncoded());
        assertArrayEquals(dockers, Der.of("a3{ 30{?} }", ours.extensions()));
        assertEquals(Duration.between(docker.notBefore(), docker.notAfter()),
                Duration.between(NOW, ours.until()));
    }

    @Test void sameNameWithOtherKeyIsNotTheSigner() throws IOException, MalformedException {
        Certificate one = read("docker-root.pem");
        Certificate other = read("docker-root-2.pem");
        assertEquals(one.subject(), other.subject());
        assertFalse(one.signedBy(other));
        assertFalse(other.signedBy(one));
    }

    @Test void sameKeyUnderAnotherNameIsNotTheSigner() throws IOException, MalformedException {
        SigningKey key = SigningKey.fromPem(GoldenFiles.text("root.key"));
        CertificateTemplate form = CertificateTemplate.root(key.publicKey(), NOW);
        X500Principal otherName = new X500Principal("CN=other-ca");
        Certificate renamed =
                new CertificateTemplate(otherName, otherName, form.until(), form.key(),
                form.extensions()).sign(key, NOW, new SeededRandom(1));
        assertTrue(renamed.signedBy(renamed));
        assertFalse(read("node.pem").signedBy(renamed));
    }

    @Test void expiredRootVerifiesNothing() throws IOException, MalformedException {
        SigningKey key = SigningKey.fromPem(GoldenFiles.text("root.key"));
        CertificateTemplate form = CertificateTemplate.root(key.publicKey(), NOW);
        Certificate brief = new CertificateTemplate(form.issuer(), form.subject(),
                NOW.plus(Duration.ofMinutes(1)), form.key(), form.extensions())
                .sign(key, NOW, new SeededRandom(1));
        assertTrue(read("node.pem").chainsTo(brief, List.of(), NOW));
        assertFalse(read("node.pem").chainsTo(brief, List.of(), NOW.plus(Duration.ofHours(1))));
    }

    @Test void rootsThatWereMadeUnderALaterDateVerify() {
        Instant ahead = NOW.plus(Duration.ofDays(365));
        RootCa old = RootCa.generate(ahead, new SeededRandom(1));
        RootCa next = RootCa.generate(ahead, new SeededRandom(2));
        Certificate cross = old.crossSign(next.certificate(), ahead, new SeededRandom(3));
        Certificate node = next.sign(
                SigningRequest.make(SigningKey.generate(new SeededRandom(4)), new SeededRandom(5)),
                new NodeSubject("n", NodeSubject.Role.WORKER, "c"), Duration.ofDays(1), NOW,
                new SeededRandom(6));
        assertTrue(node.chainsTo(next.certificate(), List.of(), NOW));
        assertTrue(node.chainsTo(old.certificate(), List.of(cross), NOW));
    }

    @Test void nodeCannotSign() throws IOException, MalformedException {
        SigningKey key = SigningKey.fromPem(GoldenFiles.text("node.key"));
        Certificate node = read("node.pem");
        CertificateTemplate form = CertificateTemplate.node(node, key.publicKey(),
                new NodeSubject("x", NodeSubject.Role.MANAGER, "c"), NOW.plus(Duration.ofDays(1)));
        Certificate forged = form.sign(key, NOW, new SeededRandom(1));
        assertEquals(node.publicKey(), key.publicKey());
        assertFalse(forged.signedBy(node));
        assertFalse(forged.chainsTo(read("root.pem"), List.of(node), NOW));
    }

    @Test void validityIncludesBothEnds() throws IOException, MalformedException {
        Certificate root = read("docker-root.pem");
        assertTrue(root.validAt(root.notBefore()));
        assertTrue(root.validAt(root.notAfter()));
        assertFalse(root.validAt(root.notBefore().minusMillis(1)));
        assertFalse(root.validAt(root.notAfter().plusMillis(1)));
    }

    @Test void chainIsValidWhileBothCertificatesAre() throws IOException, MalformedException {
        Certificate root = read("root.pem");
        Certificate node = read("node.pem");
        assertTrue(node.chainsTo(root, List.of(), NOW));
        assertTrue(node.chainsTo(root, List.of(root), NOW));
        assertFalse(node.chainsTo(root, List.of(), node.notAfter().plusSeconds(1)));
        assertFalse(node.chainsTo(root, List.of(), node.notBefore().minusSeconds(1)));
        assertFalse(node.chainsTo(read("docker-root.pem"), List.of(root), NOW));
    }

    @Test void chainMayHaveAnIntermediate() throws IOException, MalformedException {
        SigningKey oldKey = SigningKey.generate(new SeededRandom(1));
        RootCa oldRoot = new RootCa(oldKey,
                CertificateTemplate.root(oldKey.publicKey(), NOW)
                .sign(oldKey, NOW, new SeededRandom(2)));
        RootCa newRoot = RootCa.generate(NOW, new SeededRandom(3));
        CertificateTemplate form = CertificateTemplate.root(newRoot.key().publicKey(), NOW);
        Certificate crossSigned = form.sign(oldKey, NOW, new SeededRandom(4));
        SigningKey key = SigningKey.generate(new SeededRandom(5));
        Certificate node = newRoot.sign(SigningRequest.make(key, new SeededRandom(6)),
                new NodeSubject("n", NodeSubject.Role.WORKER, "c"), Duration.ofDays(1), NOW,
                new SeededRandom(7));
        List<Certificate> shown = List.of(newRoot.certificate(), crossSigned);
        assertTrue(node.chainsTo(oldRoot.certificate(), shown, NOW));
        assertTrue(node.chainsTo(newRoot.certificate(), shown, NOW));
        assertFalse(node.chainsTo(oldRoot.certificate(), List.of(newRoot.certificate()), NOW));
    }

    @Test void unknownCriticalExtensionIsRefused() throws IOException, MalformedException {
        String refusal = refusal("30{ 06{2a0304} 01{ff} 04{0000} }");
        assertTrue(refusal.contains("the critical extensions [1.2.3.4,"), refusal);
    }

    @Test void extensionTwiceIsRefused() throws IOException, MalformedException {
        String refusal = refusal("30{ 06{551d0e} 04{ 04{0000} } }");
        assertTrue(refusal.contains("Duplicate extensions"), refusal);
    }

    /// Returns the error message for a root with one more extension.
    private static String refusal(String extension) throws IOException, MalformedException {
        SigningKey key = SigningKey.fromPem(GoldenFiles.text("root.key"));
        CertificateTemplate form = CertificateTemplate.root(key.publicKey(), NOW);
        CertificateTemplate odd =
                new CertificateTemplate(form.issuer(), form.subject(), form.until(),
                form.key(), Der.of("?" + extension, form.extensions()));
        return assertThrows(IllegalStateException.class, () ->
                odd.sign(key, NOW, new SeededRandom(1)))
                .getCause().getMessage();
    }

    @Test void otherKindsOfKeyAndSignatureAreRefused() throws IOException {
        for (String name : List.of("rsa.pem", "p384.pem", "sha384.pem")) {
            MalformedException refusal = assertThrows(MalformedException.class, () -> read(name));
            assertTrue(refusal.getMessage().contains("ECDSA"), name + ": " + refusal.getMessage());
        }
    }

    @Test void readsARootMadeByOpenssl() throws IOException, MalformedException {
        Certificate root = read("openssl-root.pem");
        assertTrue(root.isCa());
        assertTrue(root.signedBy(root));
    }

    @Test void pointOffTheCurveVerifiesNothing() throws Exception {
        Certificate root = read("docker-root.pem");
        byte[] off = root.publicKey().getEncoded();
        off[off.length - 1] ^= 1;
        PublicKey key = SigningKey.readOpen(off);
        assertThrows(GeneralSecurityException.class, () -> root.x509().verify(key));
    }

    @Test void damagedCertificateIsRefusedOrUnsigned() throws Exception {
        Certificate root = read("root.pem");
        byte[] node = read("node.pem").x509().getEncoded();
        SplittableRandom random = new SplittableRandom(20);
        int read = 0;
        for (int i = 0; i < 30_000; i++) {
            byte[] damaged = Fuzz.damaged(node, random);
            Certificate certificate;
            try {
                certificate = Certificate.listFromPem(
                        Pem.encode(Pem.CERTIFICATE, damaged)).getFirst();
            } catch (MalformedException e) {
                continue;
            }
            if (read++ % 64 == 0 && !Arrays.equals(node, certificate.x509().getEncoded())) {
                assertFalse(certificate.signedBy(root), "mutant " + i + " passes for signed");
            }
        }
        assertTrue(read > 2_500, "too few mutants get through to mean anything: " + read);
    }
}
