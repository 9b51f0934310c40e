package swarm.io.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import sim.SimDisk;
import swarm.core.raft.SnapshotMeta;

/// A snapshot is complete or does not exist, at whatever step the power fails (F06, F38).
class SnapshotsTest {
    private static final int PART_BYTES = 64 << 10;

    private final Seal seal = new Seal(new byte[Seal.KEY_BYTES], new Random(2));

    private static byte[] content(long index, int length) {
        byte[] content = new byte[length];
        new Random(index).nextBytes(content);
        return content;
    }

    private static SnapshotMeta meta(long index) {
        return new SnapshotMeta(index, 3, new byte[] {1, 2, (byte) index});
    }

    private static List<byte[]> parts(byte[] content, int partBytes) {
        List<byte[]> parts = new ArrayList<>();
        for (int at = 0; at < content.length; at += partBytes) {
            parts.add(Arrays.copyOfRange(content, at, Math.min(content.length, at + partBytes)));
        }
        return parts;
    }

    private void write(SimDisk disk, long index, int length, int partBytes) throws IOException {
        new Snapshots(disk, seal).write(meta(index), parts(content(index, length), partBytes));
    }

    private byte[] read(SimDisk disk, long index) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        partsOf(new Snapshots(disk, seal).read(meta(index)).orElseThrow()).forEach(all::writeBytes);
        return all.toByteArray();
    }

    private static List<byte[]> partsOf(Snapshots.Loaded loaded) throws IOException {
        List<byte[]> parts = new ArrayList<>();
        for (Optional<byte[]> part = loaded.next(); part.isPresent(); part = loaded.next()) {
            parts.add(part.get());
        }
        return parts;
    }

    @Test void contentIsReadBackInPartsOfAnySize() throws IOException {
        for (int length : new int[] {0, 1, PART_BYTES - 1, PART_BYTES, 3 * PART_BYTES - 7}) {
            SimDisk disk = new SimDisk(length);
            write(disk, 9, length, PART_BYTES);
            disk.crash();
            Snapshots.Loaded newest = new Snapshots(disk, seal).newest();
            assertArrayEquals(meta(9).configuration(), newest.meta().configuration());
            assertEquals(3, newest.meta().term());
            assertEquals((length + PART_BYTES - 1) / PART_BYTES, partsOf(newest).size());
            assertArrayEquals(content(9, length), read(disk, 9));
        }
    }

    @Test void withoutASnapshotNothingIsLoaded() throws IOException {
        Snapshots snapshots = new Snapshots(new SimDisk(1), seal);
        assertEquals(SnapshotMeta.NONE, snapshots.newest().meta());
        assertEquals(List.of(), partsOf(snapshots.newest()));
        assertTrue(snapshots.read(meta(4)).isEmpty());
    }

    /// At whatever operation the power fails, the newest snapshot is the old one or the new one,
    /// and complete. After `write` has returned, it is the new one.
    @Test void crashAtEachStepLeavesOneWholeSnapshot() throws IOException {
        for (int seed = 0; seed < 25; seed++) {
            boolean finished = false;
            for (int step = 0; !finished; step++) {
                SimDisk disk = new SimDisk(seed * 1000 + step);
                write(disk, 5, 1000, 400);
                disk.crashAfter(step);
                finished = writesToTheEnd(disk);
                disk.crash();
                long newest = new Snapshots(disk, seal).newest().meta().index();
                assertTrue(newest == 7 || newest == 5 && !finished, "step " + step);
                int length = newest == 7 ? 300_000 : 1000;
                assertArrayEquals(content(newest, length), read(disk, newest));
                assertFalse(disk.list().stream().anyMatch(name -> name.endsWith(".tmp")));
            }
        }
    }

    private boolean writesToTheEnd(SimDisk disk) throws IOException {
        try {
            write(disk, 7, 300_000, 100_000);
            return true;
        } catch (SimDisk.Crashed cut) {
            return false;
        }
    }

    @Test void olderSnapshotsAreRemoved() throws IOException {
        SimDisk disk = new SimDisk(1);
        Snapshots snapshots = new Snapshots(disk, seal);
        for (long index : List.of(3L, 5L, 11L, 20L)) {
            snapshots.write(meta(index), List.of());
        }
        assertTrue(snapshots.read(meta(11)).isEmpty());
        assertEquals(1, disk.list().size());
        assertEquals(20, snapshots.newest().meta().index());
    }

    @Test void snapshotOfAnotherTermIsNotFound() throws IOException {
        SimDisk disk = new SimDisk(1);
        write(disk, 9, 10, 10);
        assertTrue(new Snapshots(disk, seal)
                .read(new SnapshotMeta(9, 4, new byte[0])).isEmpty());
    }

    @Test void flippedByteIsRefused() throws IOException {
        SimDisk disk = new SimDisk(1);
        write(disk, 9, 700, 700);
        String name = disk.list().getFirst();
        byte[] good = disk.contents(name);
        for (int at = 0; at < good.length; at++) {
            disk.put(name, good);
            disk.flip(name, at, 0x10);
            assertThrows(CorruptLogException.class, () -> read(disk, 9));
        }
    }

    @Test void truncatedOrExtendedFileIsRefused() throws IOException {
        SimDisk disk = new SimDisk(1);
        write(disk, 9, 700, 700);
        String name = disk.list().getFirst();
        byte[] good = disk.contents(name);
        for (int length = 0; length < good.length; length++) {
            disk.put(name, Arrays.copyOf(good, length));
            assertThrows(CorruptLogException.class, () -> read(disk, 9));
        }
        disk.put(name, Arrays.copyOf(good, good.length + 64));
        assertThrows(CorruptLogException.class, () -> read(disk, 9));
    }

    /// A part is missing in the middle, and every remaining record is valid by itself.
    @Test void missingPartIsRefused() throws IOException {
        SimDisk disk = new SimDisk(1);
        write(disk, 9, 4 * PART_BYTES, PART_BYTES);
        String name = disk.list().getFirst();
        byte[] good = disk.contents(name);
        int part = RecordHeader.bytesOf(1 + PART_BYTES);
        int first = FileHeader.BYTES + RecordHeader.bytesOf(17 + 3);
        byte[] holed = Arrays.copyOf(good, good.length - part);
        System.arraycopy(good, first + 2 * part, holed, first + part,
                good.length - first - 2 * part);
        disk.put(name, holed);
        assertThrows(CorruptLogException.class, () -> read(disk, 9));
    }

    @Test void snapshotUnderAnotherKeyIsNamedAsSuch() throws IOException {
        SimDisk disk = new SimDisk(1);
        write(disk, 9, 700, 700);
        byte[] other = new byte[Seal.KEY_BYTES];
        other[9] = 1;
        String message = assertThrows(CorruptLogException.class, () -> new Snapshots(disk,
                new Seal(other, new Random(3))).newest()).getMessage();
        assertTrue(message.contains("another data key"), message);
    }

    @Test void snapshotOnAFullDiskLeavesNoFile() throws IOException {
        int length = 2 * PART_BYTES;
        for (int room = 0; room <= length; room += PART_BYTES / 4) {
            SimDisk disk = new SimDisk(1);
            disk.capacity(room);
            assertThrows(IOException.class, () -> write(disk, 7, length, 100_000));
            assertEquals(List.of(), disk.list(), room + " bytes");
        }
    }

    @Test void failedSyncLeavesTheOldSnapshot() throws IOException {
        SimDisk disk = new SimDisk(1);
        write(disk, 5, 1000, 400);
        disk.failSyncAfter(0);
        assertThrows(IOException.class, () -> write(disk, 7, 1000, 400));
        assertEquals(1, disk.list().size());
        disk.crash();
        assertEquals(5, new Snapshots(disk, seal).newest().meta().index());
    }
}
