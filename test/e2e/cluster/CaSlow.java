package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.examples.Document;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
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

    /// The steps are the examples in swarm-security(7).
    @Test
    void workerLearnsNoKeysAndTheStepsAfterALossReplaceThem() throws IOException {
        String page = Document.read("man/swarm-security.7.md");
        try (TestCluster cluster = TestCluster.of(1, 1)) {
            Lab manager = cluster.node(0);
            Lab worker = cluster.node(1);
            for (String command : List.of("join-token manager", "unlock-key", "secret ls",
                    "backup " + worker.dir().resolve("backup"), "service create -d image",
                    "node promote " + cluster.id(1),
                    "node update --label-add trusted=yes " + cluster.id(1))) {
                CommandResult refused = worker.swarm(command.split(" "));
                assertTrue(refused.err().contains("not a swarm manager"), command + ": " + refused);
            }
            List<String> lostTokens = List.of(cluster.token("worker"), cluster.token("manager"));
            String lostRoot = manager.swarm("ca").ok().text();
            List<String> examples = Document.examples(Document.section(page, "AFTER A LOSS"));
            manager.shell(onTheManager(examples.get(0), cluster)).ok();
            manager.shell(examples.get(1)).ok();
            assertEquals(Set.of(manager.nodeId(), cluster.id(1)), cluster.states(0).keySet());
            assertNotEquals(cluster.id(0), manager.nodeId(), "the id follows from the lost key");
            String root = manager.swarm("ca").ok().text();
            assertNotEquals(lostRoot, root);
            Lab.await("the worker trusts only the new root", () ->
                    Files.readString(worker.state().resolve("root.crt")).strip().equals(root));
            worker.swarm("leave").ok();
            for (String token : lostTokens) {
                assertEquals(1, cluster.join(1, token).status());
            }
            cluster.join(1, cluster.token("worker")).ok();
        }
    }

    /// Returns the steps for the only manager with its paths, its address and a passphrase.
    private static String onTheManager(String steps, TestCluster cluster) {
        Lab manager = cluster.node(0);
        return "cd " + manager.dir() + "\n" + steps.replace("/var/lib/swarm", "" + manager.state())
                .replace("swarm backup", "printf pass | swarm backup")
                .replace("swarm restore", "printf pass | swarm restore --advertise-addr "
                        + cluster.address(0) + " --listen-addr " + cluster.address(0));
    }

    /// Verifies with `openssl` a node's certificate against the root that the node trusts.
    static void verifies(Lab lab) throws IOException {
        CommandResult.run("sh", "-c", "cd " + lab.state() + " && openssl verify -x509_strict "
                + "-CAfile root.crt -untrusted node.crt node.crt").ok();
    }
}
