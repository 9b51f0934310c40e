package swarm.node.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import sim.SimDisk;
import swarm.ca.RootCa;
import swarm.ca.SeededRandom;
import swarm.core.api.Route;
import swarm.core.manager.Manager;
import swarm.core.model.HostPort;
import swarm.core.model.NodeId;
import swarm.core.protocol.ManagerAddress;
import swarm.core.raft.Entry;
import swarm.core.raft.MemberId;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;
import swarm.core.store.View;
import swarm.io.disk.Disk;
import swarm.io.disk.OutOfSpaceException;
import swarm.io.disk.Seal;
import swarm.io.disk.StateFiles;
import swarm.io.disk.Wal;
import swarm.node.membership.Credentials;
import swarm.node.membership.NodeFiles;
import swarm.node.membership.RemoteManagers;
import swarm.node.membership.SwarmInit;
import swarm.runtime.EventLog;
import swarm.runtime.RetriedWrite;

/// A full disk whose file system copies on write, as btrfs and ZFS do: every write needs new space,
/// even one to the blocks of a prepared segment.
class CopyOnWriteTest {
    private static final int SEGMENT_BYTES = 1 << 16;

    private final SimDisk disk = new SimDisk(1);
    private final Seal seal = new Seal(new byte[Seal.KEY_BYTES], new Random(2));
    private final Wal wal = Wal.create(refusing(Disk.class, disk), seal, SEGMENT_BYTES);
    /// Whether the disk takes only the first half of each write.
    private boolean full;
    private String error = "No space left on device";

    CopyOnWriteTest() throws IOException { }

    private <T> T refusing(Class<T> type, T to) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type},
                (_, method, arguments) -> {
                    if (full && method.getName().equals("write")) {
                        ByteBuffer bytes = (ByteBuffer) arguments[1];
                        method.invoke(to, arguments[0],
                                bytes.slice(bytes.position(), bytes.remaining() / 2));
                        throw new IOException(error);
                    }
                    Object result = method.invoke(to, arguments);
                    return result instanceof Disk.DiskFile file
                            ? refusing(Disk.DiskFile.class, file) : result;
                }));
    }

    private void append(long index) throws IOException {
        wal.append(List.of(new Entry(index, 1, Entry.Kind.COMMAND, new byte[1_000])));
    }

    @Test
    void refusedRecordsAreWrittenOnceThereIsRoom() throws IOException {
        append(1);
        wal.sync();
        full = true;
        append(2);
        assertThrows(OutOfSpaceException.class, wal::sync);
        append(3);
        assertThrows(OutOfSpaceException.class, wal::sync);
        assertTrue(wal.dirty());
        assertTrue(wal.outOfSpace().orElseThrow().contains("No space left on device"));
        full = false;
        wal.sync();
        assertFalse(wal.dirty());
        assertEquals(Optional.empty(), wal.outOfSpace());
        append(4);
        wal.sync();
        disk.crash();
        assertEquals(List.of(1L, 2L, 3L, 4L), Wal.open(disk, seal, SEGMENT_BYTES, SnapshotMeta.NONE)
                .recovered().entries().stream().map(Entry::index).toList());
    }

    @Test
    void brokenDiskIsNotTakenForAFullOne() throws IOException {
        full = true;
        error = "Input/output error";
        append(1);
        assertThrowsExactly(IOException.class, wal::sync);
        full = false;
        assertThrowsExactly(IOException.class, wal::sync);
    }

    @Test
    void readOnlyDiskIsNotTakenForAFullOneWhenASegmentBegins() {
        full = true;
        error = "Read-only file system";
        assertThrowsExactly(IOException.class,
                () -> Wal.open(refusing(Disk.class, disk), seal, SEGMENT_BYTES, SnapshotMeta.NONE));
    }

    @Test
    void managerPausesUntilThereIsRoom() throws IOException {
        MemberId member = new MemberId(7);
        RecoveredState first = RecoveredState.firstServer(member);
        wal.saveHardState(first.hardState());
        wal.append(first.entries());
        wal.sync();
        Manager manager = new Manager(new Manager.Self(new NodeId("n"), member), first,
                View.empty(), new Random(3), 0);
        Round round = new Round(manager, wal, _ -> { });
        full = true;
        assertThrows(OutOfSpaceException.class, () -> lead(manager, round));
        assertThrows(OutOfSpaceException.class, () -> round.finish(60_000, Instant.EPOCH));
        assertFalse(manager.isLeading());
        full = false;
        round.finish(60_000, Instant.EPOCH);
        lead(manager, round);
    }

    @Test
    void managersAddressesAreSavedOnceThereIsRoom() throws IOException {
        StateFiles files = new StateFiles(refusing(Disk.class, new SimDisk(4)));
        List<ManagerAddress> managers = List.of(new ManagerAddress(1, "10.0.0.1:2377"));
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (EventLog log = new EventLog(new PrintStream(output, true), false, _ -> { })) {
            RemoteManagers remote = RemoteManagers.open(files, log);
            full = true;
            remote.replace(managers);
            remote.save();
            assertEquals(managers, remote.managers());
            assertEquals(List.of(), RemoteManagers.open(files, log).managers());
            full = false;
            remote.save();
            assertEquals(managers, RemoteManagers.open(files, log).managers());
        }
        assertEquals(1, output.toString().lines().count(), output.toString());
    }

    @Test
    void newRootIsTrustedOnceItIsSaved() throws IOException {
        SeededRandom random = new SeededRandom(5);
        StateFiles files = new StateFiles(refusing(Disk.class, new SimDisk(5)));
        new SwarmInit(random, Instant.EPOCH).init(new Route.Init("", "", "", 0, false,
                Optional.empty(), false, Optional.empty(), List.of(), 0),
                new HostPort("10.0.0.1", 2377), "10.0.0.1:2377", wal, files);
        Credentials credentials = new Credentials(NodeFiles.readIdentity(files),
                NodeFiles.readRoot(files), NodeFiles.openEpochs(files, () -> { }), files, random);
        String before = credentials.tlsInfo().trustRoot();
        String next = RootCa.generate(Instant.EPOCH, random).certificate().pem();
        full = true;
        RetriedWrite root = new RetriedWrite("unsaved",
                new EventLog(new PrintStream(new ByteArrayOutputStream()), false, _ -> { }));
        root.run(() -> credentials.replaceRoot(next));
        root.retry();
        assertTrue(root.pending());
        assertEquals(before, credentials.tlsInfo().trustRoot());
        full = false;
        root.retry();
        assertEquals(next, credentials.tlsInfo().trustRoot());
        assertEquals(next, NodeFiles.readRoot(files).pem());
        assertFalse(root.pending());
    }

    private static void lead(Manager manager, Round round) throws IOException {
        for (long now = 60_000; !manager.isLeading(); now += 100) {
            assertTrue(now < 120_000, "the manager leads within a minute");
            round.run(now, Instant.EPOCH, List.of());
        }
    }
}
