package e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import run.TestPaths;
import swarm.json.Json;

/// A swarm with its user's root certificates, and with a node of the last release.
final class CustomRootSoak {
    private static final String ROOTS = """
            for name in a b c; do
                openssl ecparam -genkey -name prime256v1 -out $name.key
                openssl req -x509 -key $name.key -days 800 -subj /O=$name -out $name.pem \\
                    -config /dev/null -addext basicConstraints=critical,CA:TRUE,pathlen:0
            done
            """;

    @Test void rootsSurviveJoinRotationAndRestore() throws IOException {
        try (Lab lab = Lab.ofProcesses(); Lab old = Lab.ofProcesses()) {
            shell(lab.start(), ROOTS);
            String addr = "127.0.0.1:" + Lab.freePort();
            String refusal = init(lab, addr, "b.key").json().text();
            assertTrue(refusal.contains("the key does not belong to the certificate"), refusal);
            init(lab, addr, "a.key").ok();
            old.install(ReleasedJar.of(ReleasedJar.LAST));
            String oldAddr = "127.0.0.2:" + Lab.freePort();
            old.start().swarm("join", "--token", shell(lab, "swarm join-token -q worker"),
                    "--advertise-addr", oldAddr, "--listen-addr", oldAddr, addr).ok();
            awaitRoot(lab, old, "a.pem");
            assertKeyHidden(lab, "a.key");

            lab.docker("swarm", "ca", "--rotate", "--ca-cert", lab.dir() + "/b.pem", "--ca-key",
                    lab.dir() + "/b.key").ok();
            awaitRoot(lab, old, "b.pem");
            String rotate = "swarm ca --rotate --ca-cert c.pem --ca-key c.key; "
                    + "swarm join-token -q worker";
            assertEquals(shell(lab, rotate), shell(lab, rotate));
            awaitRoot(lab, old, "c.pem");
            assertKeyHidden(lab, "c.key");
            assertTrue(lab.swarm("ca", "--rotate", "--ca-cert", "/dev/null").err()
                    .contains("no PEM block CERTIFICATE"));

            shell(lab, "echo word | swarm backup saved; swarm ca --rotate > generated.pem");
            assertNotEquals(file(lab, "c.pem"), file(lab, "generated.pem"));
            awaitRoot(lab, old, "generated.pem");
            shell(lab, "swarm leave --force; echo word | swarm restore --advertise-addr " + addr
                    + " --listen-addr " + addr + " saved; swarm ca | cmp - c.pem");
        }
    }

    /// The old manager stores the root, and then signs with it as the only manager.
    @Test void managerOfTheLastReleaseUsesTheRoot() throws IOException {
        try (TestCluster cluster = TestCluster.of(2, ReleasedJar.of(ReleasedJar.LAST))) {
            Lab lab = cluster.node(0);
            Lab old = cluster.node(1);
            lab.stop();
            lab.install(TestPaths.jar());
            cluster.start(0);
            Lab.await("the upgraded manager leads", () -> {
                int leader = cluster.leader(0).orElse(-1);
                if (leader == 1) {
                    old.stop();
                    cluster.start(1);
                }
                return leader == 0;
            });
            shell(lab, ROOTS + "swarm ca --rotate --ca-cert a.pem --ca-key a.key");
            awaitRoot(lab, old, "a.pem");
            old.swarm("node", "demote", cluster.id(0)).ok();
            Lab.await("it is a worker", () -> !TestCluster.info(lab).bool("ControlAvailable"));
            assertNotEquals(file(lab, "a.pem"), old.swarm("ca", "--rotate").ok().out());
        }
    }

    private static String shell(Lab lab, String script) throws IOException {
        return lab.shell("set -e; cd '" + lab.dir() + "'\n" + script).ok().text();
    }

    private static String file(Lab lab, String name) throws IOException {
        return Files.readString(lab.dir().resolve(name));
    }

    private static ApiClient.Response init(Lab lab, String addr, String key) throws IOException {
        Json ca = Json.obj().with("SigningCACert", file(lab, "a.pem"))
                .with("SigningCAKey", file(lab, key));
        try (ApiClient api = new ApiClient(lab)) {
            return api.ask("POST", "/swarm/init", Json.obj().with("ListenAddr", addr)
                    .with("AdvertiseAddr", addr).with("Spec", Json.obj().with("CAConfig", ca))
                    .text());
        }
    }

    private static void awaitRoot(Lab manager, Lab node, String name) throws IOException {
        String id = TestCluster.info(node).str("NodeID");
        Lab.await("the node trusts " + name, () -> file(manager, name).strip().equals(manager
                .docker("node", "inspect", "-f", "{{.Description.TLSInfo.TrustRoot}}", id).out()
                .strip()));
    }

    private static void assertKeyHidden(Lab lab, String name) throws IOException {
        try (ApiClient api = new ApiClient(lab)) {
            String shown = api.read("/swarm").ok().json().text() + TestCluster.info(lab).text()
                    + lab.docker("events", "--since", "0", "--until", "" + Instant.now()).ok().out()
                    + shell(lab, "swarm raft log") + lab.logText();
            // The first line has the secret number. The last has the public key, which is shown.
            String secret = file(lab, name).split("PRIVATE KEY-----\n")[1].split("\n")[0];
            assertFalse(shown.contains("PRIVATE") || shown.contains(secret), shown);
        }
    }
}
