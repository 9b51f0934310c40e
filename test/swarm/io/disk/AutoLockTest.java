package swarm.io.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import sim.SimDisk;
import swarm.core.raft.Entry;
import swarm.core.raft.SnapshotMeta;

/// At every moment a node's keys are locked with the old unlock key, with
/// the new one, or not at all.
class AutoLockTest {
    private static final int SEGMENT_BYTES = 4_096;
    private static final byte[] DATA = key(1);
    private static final byte[] NODE = "-----BEGIN PRIVATE KEY-----".getBytes();
    private static final Optional<byte[]> NONE = Optional.empty();
    private static final Optional<byte[]> FIRST = Optional.of(key(2));
    private static final Optional<byte[]> SECOND = Optional.of(key(3));

    private static byte[] key(int fill) {
        byte[] key = new byte[32];
        Arrays.fill(key, (byte) fill);
        return key;
    }

    /// Returns the disk of a node whose next start needs this unlock key.
    private static SimDisk node(long seed, Optional<byte[]> unlockKey) throws IOException {
        SimDisk disk = new SimDisk(seed);
        StateFiles files = new StateFiles(disk);
        files.replace(AutoLock.DATA_KEY, DATA);
        files.replace(AutoLock.NODE_KEY, NODE);
        files.lock().follow(unlockKey, new Random(1));
        return disk;
    }

    private static void assertWhole(StateFiles files) throws IOException {
        byte[] data = files.read(AutoLock.DATA_KEY).orElseThrow();
        assertArrayEquals(DATA, Arrays.copyOfRange(data, data.length - DATA.length, data.length));
        assertArrayEquals(NODE, files.read(AutoLock.NODE_KEY).orElseThrow());
    }

    @Test void onlyTheUnlockKeyOpensALockedNode() throws IOException {
        SimDisk disk = node(1, FIRST);
        assertEquals(List.of(AutoLock.FILE), disk.list());
        StateFiles files = new StateFiles(disk);
        assertTrue(files.lock().locked());
        assertFalse(files.lock().unlock(SECOND.get()));
        assertTrue(files.lock().locked());
        assertTrue(files.lock().unlock(FIRST.get()));
        assertFalse(files.lock().locked());
        assertWhole(files);
        assertEquals(List.of(AutoLock.FILE), disk.list(), "and it is locked at its next start");
    }

    @Test void damagedFileIsOpenedByNoKey() throws IOException {
        byte[] whole = node(1, FIRST).contents(AutoLock.FILE);
        for (int length = 0; length < whole.length; length++) {
            SimDisk disk = new SimDisk(1);
            disk.put(AutoLock.FILE, Arrays.copyOf(whole, length));
            assertFalse(new StateFiles(disk).lock().unlock(FIRST.get()));
        }
    }

    /// A power failure leaves the state before or after the change, and from there any
    /// other change is possible.
    @Test void crashAtEachStepLeavesTheOldLockOrTheNewOne() throws IOException {
        List<Optional<byte[]>> all = List.of(NONE, FIRST, SECOND);
        for (Optional<byte[]> before : all) {
            for (Optional<byte[]> after : all) {
                for (int seed = 0; seed < 10; seed++) {
                    boolean finished = false;
                    for (int step = 0; !finished; step++) {
                        SimDisk disk = node(seed * 100 + step, before);
                        finished = follows(disk, before, after, step);
                        disk.crash();
                        check(disk, finished ? List.of(after) : List.of(before, after));
                    }
                }
            }
        }
    }

    private static boolean follows(SimDisk disk, Optional<byte[]> before, Optional<byte[]> after,
            int step) throws IOException {
        StateFiles files = new StateFiles(disk);
        assertTrue(before.isEmpty() || files.lock().unlock(before.get()));
        disk.crashAfter(step);
        try {
            files.lock().follow(after, new Random(1));
            return true;
        } catch (SimDisk.Crashed cut) {
            return false;
        }
    }

    private static void check(SimDisk disk, List<Optional<byte[]>> allowed) throws IOException {
        StateFiles files = new StateFiles(disk);
        boolean open = disk.list().containsAll(List.of(AutoLock.DATA_KEY, AutoLock.NODE_KEY));
        assertEquals(!open, files.lock().locked(), "who has its keys needs no other");
        assertTrue(!open || allowed.contains(NONE), "it needs an unlock key");
        for (Optional<byte[]> key : allowed) {
            if (key.isPresent() && files.lock().locked()) {
                files.lock().unlock(key.get());
            }
        }
        assertFalse(files.lock().locked());
        assertWhole(files);
        files.lock().follow(SECOND, new Random(1));
        assertWhole(files);
        assertTrue(disk.list().stream().allMatch(name -> name.startsWith(AutoLock.FILE)),
                "a key lies open beside the lock: " + disk.list());
    }

    /// A crash at any step loses no entry, and the next start completes the work.
    @Test void keyFromBeforeTheLockOpensNoFileAfterIt() throws IOException {
        StateFiles files = new StateFiles(node(1, NONE));
        files.lock().follow(FIRST, new Random(1));
        Seal old = new Seal(DATA, new Random(2));
        Seal seal = new Seal(files.read(AutoLock.DATA_KEY).orElseThrow(), new Random(3));
        boolean finished = false;
        for (int step = 0; !finished; step++) {
            SimDisk disk = new SimDisk(step);
            Wal wal = Wal.create(disk, old, SEGMENT_BYTES);
            for (int index = 1; index <= 9; index++) {
                wal.append(List.of(new Entry(index, 1, Entry.Kind.COMMAND, new byte[1_000])));
                wal.sync();
            }
            new Snapshots(disk, old).write(new SnapshotMeta(1, 1, new byte[0]), List.of(NODE));
            disk.crashAfter(step);
            finished = renews(disk, wal, seal);
            disk.crash();
            assertTrue(finished || renews(disk, opened(disk, seal).wal(), seal));
            for (String name : disk.list()) {
                assertThrows(CorruptLogException.class, () -> old.open(name.startsWith("log-")
                        ? FileHeader.Kind.LOG : FileHeader.Kind.SNAPSHOT, name, disk.read(name)));
            }
            assertEquals(9, opened(disk, seal).recovered().entries().size());
        }
    }

    private static Wal.Opened opened(SimDisk disk, Seal seal) throws IOException {
        Snapshots.Loaded snapshot = new Snapshots(disk, seal).newest();
        assertArrayEquals(NODE, snapshot.next().orElseThrow());
        return Wal.open(disk, seal, SEGMENT_BYTES, snapshot.meta());
    }

    private static boolean renews(SimDisk disk, Wal wal, Seal seal) throws IOException {
        try {
            for (boolean more = true; more; ) {
                more = wal.maintain() || wal.renew(seal);
            }
            new Snapshots(disk, seal).renew(seal);
            return true;
        } catch (SimDisk.Crashed cut) {
            return false;
        }
    }
}
