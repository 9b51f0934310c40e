package sim;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import swarm.ca.RootCa;
import swarm.ca.SecureRandomAdapter;
import swarm.core.api.ClusterCa;
import swarm.core.model.Cluster;
import swarm.core.model.ClusterSpec;
import swarm.core.model.Epoch;
import swarm.core.model.Version;

/// Builds the swarm object that a log begins with.
public final class InitialLog {
    public static final Epoch EPOCH = new Epoch(1, "l", "n", Instant.EPOCH);

    private InitialLog() { }

    /// Returns the swarm itself, with a real root certificate, so that the root can be rotated.
    static Cluster cluster(SimHost host, long snapshotInterval) {
        ClusterSpec initial = TestObjects.settings();
        ClusterSpec spec = new ClusterSpec("default", new TreeMap<>(), initial.orchestration(),
                new ClusterSpec.Raft(snapshotInterval, Optional.of(0L), 500, 10, 1),
                initial.dispatcher(), initial.caConfig(), initial.taskDefaults(),
                initial.encryptionConfig());
        SecureRandomAdapter random = new SecureRandomAdapter(host.random);
        RootCa root = RootCa.generate(host.wallClock(), random);
        return new Cluster(SimHost.CLUSTER, Version.NONE, host.wallClock(), host.wallClock(), spec,
                ClusterCa.tlsInfo(root.certificate(), root.certificate()), false, List.of(), 24,
                4789, ClusterCa.tokens(root.certificate(), random),
                Cluster.Signer.of(root.key().pem()), "", EPOCH, true);
    }
}
