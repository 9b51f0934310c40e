package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The root certificate is replaced while the swarm runs. Every node gets a certificate from the
/// new root before the old root is dropped, and no task is interrupted.
class CaSlow {
    @Test
    void dockersOwnCommandRotatesAndWaits() throws IOException {
        try (Lab lab = Lab.ofProcesses().start().init()) {
            String old = lab.docker("swarm", "ca").ok().text();
            String now = lab.docker("swarm", "ca", "--rotate", "--cert-expiry", "48h",
                    "--quiet").ok().text() + lab.docker("swarm", "ca").ok().text();
            assertTrue(now.contains("-----BEGIN CERTIFICATE-----"), now);
            assertNotEquals(old, now);
            assertEquals(now, lab.swarm("ca").ok().text());
            verifies(lab);
            String shown = lab.swarm("ca", "--rotate").ok().text();
            assertEquals(shown, lab.docker("swarm", "ca").ok().text());
            verifies(lab);
            assertEquals("false", lab.docker("info", "--format",
                    "{{.Swarm.Cluster.RootRotationInProgress}}").ok().text());
            CommandResult refused = lab.docker("swarm", "update", "--external-ca",
                    "protocol=cfssl,url=https://localhost");
            assertNotEquals(0, refused.status());
            assertTrue(refused.err().contains("ExternalCAs"), refused.err());
        }
    }

    /// Verifies with `openssl` a node's certificate against the root that the node trusts.
    static void verifies(Lab lab) throws IOException {
        CommandResult.run("sh", "-c", "cd " + lab.state() + " && openssl verify -x509_strict "
                + "-CAfile root.crt -untrusted node.crt node.crt").ok();
    }
}
