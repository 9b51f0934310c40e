package e2e.cluster;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.ca.Certificate;
import swarm.ca.Identity;
import swarm.ca.MalformedException;
import swarm.ca.RootCa;
import swarm.ca.SigningRequest;
import swarm.core.model.Cluster;
import swarm.core.raft.Entry;
import swarm.core.raft.SnapshotMeta;
import swarm.core.store.Command;
import swarm.core.store.Store;
import swarm.core.store.View;
import swarm.io.disk.Seal;
import swarm.io.disk.StateDir;
import swarm.io.disk.Wal;
import swarm.json.JsonException;

/// Nodes whose certificates are out of date, because they were off for months or a clock was wrong.
class CertificateDatesSlow {
    private static final SecureRandom RANDOM = new SecureRandom();
    static final Duration YEAR_AHEAD = Duration.ofDays(365);

    @Test
    void certificatesFromTheFutureAreReplaced() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, 1)) {
            stopWithCertificates(cluster, YEAR_AHEAD, 0, 1);
            startAndAwaitCertificates(cluster, 0, 1);
            cluster.awaitStates(TreeMap::new);
        }
    }

    static void startAndAwaitCertificates(TestCluster cluster, int... nodes)
            throws IOException {
        for (int node : nodes) {
            cluster.start(node);
        }
        for (int node : nodes) {
            Lab.await("node" + (node + 1) + " has a valid certificate", () -> {
                Certificate own = IdentitySlow.identity(cluster.node(node)).certificate();
                return own.notBefore().isBefore(Instant.now())
                        && own.notAfter().isAfter(Instant.now());
            });
        }
    }

    /// Kills nodes, and replaces their certificates by ones that were issued at another time.
    static void stopWithCertificates(TestCluster cluster, Duration issued, int... nodes)
            throws Exception {
        for (int node : nodes) {
            cluster.node(node).kill();
        }
        Path seen = cluster.node(0).dir().resolve("seen");
        CommandResult.run("rm", "-rf", seen.toString()).ok();
        CommandResult.run("cp", "-a", cluster.node(0).state().toString(), seen.toString()).ok();
        RootCa root = root(seen);
        for (int node : nodes) {
            Identity old = IdentitySlow.identity(cluster.node(node));
            Certificate dated = root.sign(SigningRequest.make(old.key(), RANDOM), old.node(),
                    Duration.ofMinutes(10), Instant.now().plus(issued), RANDOM);
            Files.writeString(cluster.node(node).state().resolve("node.crt"), dated.pem());
        }
    }

    /// The swarm's root CA, from the first manager's log.
    private static RootCa root(Path state) throws IOException, JsonException, MalformedException {
        try (StateDir dir = StateDir.open(state)) {
            Wal.Opened log = Wal.open(dir.log(), new Seal(dir.dataKey(RANDOM), RANDOM),
                    Wal.SEGMENT_BYTES, SnapshotMeta.NONE);
            log.wal().close();
            Entry founding = log.recovered().entries().stream()
                    .filter(entry -> entry.kind() == Entry.Kind.COMMAND).findFirst().orElseThrow();
            View view = Store.apply(View.empty(), founding.index(),
                    Command.fromBytes(founding.data())).view();
            Cluster cluster = view.cluster().orElseThrow();
            return RootCa.fromPem(cluster.tlsInfo().trustRoot(), cluster.signer().key());
        }
    }
}
