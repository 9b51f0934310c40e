package swarm.node.recovery;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import sim.SimDisk;
import swarm.ca.SeededRandom;
import swarm.ca.UnlockKey;
import swarm.core.api.NodeAdmission;
import swarm.core.api.Route;
import swarm.core.api.WriteResult;
import swarm.core.manager.LastKnownView;
import swarm.core.manager.Manager;
import swarm.core.model.ClusterSpec;
import swarm.core.model.Epoch;
import swarm.core.model.HostPort;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.raft.Configuration;
import swarm.core.raft.Entry;
import swarm.core.raft.HardState;
import swarm.core.raft.MemberId;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;
import swarm.core.store.Command;
import swarm.core.store.Moment;
import swarm.core.store.Transaction;
import swarm.core.store.View;
import swarm.io.disk.Seal;
import swarm.io.disk.Snapshots;
import swarm.io.disk.StateDir;
import swarm.io.disk.StateFiles;
import swarm.io.disk.Wal;
import swarm.io.transport.SnapshotTransfer;
import swarm.node.manager.Round;
import swarm.node.membership.NodeFiles;
import swarm.node.membership.NodeState;
import swarm.node.membership.SwarmInit;

/// A new swarm is created from the log of one of three managers, on a disk that loses
/// unsynced data in a crash.
class ForceNewClusterTest {
    private static final Instant NOW = Instant.parse("2026-11-22T20:00:00Z");
    private static final NodeId OTHER = new NodeId("other");
    private static final int TERM = 7;
    private static final int SEGMENT_BYTES = 64 << 10;

    /// A manager that has voted in a later term than that of its last entry.
    /// The other manager is down.
    private static final class StateDirectory {
        private final SimDisk log;
        private final StateFiles files;
        private final Seal seal = new Seal(new byte[Seal.KEY_BYTES], new Random(1));
        private final NodeState nodeState;
        private final SeededRandom random = new SeededRandom(3);

        StateDirectory(long seed) throws IOException {
            log = new SimDisk(seed);
            files = new StateFiles(new SimDisk(seed));
            Wal wal = Wal.create(log, seal, SEGMENT_BYTES);
            nodeState = new SwarmInit(random, NOW).init(new Route.Init("", "", "", 0, false,
                    Optional.empty(), false, Optional.empty(), List.of(), 0),
                    new HostPort("10.0.0.1", 2377), "10.0.0.1:2377", wal, files);
            View founded = replayed(Wal.open(log, seal, SEGMENT_BYTES, SnapshotMeta.NONE));
            wal = Wal.open(log, seal, SEGMENT_BYTES, SnapshotMeta.NONE).wal();
            var joined = (WriteResult.Propose) NodeAdmission.joinRaft(
                    founded.cluster().map(cluster -> cluster.joinTokens().manager()),
                    new NodeAdmission.Requester(OTHER, 1), new Node.Manager(2, "10.0.0.2:2377"),
                    Node.Availability.ACTIVE)
                    .decide(founded, new Moment(0, NOW, new Random(1)));
            Configuration two = new Configuration(List.of(new MemberId(nodeState.raftId()),
                    new MemberId(2)), List.of());
            wal.append(List.of(
                    new Entry(3, 1, Entry.Kind.COMMAND, new Command(NOW, List.of(
                            Transaction.of(joined.changes()))).toBytes()),
                    new Entry(4, 1, Entry.Kind.CONFIGURATION, two.encode())));
            wal.saveHardState(new HardState(TERM, Optional.of(new MemberId(2))));
            wal.sync();
            wal.close();
        }

        void force(Instant now, Epoch newest) throws IOException {
            force(now, newest, nodeState,
                    new Route.Init("", "", "", 0, true, Optional.empty(), false,
                            Optional.empty(), List.of(), 0));
        }

        void force(Instant now, Epoch newest, NodeState moved, Route.Init wanted)
                throws IOException {
            new ForceNewCluster(random, now, SEGMENT_BYTES, wanted)
                    .force(log, seal, files, moved, newest);
        }

        /// Forces a new swarm at this address, and returns its settings.
        ClusterSpec force(NodeState moved, boolean locks, Optional<ClusterSpec> spec)
                throws IOException {
            force(NOW, Epoch.NONE, moved, new Route.Init("", "", "", 0, true, spec, locks,
                    Optional.empty(), List.of(), 0));
            return leader().cluster().orElseThrow().spec();
        }

        private static View replayed(Wal.Opened opened) throws IOException {
            opened.wal().close();
            return LastKnownView.replayed(View.empty(), opened.recovered().tail());
        }

        /// A manager started from the disk, and its log.
        private record StartedManager(Manager manager, Wal.Opened opened) { }

        StartedManager started() throws IOException {
            Snapshots.Loaded newest = new Snapshots(log, seal).newest();
            Wal.Opened opened = Wal.open(log, seal, SEGMENT_BYTES, newest.meta());
            RecoveredState found = opened.recovered();
            return new StartedManager(new Manager(
                    new Manager.Self(nodeState.node(), new MemberId(nodeState.raftId())),
                    found, SnapshotTransfer.view(newest), new Random(1), 0), opened);
        }

