package swarm.node.recovery;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import swarm.ca.Identity;
import swarm.ca.UnlockKey;
import swarm.core.api.ClusterCa;
import swarm.core.api.NodeAdmission;
import swarm.core.api.Route;
import swarm.core.api.SpecDefaults;
import swarm.core.manager.LastKnownView;
import swarm.core.model.Cluster;
import swarm.core.model.ClusterSpec;
import swarm.core.model.Epoch;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.ManagerAddress;
import swarm.core.raft.Configuration;
import swarm.core.raft.HardState;
import swarm.core.raft.MemberId;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;
import swarm.core.store.Command;
import swarm.core.store.Snapshot;
import swarm.core.store.Store;
import swarm.core.store.Transaction;
import swarm.core.store.View;
import swarm.io.disk.Disk;
import swarm.io.disk.Seal;
import swarm.io.disk.Snapshots;
import swarm.io.disk.StateDir;
import swarm.io.disk.StateFiles;
import swarm.io.disk.Wal;
import swarm.io.transport.SnapshotTransfer;
import swarm.node.membership.NodeFiles;
import swarm.node.membership.NodeState;
import swarm.node.membership.RemoteManagers;
import swarm.node.membership.RpcDecision;

/// Creates a new swarm from one stopped manager, which becomes the only member of raft. It keeps
/// every entry of its log, committed or not, because the log contains every acknowledged write.
/// (swarmkit manager/state/raft, ForceNewCluster)
///
/// The new state is a snapshot in a term that no leader has had. Its index is one past the end of
/// the log. The old swarm remains until the snapshot's file has its final name, and the new one
/// exists from then on, because a log that ends before its snapshot is reset at the start.
public record ForceNewCluster(SecureRandom random, Instant now, int segmentBytes,
        Route.Init wanted) {
    /// The node that becomes the only manager, with its raft id and its address from now on.
    public record Survivor(NodeId node, Node.Manager member) { }

    /// Writes the node's other files for the new state, before that exists. `former` are the
    /// addresses of the old swarm's managers, without the one that the new swarm uses.
    public interface Preparation {
        void prepare(View state, List<String> former) throws IOException;
    }

    /// Makes the manager `self` a swarm of one at the address of `self`, with the settings in
    /// `wanted`. Its epoch follows both the manager's own epoch and `newest`.
    public void force(Disk log, Seal seal, StateFiles files, NodeState self, Epoch newest)
            throws IOException {
        Survivor survivor =
                new Survivor(self.node(), new Node.Manager(self.raftId(), self.advertised()));
        View state = rewriteLog(log, seal, survivor, newest, (next, former) -> {
            certify(files, next);
            NodeFiles.openEpochs(files, () -> { }).leaveBehind(former);
        });
        files.replace(StateDir.MANAGERS, RemoteManagers.bytes(RpcDecision.managers(state)));
    }

    /// Replaces the log by the first snapshot of the new swarm, and returns its state.
    public View rewriteLog(Disk log, Seal seal, Survivor self, Epoch newest,
            Preparation preparation) throws IOException {
        Snapshots snapshots = new Snapshots(log, seal);
        Snapshots.Loaded old = snapshots.newest();
        View snapshot = SnapshotTransfer.view(old);
        Wal.Opened opened = Wal.open(log, seal, segmentBytes, old.meta());
        RecoveredState recoveredState = opened.recovered();
        View before = LastKnownView.replayed(snapshot, recoveredState.tail());
        long term = recoveredState.hardState().term() + 1;
        try (Wal wal = opened.wal()) {
            // Without room for the log, nothing may be changed.
            wal.sync();
            wal.saveHardState(new HardState(term, Optional.empty()));
            wal.sync();
        }
        Cluster cluster = before.cluster().orElseThrow(ForceNewCluster::stateless);
        Node node = before.node(self.node()).orElseThrow(ForceNewCluster::stateless);
        Epoch own = cluster.epoch();
        Epoch next = (newest.number() > own.number() ? newest : own).next(self.node(), now, random);
        View after = Store.apply(before, before.index() + 1, new Command(now, List.of(
                Transaction.of(NodeAdmission.forceNewCluster(before, changed(cluster, next),
                        changed(node, self)))))).view();
        Configuration alone =
                new Configuration(List.of(new MemberId(self.member().raftId())), List.of());
        preparation.prepare(after, RpcDecision.managers(before).stream().map(ManagerAddress::addr)
                .filter(addr -> !addr.equals(self.member().addr())).toList());
        snapshots.write(new SnapshotMeta(after.index(), term, alone.encode()),
                Snapshot.write(after));
        return after;
    }

    private static IOException stateless() {
        return new IOException(
                "this manager has not learned the swarm's state yet, so it cannot go on with it");
    }

    /// Docker's client always sends an availability, `active` by default. That does not end a
    /// pause.
    private Node changed(Node node, Survivor self) {
        return node.withManager(Optional.of(self.member())).withRole(Node.Role.MANAGER)
                .withAvailability(wanted.availability().filter(a -> a != Node.Availability.ACTIVE)
                        .orElse(node.spec().availability()));
    }

    private Cluster changed(Cluster cluster, Epoch next) {
        ClusterSpec spec = SpecDefaults.founding(wanted, cluster.spec()).spec().orElseThrow();
        return cluster.withEpoch(next).withSpec(spec).withUnlockKey(UnlockKey.next(
                spec.encryptionConfig().autoLockManagers(), cluster.unlockKey(), random));
    }

    /// Signs a new certificate for the manager if its own is out of date or is a worker's.
    private void certify(StateFiles files, View view) throws IOException {
        Identity shown = NodeFiles.readIdentity(files);
        if (shown.outOfDateAt(now) || !shown.node().manager()) {
            NodeFiles.saveCertificate(files,
                    ClusterCa.signOwn(view.cluster().orElseThrow(), shown, now, random),
                    shown.key());
        }
    }
}
