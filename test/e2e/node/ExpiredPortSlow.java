package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CertificateDates;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TlsFiles;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// What the commands do with the TLS settings of a real daemon.
class ExpiredPortSlow {
    @Test
    void statusNamesAnExpiredCertificate() throws IOException {
        try (Lab lab = Lab.ofProcesses()) {
            TlsFiles files = TlsFiles.make(lab.dir().resolve("tls"), TlsFiles.EC, "127.0.0.1");
            CertificateDates.EXPIRED.set(files, "server.pem", "server-key.pem");
            lab.start(files.flags("127.0.0.1:" + Lab.freePort())).init();
            Lab.await("the leader knows", () -> lab.swarm("node", "inspect", "self").out()
                    .contains("api_port"));
            CommandResult status = lab.swarm("status", "--check");
            assertEquals(1, status.status());
            assertTrue(status.out().replaceAll("\\s+", " ")
                    .contains("certificate of the API port expired at 2002"), status.out());
        }
    }

    @Test
    void dockersClientGetsOurDefaultPort() throws IOException {
        try (Lab lab = Lab.ofProcesses()) {
            assertEquals("--host tcp://127.0.0.1:2376 stack ls", lab.shell("cd " + lab.dir()
                    + "; mkdir fake; ln -s /bin/echo fake/docker; export PATH=$PWD/fake:$PATH "
                    + "DOCKER_TLS_VERIFY=1 SWARM_HOST=tcp://127.0.0.1; swarm stack ls").text());
        }
    }
}
