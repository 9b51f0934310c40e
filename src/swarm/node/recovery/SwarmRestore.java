package swarm.node.recovery;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import swarm.ca.JoinToken;
import swarm.ca.MalformedException;
import swarm.ca.NodeSubject;
import swarm.ca.SigningKey;
import swarm.ca.SigningRequest;
import swarm.core.api.ClusterCa;
import swarm.core.api.Route;
import swarm.core.model.Cluster;
import swarm.core.model.DataPath;
import swarm.core.model.Epoch;
import swarm.core.model.HostPort;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.ManagerAddress;
import swarm.core.raft.Configuration;
import swarm.core.raft.SnapshotMeta;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Snapshot;
import swarm.core.store.Store;
import swarm.core.store.Transaction;
import swarm.core.store.View;
import swarm.core.volumes.RestoredHost;
import swarm.io.disk.Disk;
import swarm.io.disk.Seal;
import swarm.io.disk.Snapshots;
import swarm.io.disk.StateFiles;
import swarm.io.disk.Wal;
import swarm.node.membership.AdvertiseAddress;
import swarm.node.membership.JoinClient;
import swarm.node.membership.NodeFiles;
import swarm.node.membership.NodeState;
import swarm.node.membership.RpcDecision;
import swarm.runtime.IoAction;

/// Continues a swarm from a backup, on a machine that is in no swarm. The machine is a node with
/// its own key, so no manager of the old swarm is copied. It gets the log that a manager would
/// have, and then forces a new cluster (`ForceNewCluster`).
///
/// Everything is durable before the node's state file is written, as in `SwarmInit`.
public record SwarmRestore(SecureRandom random, Instant now, Disk log, Seal seal,
        StateFiles files) {
    /// Returns the address of the leader if the swarm of the backup still has one that this machine
    /// can reach.
    public static Optional<String> findLeader(View backup, SecureRandom random) throws IOException {
        try {
            JoinToken token =
                    JoinToken.parse(backup.cluster().orElseThrow().joinTokens().worker());
            return Optional.of(new JoinClient(token, random).findNode(SigningKey.generate(random),
                    RpcDecision.managers(backup).stream().map(ManagerAddress::addr).toList())
                    .addr());
        } catch (MalformedException damaged) {
            throw new IOException("the backup has no valid join token", damaged);
        } catch (IOException away) {
            return Optional.empty();
        }
    }

    /// Creates the state of this machine as the only manager, at address `addr`. `clearEngine`
    /// cannot be undone, so it runs when all but the state file is written.
    public NodeState restore(Route.Restore wanted, HostPort addr, String listen,
            RestoredHost host, IoAction clearEngine) throws IOException {
        Cluster cluster = wanted.backup().cluster().orElseThrow();
        SigningKey key = key(wanted.backup());
        SigningRequest request = SigningRequest.make(key, random);
        NodeId id = new NodeId(request.nodeId());
        NodeState self = new NodeState(id, cluster.id(), 0, random.nextLong(1, Long.MAX_VALUE),
                addr.host(), addr.port(), listen, formerDataPath(wanted.backup(), id, host))
                .withDataPath(wanted.init().dataPathAddr());
        NodeFiles.saveRoot(files, cluster.tlsInfo().trustRoot());
        NodeFiles.saveCertificate(files,
                ClusterCa.sign(cluster, request, NodeSubject.Role.MANAGER, now, random), key);
        View view = withNode(wanted.backup(), self, host, now);
        Wal.create(log, seal, Wal.SEGMENT_BYTES).close();
        new Snapshots(log, seal).write(new SnapshotMeta(view.index(), 1,
                new Configuration(List.of(), List.of()).encode()), Snapshot.write(view));
        new ForceNewCluster(random, now, Wal.SEGMENT_BYTES, wanted.init())
                .force(log, seal, files, self, lastEpoch());
        clearEngine.run();
        self.write(files);
        return self;
    }

    /// Returns the `--data-path-addr` of this machine's node in the backup. Empty if there was
    /// none, or if the machine no longer has that address.
    private static String formerDataPath(View backup, NodeId self, RestoredHost host) {
        return former(backup, self, host)
                .flatMap(node -> node.description().dataPath()).filter(DataPath::fixed)
                .map(DataPath::address)
                .filter(address -> AdvertiseAddress.bindable(address).equals(address)).orElse("");
    }

    private static Optional<Node> former(View backup, NodeId self, RestoredHost host) {
        return backup.node(self).or(() -> host.formerNode(backup));
    }

    /// Returns a warning if the host's former node had a data path of its own, such as a VPN, and
    /// the restore does without it; otherwise "".
    public static String dataPathWarning(Route.Restore wanted, String hostname) {
        Optional<Node> former =
                new RestoredHost(hostname, new TreeMap<>()).formerNode(wanted.backup());
        String address = former.flatMap(node -> node.description().dataPath())
                .filter(DataPath::fixed).map(DataPath::address).orElse("");
        boolean isLost = !address.isEmpty() && !address.equals(former.get().status().addr())
                && !AdvertiseAddress.bindable(address).equals(address);
        return !isLost || !wanted.init().dataPathAddr().isEmpty() ? ""
                : "this host lacks its former data path " + address + ", so its containers use the "
                + "advertised address; to change that, run `swarm init --force-new-cluster "
                + "--data-path-addr ADDRESS`";
    }

    private SigningKey key(View backup) throws IOException {
        return keptNode(backup, files).isPresent() ? NodeFiles.readKey(files).orElseThrow()
                : NodeFiles.createKey(files, random);
    }

    /// Returns the node of the backup whose key this machine still has.
    static Optional<NodeId> keptNode(View backup, StateFiles files) throws IOException {
        return NodeFiles.readKey(files).map(key -> new NodeId(SigningRequest.idOf(key.publicKey())))
                .filter(id -> backup.node(id).isPresent());
    }

    /// Returns the state of the backup, with this machine as a node.
    public static View withNode(View backup, NodeState self, RestoredHost host, Instant now) {
        return Store.apply(backup, backup.index() + 1,
                new Command(now, List.of(Transaction.of(admit(backup, self, host, now))))).view();
    }

    /// A machine that still has its key keeps its settings and its description.
    private static List<Change> admit(View backup, NodeState self, RestoredHost host, Instant now) {
        Node node = self.toNode(Node.Availability.ACTIVE, now);
        if (backup.node(self.node()).isPresent()) {
            Node old = backup.node(self.node()).get();
            return List.of(new Change.Update(node.withMeta(old.version(), old.createdAt(), now)
                    .withSpec(old.spec()).withDescription(old.description())));
        }
        Optional<Node> former = host.formerNode(backup);
        return former.isPresent() ? host.succeed(former.get(), node, backup)
                : List.of(new Change.Create(node));
    }

    /// The swarm may have been restored from an older backup before, and its nodes follow only a
    /// higher epoch by themselves. The backup does not have the number, so the time stands for it.
    /// A wrong clock costs no write: the number only says which side may follow the other.
    private Epoch lastEpoch() {
        return new Epoch(now.getEpochSecond(), "", "", now);
    }
}
