package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The API over TLS: who gets in, and wrong settings.
class ApiPortSlow extends ApiPortFixture {
    @Test
    void onlyClientsOfTheCaGetIn() throws IOException {
        lab.start(files.flags(address));
        TlsFiles other = TlsFiles.make(lab.dir().resolve("other"), TlsFiles.EC, "127.0.0.1");
        for (String version : List.of("-tls1_2", "-tls1_3")) {
            assertTrue(getsIn(version, files.file("cert.pem"), files.file("key.pem")));
            assertFalse(getsIn(version, "", ""));
            assertFalse(getsIn(version, other.file("cert.pem"), other.file("key.pem")));
            assertFalse(getsIn(version, files.file("server.pem"), files.file("server-key.pem")));
        }
        assertEquals(1, lab.with("docker", "-H", "tcp://" + address, "version").status());
        assertSays(lab.swarm("-H", "tcp://" + address, "node", "ls"), "set DOCKER_TLS_VERIFY=1");
        assertTrue(lab.logText().contains("API port: 127.0.0.1 was not let in: "), lab.logText());
    }

    @Test
    void nodeDoesNotGetInEvenIfItsRootIsTheCa() throws IOException {
        lab.start().init().stop();
        Path both = lab.dir().resolve("both.pem");
        Files.writeString(both, Files.readString(lab.state().resolve("root.crt"))
                + Files.readString(Path.of(files.file("ca.pem"))));
        lab.start(files.flags(address, "--tlscacert", both.toString()));
        assertFalse(getsIn("-tls1_3", lab.state() + "/node.crt", lab.state() + "/node.key"));
        Lab.await("the reason", () -> lab.logText().contains("to the API port: "));
        assertTrue(lab.logText().contains("it has the certificate of a node"), lab.logTail());
        assertTrue(getsIn("-tls1_3", files.file("cert.pem"), files.file("key.pem")));
    }

    @Test
    void ownCommandWorksFromAfarAndSaysWhyNot() throws IOException {
        assertSays(swarm(files, "init"), "Connection refused. Is it running with --api-addr?");
        assertFalse(lab.answers());
        lab.start(files.flags(address));
        swarm(files, "init", "--advertise-addr", "127.0.0.1:" + Lab.freePort()).ok();
        assertEquals(lab.nodeId(), swarm(files, "node", "ls", "-q").ok().text());
        assertEquals(lab.nodeId(), swarm(files, "info", "-f", "{{.Swarm.NodeID}}").ok().text());
        assertSays(swarm(files, "daemon", "--stop"), "run the command on that machine");
        TlsFiles other = TlsFiles.make(lab.dir().resolve("other"), TlsFiles.EC, "127.0.0.1");
        assertSays(swarm(other, "node", "ls"), ": its certificate is not signed by ca.pem;");
        Files.copy(Path.of(files.file("ca.pem")), Path.of(other.file("ca.pem")),
                StandardCopyOption.REPLACE_EXISTING);
        assertSays(swarm(other, "node", "ls"), "refuses the certificate");
        assertSays(swarm(new TlsFiles(lab.dir()), "node", "ls"), "no file " + lab.dir());
    }

    @Test
    void wrongSettingsStopTheDaemonWithOneSentence() throws IOException {
        assertRefused("without --tlscacert, --tlscert, --tlskey;", "--api-addr", address);
        assertRefused("without --api-addr;", files.flags(""));
        assertRefused("found \"2376\", expected ADDRESS:PORT", files.flags("2376"));
        assertRefused("invalid --metrics-addr: ", "--metrics-addr", "tcp://" + address);
        assertRefused("no file " + files.file("none"),
                files.flags(address, "--tlscacert", files.file("none")));
        assertRefused("key.pem has no certificate",
                files.flags(address, "--tlscacert", files.file("key.pem")));
        assertRefused("/key.pem is not the key of " + files.file("server.pem"),
                files.flags(address, "--tlskey", files.file("key.pem")));
        assertRefused(files.dir() + " is not a readable file",
                files.flags(address, "--tlskey", files.dir().toString()));
        assertRefused("cannot listen on " + address + ": the address is already in use",
                files.flags(address, "--metrics-addr", address));
    }

    private void assertRefused(String words, String... flags) throws IOException {
        assertSays(lab.swarm(Stream.concat(Stream.of("daemon"), Stream.of(flags))
                .toArray(String[]::new)), words);
    }

    private static void assertSays(CommandResult result, String words) {
        assertEquals(1, result.status(), result.err());
        assertEquals(1, result.err().lines().count(), result.err());
        assertTrue(result.err().contains(words), result.err());
    }

    private CommandResult swarm(TlsFiles of, String... words) throws IOException {
        return lab.shell("export SWARM_HOST=tcp://" + address + " DOCKER_TLS_VERIFY=1 "
                + "DOCKER_CERT_PATH=" + of.dir() + "; swarm '" + String.join("' '", words) + "'");
    }
}
