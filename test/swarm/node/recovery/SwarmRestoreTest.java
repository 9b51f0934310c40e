package swarm.node.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import sim.SimDisk;
import swarm.ca.SeededRandom;
import swarm.core.api.MemoryApi;
import swarm.core.api.Route;
import swarm.core.dispatcher.DispatcherFixture;
import swarm.core.manager.LastKnownView;
import swarm.core.model.Cluster;
import swarm.core.model.DataPath;
import swarm.core.model.HostPort;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.raft.SnapshotMeta;
import swarm.core.store.Command;
import swarm.core.store.Store;
import swarm.core.store.Transaction;
import swarm.core.store.View;
import swarm.core.volumes.RestoredHost;
import swarm.io.disk.Seal;
import swarm.io.disk.Snapshots;
import swarm.io.disk.StateFiles;
import swarm.io.disk.Wal;
import swarm.io.transport.SnapshotTransfer;
import swarm.node.membership.NodeFiles;
import swarm.node.membership.NodeState;
import swarm.node.membership.SwarmInit;
import swarm.runtime.IoAction;

/// A swarm continues from a backup on another machine, as a new epoch.
class SwarmRestoreTest {
    private static final Instant NOW = Instant.parse("2026-11-22T20:00:00Z");
    private static final Route.Init INIT = new Route.Init("", "", "", 0, true, Optional.empty(),
            false, Optional.empty(), List.of(), 0);
    private static final Seal SEAL = new Seal(new byte[Seal.KEY_BYTES], new Random(1));

    /// Returns the state of a new swarm.
    private static View founded() throws IOException {
        SimDisk log = new SimDisk(1);
        try (Wal wal = Wal.create(log, SEAL, 64 << 10)) {
            new SwarmInit(new SeededRandom(3), NOW).init(INIT, new HostPort("10.0.0.1", 2377),
                    "10.0.0.1:2377", wal, new StateFiles(new SimDisk(2)));
        }
        Wal.Opened opened = Wal.open(log, SEAL, 64 << 10, SnapshotMeta.NONE);
        opened.wal().close();
        return LastKnownView.replayed(View.empty(), opened.recovered().tail());
    }

    private static NodeState restore(View backup, Instant now, SimDisk log, SimDisk files)
            throws IOException {
        return restore(backup, now, log, files, () -> { });
    }

    private static NodeState restore(View backup, Instant now, SimDisk log, SimDisk files,
            IoAction clearEngine) throws IOException {
        return restore(new Route.Restore(INIT, backup), now, log, files, clearEngine);
    }

    private static NodeState restore(Route.Restore wanted, Instant now, SimDisk log, SimDisk files,
            IoAction clearEngine) throws IOException {
        return new SwarmRestore(new SeededRandom(4), now, log, SEAL, new StateFiles(files))
                .restore(wanted, new HostPort("10.0.0.9", 2377),
                        "10.0.0.9:2377", new RestoredHost("other", new TreeMap<>()), clearEngine);
    }

    private static View restored(SimDisk log) throws IOException {
        return SnapshotTransfer.view(new Snapshots(log, SEAL).newest());
    }

    @Test void newMachineIsTheOnlyManagerOfTheSameSwarm() throws IOException {
        View backup = founded();
        SimDisk log = new SimDisk(5);
        NodeState self = restore(backup, NOW, log, new SimDisk(6));
        View view = restored(log);
        Cluster cluster = view.cluster().orElseThrow();
        assertEquals(backup.cluster().orElseThrow().joinTokens(), cluster.joinTokens());
        assertEquals(List.of(self.node()), view.nodes().stream()
                .filter(node -> node.manager().isPresent()).map(Node::id).toList());
        NodeId old = backup.nodes().iterator().next().id();
        assertEquals(Node.Role.WORKER, view.node(old).orElseThrow().spec().role());
    }

    /// The nodes follow the higher epoch, so the second restore of a backup must begin one.
    @Test void eachRestoreBeginsAHigherEpoch() throws IOException {
        View backup = founded();
        long last = backup.cluster().orElseThrow().epoch().number();
        for (int day = 0; day < 3; day++) {
            SimDisk log = new SimDisk(day);
            restore(backup, NOW.plusSeconds(86_400L * day), log, new SimDisk(6));
            long next = restored(log).cluster().orElseThrow().epoch().number();
            assertTrue(next > last);
            last = next;
        }
    }

    @Test void crashAtAnyStepLeavesNoMembershipOrAWholeOne() throws IOException {
        View backup = founded();
        boolean done = false;
        for (int step = 0; !done; step++) {
            SimDisk files = new SimDisk(step);
            files.crashAfter(step);
            done = true;
            try {
                restore(backup, NOW, new SimDisk(1), files);
            } catch (SimDisk.Crashed cut) {
                done = false;
            }
            files.crashAfter(-1);
            files.crash();
            Optional<NodeState> state = NodeState.read(new StateFiles(files), true, _ -> { });
            if (state.isPresent()) {
                NodeFiles.readIdentity(new StateFiles(files));
            } else {
                assertFalse(done, "what was done is durable");
            }
        }
    }

