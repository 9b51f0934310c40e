package swarm.ca;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import run.Fuzz;

/// Keys and signatures.
final class SigningKeyTest {
    private static final byte[] DATA = Der.of("02{05}");

    private static String signed(SigningKey key, long seed) {
        return HexFormat.of().formatHex(key.signed(DATA, new SeededRandom(seed)));
    }

    @Test void seedRepeatsKeysAndSignatures() {
        SigningKey one = SigningKey.generate(new SeededRandom(1));
        SigningKey same = SigningKey.generate(new SeededRandom(1));
        assertEquals(one.pem(), same.pem());
        assertEquals(signed(one, 2), signed(same, 2));
    }

    @Test void otherSeedsMakeOtherKeysAndSignatures() {
        SigningKey one = SigningKey.generate(new SeededRandom(1));
        assertNotEquals(one.pem(), SigningKey.generate(new SeededRandom(2)).pem());
        assertNotEquals(signed(one, 1), signed(one, 2));
    }

    @Test void signatureIsOfThisKeyAndThisData() throws GeneralSecurityException {
        SigningKey key = SigningKey.generate(new SeededRandom(1));
        byte[] signed = key.signed(DATA, new SeededRandom(2));
        assertTrue(SigningKey.verifies(key.publicKey(), DATA, signed));
        assertFalse(SigningKey.verifies(key.publicKey(), Der.of("02{06}"), signed));
        assertFalse(
                SigningKey.verifies(SigningKey.generate(new SeededRandom(3))
                .publicKey(), DATA, signed));
    }

    @Test void everyKeyHasItsFullLength() throws GeneralSecurityException {
        for (int seed = 0; seed < 400; seed++) {
            SigningKey key = SigningKey.generate(new SeededRandom(seed));
            SigningKey again = SigningKey.fromPem(key.pem());
            assertEquals(key.pem(), again.pem());
            assertEquals(key.publicKey(), again.publicKey());
            byte[] signed = again.signed(DATA, new SeededRandom(seed));
            assertTrue(SigningKey.verifies(key.publicKey(), DATA, signed), "seed " + seed);
        }
    }

    @Test void readsAKeyMadeByOpenssl() throws IOException, GeneralSecurityException {
        SigningKey key = SigningKey.fromPem(GoldenFiles.text("openssl-root.key"));
        Certificate root = Certificate.listFromPem(GoldenFiles.text("openssl-root.pem")).getFirst();
        assertTrue(
                SigningKey.verifies(root.publicKey(), DATA, key.signed(DATA, new SeededRandom(1))));
    }

    @Test void refusesOtherKeysByName() throws IOException {
        refuses("no PEM block PRIVATE KEY", "nothing");
        refuses("no PEM block PRIVATE KEY", GoldenFiles.text("root.pem"));
        refuses("no PEM block PRIVATE KEY", "-----BEGIN PRIVATE KEY-----\nMAA=\n");
        refuses("cut off", "-----BEGIN PRIVATE KEY-----\nM\n-----END PRIVATE KEY-----\n");
        refuses("another kind", GoldenFiles.text("p384.key"));
        refuses("`openssl pkey` adds", GoldenFiles.text("no-public-half.key"));
    }

    private static void refuses(String reason, String pem) {
        String message = assertThrows(MalformedException.class, () -> SigningKey.fromPem(pem))
                .getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test void toStringHidesTheKey() {
        SigningKey key = SigningKey.generate(new SeededRandom(1));
        assertEquals("SigningKey[hidden]", key.toString());
    }

    @Test void damagedKeyIsRefusedOrRead() throws IOException {
        byte[] good = GoldenFiles.text("node.key").getBytes(StandardCharsets.US_ASCII);
        SplittableRandom random = new SplittableRandom(3);
        int refused = 0;
        for (int i = 0; i < 50_000; i++) {
            byte[] damaged = Fuzz.damaged(good, random);
            try {
                SigningKey.fromPem(new String(damaged, StandardCharsets.ISO_8859_1));
            } catch (MalformedException e) {
                assertFalse(e.getMessage().isEmpty());
                refused++;
            }
        }
        assertTrue(refused > 10_000, "refused " + refused);
    }
}
