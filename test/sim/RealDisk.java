package sim;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import swarm.core.raft.RaftOutput;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;
import swarm.io.disk.Seal;
import swarm.io.disk.Snapshots;
import swarm.io.disk.Wal;
import swarm.node.manager.Round;

/// The real log and the real snapshots of one node, on a simulated disk that tears and loses what
/// was not synced. [DiskModel] has the content that they must keep.
///
/// Disk errors are thrown as UncheckedIOException, and a power failure during an operation as
/// SimDisk.Crashed. After either of them the process has ended.
final class RealDisk {
    /// Small, so that a run goes through many segments.
    private static final int SEGMENT_BYTES = 4096;
    private static final int PART_BYTES = 64;

    final SimDisk disk;
    private final Seal seal;
    private Optional<Wal> wal = Optional.empty();

    RealDisk(long seed) {
        disk = new SimDisk(seed);
        seal = new Seal(new byte[Seal.KEY_BYTES], new SplittableRandom(seed));
    }

    /// Creates a log with the initial state of a new server, and makes it durable.
    void begin(RecoveredState found) {
        Io.run(() -> {
            Wal created = Wal.create(disk, seal, SEGMENT_BYTES);
            created.saveHardState(found.hardState());
            created.append(found.entries());
            created.sync();
            disk.syncDirectory();
        });
    }

    /// Returns the state that a start finds.
    RecoveredState open() {
        return Io.call(() -> {
            SnapshotMeta newest = new Snapshots(disk, seal).newest().meta();
            Wal.Opened opened = Wal.open(disk, seal, SEGMENT_BYTES, newest);
            wal = Optional.of(opened.wal());
            return opened.recovered();
        });
    }

    void write(RaftOutput.Write write) {
        Io.run(() -> Round.write(wal.orElseThrow(), write));
    }

    void sync() {
        Io.run(wal.orElseThrow()::sync);
    }

    /// Does a part of the log's maintenance after a round.
    void maintain() {
        Io.run(wal.orElseThrow()::maintain);
    }

    void saveSnapshot(SnapshotMeta meta, byte[] bytes) {
        List<byte[]> parts = new ArrayList<>();
        for (int from = 0; from < bytes.length; from += PART_BYTES) {
            parts.add(Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + PART_BYTES)));
        }
        Io.run(() -> new Snapshots(disk, seal).write(meta, parts));
    }

    byte[] snapshot(SnapshotMeta meta) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Snapshots.Loaded loaded = Io.call(() -> new Snapshots(disk, seal).read(meta)).orElseThrow();
        Stream.generate(() -> Io.call(loaded::next)).takeWhile(Optional::isPresent)
                .forEach(part -> all.writeBytes(part.orElseThrow()));
        return all.toByteArray();
    }
}
