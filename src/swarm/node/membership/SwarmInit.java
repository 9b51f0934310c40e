package swarm.node.membership;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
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
import swarm.core.model.Ids;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Version;
import swarm.core.raft.Entry;
import swarm.core.raft.MemberId;
import swarm.core.raft.RecoveredState;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Transaction;
import swarm.io.disk.StateFiles;
import swarm.io.disk.Wal;

/// Creates a swarm: the root certificate, the tokens, the first node's identity, and a log. The
/// log's first two entries are raft's configuration and the objects of swarm and node.
/// Everything is durable before the node's state file is written, so an `init` that fails or is
/// killed leaves no half swarm.
public record SwarmInit(SecureRandom random, Instant now) {
    /// Docker's subnet size and data port, which clients expect to see.
    private static final long SUBNET_SIZE = 24;
    private static final long DATA_PATH_PORT = 4789;

    /// Creates the swarm on an empty log, and returns the state of the
    /// first node at address `addr`.
    public NodeState found(Route.Init wanted, HostPort addr, String listen, Wal wal,
            StateFiles files) throws IOException {
        RootCa root = RootCa.generate(now, random);
        SigningKey key = NodeState.key(files, random);
        SigningRequest request = SigningRequest.make(key, random);
        NodeState state = new NodeState(new NodeId(request.nodeId()), Ids.random(random), 0,
                random.nextLong(1, Long.MAX_VALUE), addr.host(), addr.port(), listen)
                .withDataPath(wanted.dataPathAddr());
        Cluster cluster = cluster(wanted, state, root);
        writeLog(wal, cluster, state, wanted.availability().orElse(Node.Availability.ACTIVE));
        NodeState.trust(files, root.certificate().pem());
        NodeState.certify(files,
                ClusterCa.sign(cluster, request, NodeSubject.Role.MANAGER, now, random), key);
        state.write(files);
        return state;
    }

    private Cluster cluster(Route.Init wanted, NodeState state, RootCa root) {
        ClusterSpec spec = SpecDefaults.founding(wanted, ClusterSpec.initial()).spec()
                .orElseThrow();
        return new Cluster(state.cluster(), Version.NONE, now, now, spec,
                ClusterCa.tlsInfo(root.certificate(), root.certificate()), false,
                wanted.defaultAddrPool(),
                wanted.subnetSize() == 0 ? SUBNET_SIZE : wanted.subnetSize(),
                wanted.dataPathPort() == 0 ? DATA_PATH_PORT : wanted.dataPathPort(),
                ClusterCa.tokens(root.certificate(), random),
                Cluster.Signer.of(root.key().pem()), UnlockKey.next(
                        spec.encryptionConfig().autoLockManagers(), "", random),
                Epoch.NONE.next(state.node(), now, random), true);
    }

    /// Writes the first two entries of an empty log, durably.
    public void writeLog(Wal wal, Cluster cluster, NodeState self, Node.Availability availability)
            throws IOException {
        RecoveredState first = RecoveredState.firstServer(new MemberId(self.raftId()));
        Command objects = new Command(now, List.of(Transaction.of(List.of(
                new Change.Create(cluster), new Change.Create(node(self, availability, now))))));
        List<Entry> entries = new ArrayList<>(first.entries());
        entries.add(new Entry(2, 1, Entry.Kind.COMMAND, objects.toBytes()));
        wal.saveHardState(first.hardState());
        wal.append(entries);
        wal.sync();
    }

    /// Returns the record of a swarm's first manager.
    public static Node node(NodeState state, Node.Availability availability, Instant now) {
        return new Node(state.node(), Version.NONE, now, now,
                new Node.Spec("", new TreeMap<>(), Node.Role.MANAGER, availability),
                Node.Description.EMPTY, new Node.Status(Node.State.UNKNOWN, "", state.addr()),
                Optional.of(new Node.Manager(state.raftId(), state.advertised())));
    }
}