    @Test void fullDiskLeavesTheContainers() throws IOException {
        View backup = founded();
        SimDisk log = new SimDisk(5);
        log.capacity(1_000);
        assertThrows(IOException.class, () ->
                restore(backup, NOW, log, new SimDisk(6), () -> fail("containers were removed")));
    }

    /// A daemon that starts with a membership would run new tasks beside the old containers.
    @Test void noMembershipExistsBeforeTheContainersAreRemoved() throws IOException {
        View backup = founded();
        SimDisk files = new SimDisk(6);
        assertThrows(IOException.class, () -> restore(backup, NOW, new SimDisk(5), files, () -> {
            throw new IOException("the engine fails");
        }));
        assertEquals(Optional.empty(), NodeState.read(new StateFiles(files), true, _ -> { }));
    }

    @Test void machineThatWasANodeKeepsItsDescription() throws IOException {
        SimDisk log = new SimDisk(5);
        NodeId self = restore(founded(), NOW, log, new SimDisk(6)).node();
        View first = restored(log);
        Node described =
                first.node(self).orElseThrow().withDescription(DispatcherFixture.DESCRIPTION);
        View backup = Store.apply(first, first.index() + 1,
                new Command(NOW, List.of(Transaction.update(described)))).view();
        SimDisk again = new SimDisk(7);
        assertEquals(self, restore(backup, NOW, again, new SimDisk(6)).node());
        assertEquals(described.description(),
                restored(again).node(self).orElseThrow().description());
    }

    /// Returns the swarm with a manager that is drained, and has this machine's name.
    private static View withFormerNode(View view, Node.Role role, String dataPath) {
        Node node = view.nodes().stream().filter(its -> its.manager().isPresent()).findFirst()
                .orElseThrow();
        Node.Description none = Node.Description.EMPTY;
        Node former = node
                .withSpec(new Node.Spec("", new TreeMap<>(), role, Node.Availability.DRAIN))
                .withDescription(new Node.Description("other", none.platform(), none.resources(),
                        none.engine(), none.tlsInfo(), List.of(), false,
                        Optional.of(new DataPath(dataPath, true, List.of(), 1_500, true))));
        return Store.apply(view, view.index() + 1,
                new Command(NOW, List.of(Transaction.update(former)))).view();
    }

    @Test void hostTakesThePlaceOfItsFormerNode() throws IOException {
        SimDisk log = new SimDisk(5);
        View backup = withFormerNode(founded(), Node.Role.MANAGER, "127.0.0.1");
        NodeState self = restore(backup, NOW, log, new SimDisk(6));
        assertEquals(List.of(self.node()), restored(log).nodes().stream().map(Node::id).toList());
        assertTrue(restored(log).node(self.node()).orElseThrow().drained());
        assertEquals("127.0.0.1", self.dataPathAddr());
    }

    @Test void workerOfThatNameAtAnotherAddressMayComeBack() throws IOException {
        SimDisk log = new SimDisk(5);
        restore(withFormerNode(founded(), Node.Role.WORKER, "127.0.0.1"), NOW, log, new SimDisk(6));
        assertEquals(2, restored(log).nodes().size());
    }

    @Test void hostWithItsKeyKeepsItsDataPath() throws IOException {
        SimDisk log = new SimDisk(5);
        SimDisk files = new SimDisk(6);
        restore(founded(), NOW, log, files);
        View backup = withFormerNode(restored(log), Node.Role.MANAGER, "127.0.0.1");
        assertEquals("127.0.0.1", restore(backup, NOW, new SimDisk(7), files).dataPathAddr());
    }

    @Test void dataPathThatTheHostLacksIsDroppedWithAWarning() throws IOException {
        View backup = withFormerNode(founded(), Node.Role.MANAGER, "192.0.2.77");
        assertTrue(SwarmRestore.dataPathWarning(new Route.Restore(INIT, backup), "other")
                .contains("lacks its former data path 192.0.2.77"));
        assertEquals(restore(founded(), NOW, new SimDisk(5), new SimDisk(6)).dataPathAddr(),
                restore(backup, NOW, new SimDisk(5), new SimDisk(6)).dataPathAddr());
    }

    @Test void dataPathOfTheRequestComesFirst() throws IOException {
        Route route = MemoryApi.route("POST",
                "/swarm/restore?listenAddr=0.0.0.0:2377&dataPathAddr=192.0.2.8", "", "");
        Route.Restore head = (Route.Restore) ((Route.Membership) route).command();
        Route.Restore wanted = new Route.Restore(head.init(),
                withFormerNode(founded(), Node.Role.MANAGER, "127.0.0.1"));
        assertEquals("192.0.2.8",
                restore(wanted, NOW, new SimDisk(5), new SimDisk(6), () -> { }).dataPathAddr());
    }
}
