package swarm.ca;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// The identity of a node: its stored form, its expiry and its renewal.
final class IdentityTest {
    private static final Instant NOW = Instant.parse("2026-11-22T20:00:00Z");
    private static final NodeSubject NODE = new NodeSubject("n1", NodeSubject.Role.MANAGER, "c1");

    private static Identity identity(Duration validity) {
        RootCa root = RootCa.generate(NOW, new SeededRandom(1));
        SigningKey key = SigningKey.generate(new SeededRandom(2));
        Certificate certificate = root.sign(
                SigningRequest.make(key, new SeededRandom(3)), NODE, validity, NOW,
                new SeededRandom(4));
        return new Identity(key, List.of(certificate));
    }

    @Test void identityIsReadFromItsFiles() throws MalformedException {
        Identity identity = identity(Duration.ofDays(90));
        Identity back = Identity.fromPem(pem(identity), identity.key());
        assertEquals(NODE, back.node());
        assertEquals(pem(identity), pem(back));
    }

    @Test void keepsTheCertificatesBetweenItAndTheRoot() throws IOException, MalformedException {
        String both = GoldenFiles.text("node.pem") + GoldenFiles.text("root.pem");
        Identity identity =
                Identity.fromPem(both, SigningKey.fromPem(GoldenFiles.text("node.key")));
        assertEquals(2, identity.chain().size());
        assertEquals(both, pem(identity));
    }

    @Test void refusesTheKeyOfAnother() {
        Identity identity = identity(Duration.ofDays(90));
        SigningKey other = SigningKey.generate(new SeededRandom(9));
        assertThrows(MalformedException.class,
                () -> Identity.fromPem(pem(identity), other));
    }

    @Test void refusesACertificateWithoutANodeSubject() throws IOException, MalformedException {
        String root = GoldenFiles.text("root.pem");
        SigningKey key = SigningKey.fromPem(GoldenFiles.text("root.key"));
        assertThrows(MalformedException.class, () -> Identity.fromPem(root, key));
    }

    @Test void isOutOfDateBeforeItsFirstMomentAndAfterItsLast() {
        Identity identity = identity(Duration.ofHours(2));
        assertFalse(identity.outOfDateAt(NOW.plus(Duration.ofHours(2))));
        assertTrue(identity.outOfDateAt(NOW.plus(Duration.ofHours(2)).plusSeconds(1)));
        assertFalse(identity.outOfDateAt(NOW.minus(Duration.ofHours(1))));
        assertTrue(identity.outOfDateAt(NOW.minus(Duration.ofHours(1)).minusSeconds(1)));
    }

    @Test void renewsBetweenHalfAndFourFifthsOfItsLife() {
        for (Duration life : List.of(Duration.ofHours(1), Duration.ofDays(90))) {
            Identity identity = identity(life);
            Instant earliest = NOW.plus(life.multipliedBy(50).dividedBy(100));
            Instant latest = NOW.plus(life.multipliedBy(80).dividedBy(100));
            SplittableRandom random = new SplittableRandom(6);
            Duration margin = life.dividedBy(100);
            boolean early = false;
            boolean late = false;
            for (int i = 0; i < 2_000; i++) {
                Instant at = identity.renewAt(random);
                assertFalse(at.isBefore(earliest) || at.isAfter(latest), at.toString());
                early |= at.isBefore(earliest.plus(margin));
                late |= at.isAfter(latest.minus(margin));
            }
            assertTrue(early && late, "the whole span is used");
        }
    }

    private static String pem(Identity identity) {
        return identity.chain().stream().map(Certificate::pem).collect(Collectors.joining());
    }
}