        /// Runs a manager alone until it leads, and returns its state.
        View leader() throws IOException {
            StartedManager startedManager = started();
            Manager manager = startedManager.manager();
            Round round = new Round(manager, startedManager.opened().wal(), _ -> { });
            for (long now = 0; !manager.isLeading() && now < 60_000; now += 100) {
                round.run(now, NOW, List.of());
            }
            assertTrue(manager.isLeading());
            startedManager.opened().wal().close();
            return manager.committed();
        }
    }

    @Test
    void forcedManagerLeadsAloneWithItsWholeLog() throws IOException {
        StateDirectory state = new StateDirectory(1);
        state.force(NOW, Epoch.NONE);
        View view = state.leader();
        Node own = view.node(state.nodeState.node()).orElseThrow();
        Node other = view.node(OTHER).orElseThrow();
        assertEquals(state.nodeState.raftId(), own.manager().orElseThrow().raftId());
        assertEquals(Node.Role.MANAGER, own.spec().role());
        assertEquals(Node.Role.WORKER, other.spec().role());
        assertEquals(Optional.empty(), other.manager());
        Epoch epoch = view.cluster().orElseThrow().epoch();
        assertEquals(2, epoch.number());
        assertEquals(state.nodeState.node().text(), epoch.by());
        state.force(NOW, new Epoch(8, "elsewhere", "n", NOW));
        Epoch again = state.leader().cluster().orElseThrow().epoch();
        assertEquals(9, again.number(), "after the newest that was heard of");
        assertNotEquals(epoch.lineage(), again.lineage());
    }

    /// A copy of a manager is restored on another machine.
    @Test
    void newSwarmHasTheAddressAndTheSettingsOfTheCommand() throws IOException {
        StateDirectory state = new StateDirectory(1);
        ClusterSpec old = state.force(state.nodeState, false, Optional.empty());
        assertEquals(ClusterSpec.initial(), old);
        ClusterSpec asked = new ClusterSpec("", new TreeMap<>(),
                new ClusterSpec.Orchestration(Optional.of(2L), Optional.empty()), old.raft(),
                old.dispatcher(), old.caConfig(), old.taskDefaults(), old.encryptionConfig());
        NodeState moved =
                state.nodeState.withAddress(new HostPort("10.0.0.9", 2400), "10.0.0.9:2400");
        assertEquals(2, state.force(moved, true, Optional.of(asked)).taskHistory());
        View view = state.leader();
        assertEquals("10.0.0.9:2400", view.node(moved.node()).orElseThrow().manager().orElseThrow()
                .addr());
        String key = view.cluster().orElseThrow().unlockKey();
        assertTrue(UnlockKey.parse(key).isPresent(), key);
        ClusterSpec kept = state.force(moved, false, Optional.empty());
        assertEquals(2, kept.taskHistory());
        assertTrue(kept.encryptionConfig().autoLockManagers());
        assertEquals(key, state.leader().cluster().orElseThrow().unlockKey());
    }

    @Test
    void crashAtAnyStepLeavesTheOldSwarmOrTheNew() throws IOException {
        int old = 0;
        boolean done = false;
        for (int step = 0; !done; step++) {
            StateDirectory run = new StateDirectory(step);
            run.log.crashAfter(step);
            done = true;
            try {
                run.force(NOW, Epoch.NONE);
            } catch (SimDisk.Crashed cut) {
                done = false;
            }
            run.log.crashAfter(-1);
            run.log.crash();
            StateDirectory.StartedManager startedManager = run.started();
            Configuration members = startedManager.manager().configuration();
            View view = startedManager.manager().committed();
            startedManager.opened().wal().close();
            if (members.voters().size() == 1) {
                assertEquals(2, view.cluster().orElseThrow().epoch().number());
                run.leader();
            } else {
                assertFalse(done, "what was done is durable");
                assertEquals(2, members.voters().size());
                assertEquals(0, view.index(), "nothing was committed");
                assertEquals(4, startedManager.manager().lastIndex());
                old++;
            }
        }
        assertTrue(old > 0, "the old one was seen too");
    }

    @Test
    void onlyAnExpiredCertificateIsRenewed() throws IOException {
        StateDirectory state = new StateDirectory(1);
        byte[] before = state.files.read(StateDir.CERTIFICATE).orElseThrow();
        state.force(NOW, Epoch.NONE);
        assertArrayEquals(before, state.files.read(StateDir.CERTIFICATE).orElseThrow());
        Instant late = NOW.plus(Duration.ofDays(100));
        assertTrue(NodeFiles.readIdentity(state.files).outOfDateAt(late));
        state.force(late, Epoch.NONE);
        assertFalse(NodeFiles.readIdentity(state.files).outOfDateAt(late));
        assertEquals(state.nodeState.node().text(), NodeFiles.readIdentity(state.files).node()
                .nodeId());
    }
}
