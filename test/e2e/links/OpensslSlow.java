package e2e.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.ca.Certificate;
import swarm.ca.NodeSubject;
import swarm.ca.RootCa;
import swarm.ca.SeededRandom;
import swarm.ca.SigningKey;
import swarm.ca.SigningRequest;

/// Checks our X.509 output with another implementation: `openssl` must read every certificate,
/// request and key as what it is. Skipped if there is no `openssl`.
final class OpensslSlow {
    private static final Instant NOW = Instant.parse("2026-11-22T20:00:00Z");

    @TempDir private Path dir;

    private final SecureRandom random = new SeededRandom(9);

    /// The output of a command and its exit status.
    private record Output(int status, String text) { }

    @BeforeAll static void opensslIsThere() throws InterruptedException {
        try {
            assumeTrue(new ProcessBuilder("openssl", "version").start().waitFor() == 0);
        } catch (IOException e) {
            assumeTrue(false, "no openssl here: " + e.getMessage());
        }
    }

    private Output openssl(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("openssl"));
        command.addAll(Arrays.asList(arguments));
        Process process = new ProcessBuilder(command).directory(dir.toFile())
                .redirectErrorStream(true).start();
        process.getOutputStream().close();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Output(process.waitFor(), text);
    }

    private void accepts(String... arguments) throws IOException, InterruptedException {
        Output output = openssl(arguments);
        assertEquals(0, output.status(), output.text());
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(dir.resolve(name), text);
    }

    private Certificate node(RootCa root, NodeSubject.Role role, Instant now) throws IOException {
        SigningKey key = SigningKey.generate(random);
        SigningRequest request = SigningRequest.make(key, random);
        Certificate node = root.sign(
                request, new NodeSubject("node1", role, "cluster1"), Duration.ofDays(90), now,
                random);
        write("root.pem", root.certificate().pem());
        write("node.key", key.pem());
        write("node.csr", request.pem());
        write("node.pem", node.pem());
        return node;
    }

    private static void says(String text, String... lines) {
        for (String line : lines) {
            assertTrue(text.contains(line), "no `" + line + "` in\n" + text);
        }
    }

    @Test void rootCertificateIsReadAsACa() throws IOException, InterruptedException {
        node(RootCa.generate(NOW, random), NodeSubject.Role.MANAGER, NOW);
        says(openssl("x509", "-in", "root.pem", "-noout", "-text", "-nameopt", "RFC2253").text(),
                "Version: 3 (0x2)", "ecdsa-with-SHA256", "Issuer: CN=swarm-ca",
                "Subject: CN=swarm-ca", "Not Before: Nov 22 19:00:00 2026 GMT",
                "Not After : Nov 17 20:00:00 2046 GMT", "NIST CURVE: P-256",
                "X509v3 Key Usage: critical\n                Certificate Sign, CRL Sign\n",
                "X509v3 Basic Constraints: critical\n                CA:TRUE\n",
                "X509v3 Subject Key Identifier:");
    }

    @Test void nodeCertificateIsReadWithItsSubject() throws IOException, InterruptedException {
        RootCa root = RootCa.generate(NOW, random);
        node(root, NodeSubject.Role.MANAGER, NOW);
        says(openssl("x509", "-in", "node.pem", "-noout", "-text", "-nameopt", "RFC2253").text(),
                "Subject: CN=node1,OU=swarm-manager,O=cluster1",
                "Digital Signature, Key Encipherment", "CA:FALSE",
                "TLS Web Server Authentication, TLS Web Client Authentication",
                "DNS:swarm-manager, DNS:node1, DNS:swarm-ca\n", "X509v3 Authority Key Identifier:");
        node(root, NodeSubject.Role.WORKER, NOW);
        says(openssl("x509", "-in", "node.pem", "-noout", "-text", "-nameopt", "RFC2253").text(),
                "OU=swarm-worker", "DNS:swarm-worker, DNS:node1\n");
    }

    @Test void chainVerifiesForBothPurposesWithinItsValidity()
            throws IOException, InterruptedException {
        node(RootCa.generate(NOW, random), NodeSubject.Role.WORKER, NOW);
        for (String purpose : List.of("sslserver", "sslclient")) {
            accepts("verify", "-x509_strict", "-purpose", purpose, "-attime",
                    Long.toString(NOW.getEpochSecond()), "-CAfile", "root.pem", "node.pem");
        }
        Instant late = NOW.plus(Duration.ofDays(91));
        Output expired = openssl("verify", "-attime", Long.toString(late.getEpochSecond()),
                "-CAfile", "root.pem", "node.pem");
        says(expired.text(), "certificate has expired");
    }

    @Test void anotherRootDoesNotVerify() throws IOException, InterruptedException {
        node(RootCa.generate(NOW, random), NodeSubject.Role.WORKER, NOW);
        write("root.pem", RootCa.generate(NOW, random).certificate().pem());
        Output output = openssl("verify", "-attime", Long.toString(NOW.getEpochSecond()),
                "-CAfile", "root.pem", "node.pem");
        assertTrue(output.status() != 0, output.text());
    }

    @Test void certificateOfTheNextRootVerifiesWithBothRoots()
            throws IOException, InterruptedException {
        RootCa old = RootCa.generate(NOW, random);
        RootCa next = RootCa.generate(NOW, random);
        node(next, NodeSubject.Role.MANAGER, NOW);
        write("old.pem", old.certificate().pem());
        write("cross.pem", old.crossSign(next.certificate(), NOW, random).pem());
        String at = Long.toString(NOW.getEpochSecond());
        accepts("verify", "-x509_strict", "-attime", at, "-CAfile", "root.pem", "node.pem");
        accepts("verify", "-x509_strict", "-attime", at, "-CAfile", "old.pem", "-untrusted",
                "cross.pem", "node.pem");
        Output alone = openssl("verify", "-attime", at, "-CAfile", "old.pem", "node.pem");
        assertTrue(alone.status() != 0, alone.text());
    }

    @Test void hundredChainsVerify() throws IOException, InterruptedException {
        RootCa root = RootCa.generate(NOW, random);
        List<String> command = new ArrayList<>(List.of("verify", "-x509_strict", "-attime",
                Long.toString(NOW.getEpochSecond()), "-CAfile", "root.pem"));
        for (int i = 0; i < 100; i++) {
            write("node" + i + ".pem", node(root, NodeSubject.Role.WORKER, NOW).pem());
            command.add("node" + i + ".pem");
        }
        accepts(command.toArray(String[]::new));
    }

    @Test void rootThatExpiresAfter2050Verifies() throws IOException, InterruptedException {
        Instant later = Instant.parse("2040-03-01T00:00:00Z");
        node(RootCa.generate(later, random), NodeSubject.Role.WORKER, later);
        says(openssl("x509", "-in", "root.pem", "-noout", "-enddate").text(),
                "notAfter=Feb 25 00:00:00 2060 GMT");
        accepts("verify", "-x509_strict", "-attime", Long.toString(later.getEpochSecond()),
                "-CAfile", "root.pem", "node.pem");
    }

    @Test void requestProvesItsKey() throws IOException, InterruptedException {
        node(RootCa.generate(NOW, random), NodeSubject.Role.WORKER, NOW);
        Output output = openssl("req", "-in", "node.csr", "-noout", "-verify");
        assertEquals(0, output.status(), output.text());
        says(output.text(), "verify OK");
    }

    @Test void keyMatchesTheCertificateAndTheRequest() throws IOException, InterruptedException {
        node(RootCa.generate(NOW, random), NodeSubject.Role.WORKER, NOW);
        accepts("pkey", "-in", "node.key", "-noout", "-check");
        String key = openssl("pkey", "-in", "node.key", "-pubout").text();
        assertEquals(key, openssl("x509", "-in", "node.pem", "-noout", "-pubkey").text());
        assertEquals(key, openssl("req", "-in", "node.csr", "-noout", "-pubkey").text());
    }
}
