package e2e.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.ca.Certificate;
import swarm.ca.CustomRoot;
import swarm.ca.MalformedException;
import swarm.ca.NodeSubject;
import swarm.ca.RootCa;
import swarm.ca.SigningKey;
import swarm.ca.SigningRequest;

/// Roots and keys as OpenSSL writes them. Each case is a script that changes a good pair of files.
final class CustomRootTest {
    private static final String GOOD_PAIR = """
            curve() { openssl ecparam -genkey -name $1 -out key; }
            cert() { openssl req -x509 -key key -days 800 -subj /O=a/CN=b -out cert "$@"; }
            convert() { openssl "$@" -in key -out new; mv new key; }
            curve prime256v1; cert
            """;

    private final SecureRandom random = new SecureRandom();
    private final Path dir;

    CustomRootTest(@TempDir Path dir) {
        this.dir = dir;
    }

    private void shell(String script) throws IOException {
        CommandResult.run("sh", "-ec", "cd '" + dir + "'\n" + script).ok();
    }

    private RootCa read(Instant now) throws IOException, MalformedException {
        return CustomRoot.of(CustomRoot.certificate(Files.readString(dir.resolve("cert"))),
                Files.readString(dir.resolve("key")), now, random);
    }

    private Certificate node(RootCa root) {
        return root.sign(SigningRequest.make(SigningKey.generate(random), random),
                new NodeSubject("n", NodeSubject.Role.WORKER, "c"), Duration.ofDays(1),
                Instant.now(), random);
    }

    @ParameterizedTest
    @ValueSource(strings = {":", "convert ec", "convert pkey", "convert ec -no_public",
            "convert ec -no_public; convert pkey", "convert ec -conv_form compressed",
            "convert ec -param_enc explicit", "convert pkey -text; cert -text",
            "sed -i 's/$/\\r/' key cert", "cat key cert > both; cp both key; cp both cert",
            "cert -addext subjectKeyIdentifier=0102 -addext authorityKeyIdentifier=none",
            "cert -addext subjectKeyIdentifier=none -addext authorityKeyIdentifier=none",
            "cert -config /dev/null -addext basicConstraints=critical,CA:TRUE,pathlen:0",
            "cert -days 20000 -subj /C=DE/DC=org/emailAddress=ca@example.org"})
    void rootIsStoredSignsAndRotates(String script) throws IOException, MalformedException {
        shell(GOOD_PAIR + script);
        Instant now = Instant.now();
        RootCa given = read(now);
        RootCa stored = RootCa.fromPem(given.certificate().pem(), given.key().pem());
        assertEquals(given.key().pem(), stored.key().pem());
        RootCa other = RootCa.generate(now, random);
        Files.writeString(dir.resolve("node"), node(stored).pem());
        Files.writeString(dir.resolve("other"), other.certificate().pem());
        Files.writeString(dir.resolve("cross"),
                other.crossSign(stored.certificate(), now, random).pem());
        shell("openssl verify -CAfile cert node\n"
                + "openssl verify -CAfile other -untrusted cross node");
        assertTrue(node(other).chainsTo(stored.certificate(),
                List.of(stored.crossSign(other.certificate(), now, random)), now));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            curve prime256v1                                      | does not belong
            curve secp384r1                                       | not a private key of ECDSA
            openssl genrsa -out key 1024                          | not a private key of ECDSA
            openssl genpkey -algorithm ed25519 -out key; cert     | key is not ECDSA on P-256
            curve secp256k1; cert                                 | key is not ECDSA on P-256
            convert pkey -pubout                                  | not a private key
            convert pkey -aes128 -passout pass:word               | encrypted
            convert ec -aes128 -passout pass:word                 | encrypted
            : > key                                               | key is missing
            cp key cert                                           | no PEM block CERTIFICATE
            cat cert cert > two; mv two cert                      | multiple certificates
            cert -sha384                                          | found SHA384withECDSA
            cert -days 30                                         | expires too soon
            cert -addext keyUsage=digitalSignature                | not a CA
            cert -config /dev/null                                | not a CA
            cert -addext nsComment=$(seq -s - 1200)               | larger than
            cat cert key > ca; curve prime256v1; cert -CA ca      | not self-signed
            """)
    void unusableRootIsRefusedWithTheCause(String script, String cause) throws IOException {
        shell(GOOD_PAIR + script);
        assertRefused(Instant.now(), cause);
    }

    @Test void rootOutOfDateIsRefused() throws IOException {
        shell(GOOD_PAIR);
        assertRefused(Instant.now().plus(Duration.ofDays(801)), "expired at");
        assertRefused(Instant.now().minus(Duration.ofDays(1)), "not valid before");
    }

    private void assertRefused(Instant now, String cause) throws IOException {
        String message = assertThrows(MalformedException.class, () -> read(now)).getMessage();
        assertTrue(message.contains(cause), message);
        assertFalse(Files.readAllLines(dir.resolve("key")).stream()
                .anyMatch(line -> !line.isEmpty() && message.contains(line)));
    }
}
