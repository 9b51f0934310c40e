package swarm.node.membership;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import swarm.ca.MalformedException;
import swarm.ca.NodeSubject;
import swarm.ca.RootCa;
import swarm.ca.SigningKey;
import swarm.ca.SigningRequest;
import swarm.ca.UnlockKey;
import swarm.core.api.ClusterCa;
import swarm.core.api.Route;
import swarm.core.api.SpecDefaults;
import swarm.core.model.Cluster;
import swarm.core.model.ClusterSpec;
import swarm.core.model.Epoch;
import swarm.core.model.HostPort;
import swarm.core.model.Node;
import swarm.core.raft.Entry;
import swarm.core.raft.MemberId;
import swarm.core.raft.RecoveredState;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Transaction;
import swarm.io.disk.StateFiles;
import swarm.io.disk.Wal;

/// `swarm init`: creates a swarm whose only member is this node.
///
/// The state of a swarm is the result of a log, which raft copies to every manager. So `init` only
/// has to write the first entries of that log. The manager that starts on it is the only voter,
/// and elects itself.
///
/// The node's own state is written last, so an `init` that fails or is killed leaves no half swarm.
public record SwarmInit(SecureRandom random, Instant now) {
    /// Creates the swarm on an empty log. Returns the state of its node, which is at `addr`.
    public NodeState init(Route.Init wanted, HostPort addr, String listen, Wal wal,
            StateFiles files) throws IOException {
        RootCa root = root(wanted.spec().orElseGet(ClusterSpec::initial));
        SigningKey key = NodeFiles.createKey(files, random);
        SigningRequest request = SigningRequest.make(key, random);
        NodeState self = NodeState.firstManager(request, addr, listen, random)
                .withDataPath(wanted.dataPathAddr());
        Cluster cluster = cluster(wanted, self, root);
        writeLog(wal, cluster, self, wanted.availability().orElse(Node.Availability.ACTIVE));
        String certificate =
                ClusterCa.sign(cluster, request, NodeSubject.Role.MANAGER, now, random);
        NodeFiles.saveRoot(files, root.certificate().pem());
        NodeFiles.saveCertificate(files, certificate, key);
        self.write(files);
        return self;
    }

    private RootCa root(ClusterSpec spec) throws IOException {
        try {
            return ClusterCa.newRoot(spec.caConfig(), now, random);
        } catch (MalformedException e) {
            throw new IOException(ClusterCa.UNUSABLE + e.getMessage(), e);
        }
    }

    /// Returns the record of the swarm itself. The tokens with which workers and managers join
    /// contain a hash of the root certificate.
    private Cluster cluster(Route.Init wanted, NodeState self, RootCa root) {
        ClusterSpec spec = SpecDefaults.founding(wanted, ClusterSpec.initial()).spec()
                .orElseThrow();
        boolean locked = spec.encryptionConfig().autoLockManagers();
        return ClusterCa.newCluster(self.cluster(), spec, root, now)
                .withJoinTokens(ClusterCa.tokens(root.certificate(), random))
                .withUnlockKey(UnlockKey.next(locked, "", random))
                .withEpoch(Epoch.NONE.next(self.node(), now, random))
                .withNetworks(wanted.defaultAddrPool(), wanted.subnetSize(), wanted.dataPathPort());
    }

    /// Writes two entries, durably: raft's list of voters, and the records of swarm and node.
    public void writeLog(Wal wal, Cluster cluster, NodeState self, Node.Availability availability)
            throws IOException {
        RecoveredState first = RecoveredState.firstServer(new MemberId(self.raftId()));
        Command records = new Command(now, List.of(Transaction.of(List.of(
                new Change.Create(cluster), new Change.Create(self.toNode(availability, now))))));
        wal.saveHardState(first.hardState());
        wal.append(first.entries());
        wal.append(List.of(new Entry(2, 1, Entry.Kind.COMMAND, records.toBytes())));
        wal.sync();
    }
}
