package swarm.ca;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import run.Fuzz;

/// Requests for certificates.
final class SigningRequestTest {
    @Test void requestHasThePublicKey() throws MalformedException {
        SigningKey key = SigningKey.generate(new SeededRandom(1));
        String pem = SigningRequest.make(key, new SeededRandom(2)).pem();
        assertEquals(key.publicKey(), SigningRequest.fromPem(pem).key());
    }

    @Test void seedRepeatsIt() {
        SigningKey key = SigningKey.generate(new SeededRandom(1));
        assertEquals(SigningRequest.make(key, new SeededRandom(2)).pem(),
                SigningRequest.make(key, new SeededRandom(2)).pem());
    }

    @Test void readsOneMadeByOpenssl() throws IOException, MalformedException {
        SigningRequest request = SigningRequest.fromPem(GoldenFiles.text("openssl.csr"));
        SigningKey key = SigningKey.fromPem(GoldenFiles.text("openssl-root.key"));
        assertEquals(key.publicKey(), request.key());
    }

    @Test void keyOfAnotherIsRefused() throws MalformedException {
        SigningKey mine = SigningKey.generate(new SeededRandom(1));
        SigningKey other = SigningKey.generate(new SeededRandom(2));
        byte[] info = Der.of("30{ 02{00} 30{} ? a0{} }", other.publicKey().getEncoded());
        byte[] stolen = mine.signed(info, new SeededRandom(3));
        String refusal = assertThrows(MalformedException.class,
                () -> SigningRequest.fromPem(Pem.encode(Pem.REQUEST, stolen))).getMessage();
        assertEquals("a signing request without a valid signature of its key", refusal);
    }

    @Test void nodeIdFollowsFromTheKey() throws IOException, MalformedException {
        // sha256 of `openssl pkey -pubin -outform DER`: 9fe78809cdffe9f2eb6d79b9175d69e1...
        assertEquals("9gsvow4z9ar60aov0m7a6ego1",
                SigningRequest.fromPem(GoldenFiles.text("openssl.csr")).nodeId());
        SigningKey key = SigningKey.generate(new SeededRandom(1));
        String id = SigningRequest.make(key, new SeededRandom(2)).nodeId();
        assertEquals(id, SigningRequest.make(key, new SeededRandom(3)).nodeId());
        assertEquals(25, id.length());
    }

    @Test void damagedRequestIsRefused() throws IOException, MalformedException {
        byte[] good = Pem.decode(Pem.REQUEST, GoldenFiles.text("openssl.csr"));
        SplittableRandom random = new SplittableRandom(4);
        for (int i = 0; i < 6_000; i++) {
            byte[] damaged = Fuzz.damaged(good, random);
            if (!Arrays.equals(good, damaged)) {
                String pem = Pem.encode(Pem.REQUEST, damaged);
                assertThrows(MalformedException.class, () -> SigningRequest.fromPem(pem),
                        "mutant " + i);
            }
        }
    }
}
