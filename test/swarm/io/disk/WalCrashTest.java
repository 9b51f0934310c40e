package swarm.io.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import sim.SimDisk;
import swarm.core.raft.Entry;
import swarm.core.raft.HardState;
import swarm.core.raft.MemberId;
import swarm.core.raft.SnapshotMeta;

/// Random rounds on a log. At any operation the power fails, the process is killed, a sync fails or
/// the disk is full (F01, F02, F03, F05, F09).
///
/// The oracle is a list with the expected log after each written record. After a crash the log must
/// equal one of these states from the last sync on.
class WalCrashTest {
    private static final int SEEDS = 500;
    private static final int SEGMENT_BYTES = 8 * 1024;

    /// One state of the log as plain values. Its entries end before `next`.
    private record Model(HardState state, List<String> entries, long next) {
        Model with(HardState newer) {
            return new Model(newer, entries, next);
        }

        Model cut(long from) {
            int kept = Math.toIntExact(entries.size() - (next - from));
            return new Model(state, List.copyOf(entries.subList(0, kept)), from);
        }

        Model plus(Entry entry) {
            List<String> longer = new ArrayList<>(entries);
            longer.add(text(entry));
            return new Model(state, List.copyOf(longer), next + 1);
        }

        Model reset(long index) {
            return new Model(state, List.of(), index);
        }

        /// Returns the part of the state that counts if there is a snapshot up to `index`.
        Model behind(long index) {
            int size = Math.toIntExact(Math.clamp(next - 1 - index, 0, entries.size()));
            List<String> kept = entries.subList(entries.size() - size, entries.size());
            return new Model(state, List.copyOf(kept), kept.isEmpty() ? index + 1 : next);
        }
    }

    private static String text(Entry entry) {
        return entry.index() + "/" + entry.term() + "/" + entry.kind() + "/"
                + Arrays.hashCode(entry.data()) + "/" + entry.data().length;
    }

    /// One log on one disk, and its possible states after a crash.
    private static final class Run {
        final Random random;
        final SimDisk disk;
        final Seal seal;
        /// The states from the last synced one to the newest, one per record.
        final List<Model> possible = new ArrayList<>();
        Wal wal;
        /// The index up to which a snapshot is durable.
        long snapshot;
        int crashes;

        Run(long seed) throws IOException {
            random = new Random(seed);
            disk = new SimDisk(seed);
            seal = new Seal(new byte[Seal.KEY_BYTES], new Random(seed));
            possible.add(new Model(HardState.START, List.of(), 1));
            wal = Wal.create(disk, seal, SEGMENT_BYTES);
        }

        void round() throws IOException {
            int records = random.nextInt(6);
            for (int i = 0; i < records; i++) {
                record(possible.getLast());
                if (random.nextInt(4) == 0) {
                    wal.maintain();
                }
            }
            wal.sync();
            Model durable = possible.getLast();
            possible.clear();
            possible.add(durable);
            if (random.nextInt(6) == 0) {
                snapshot += random.nextLong(durable.next - snapshot);
                wal.dropBefore(snapshot + 1);
            }
            for (int i = random.nextInt(4); i > 0; i--) {
                wal.maintain();
            }
        }

        private void record(Model now) throws IOException {
            switch (random.nextInt(9)) {
                case 0 -> {
                    HardState newer = new HardState(now.state.term() + 1, random.nextBoolean()
                            ? Optional.empty() : Optional.of(new MemberId(random.nextLong())));
                    possible.add(now.with(newer));
                    wal.saveHardState(newer);
                }
                case 1 -> {
                    long kept = Math.min(4, now.next - snapshot);
                    long from = now.next - random.nextLong(kept);
                    possible.add(now.cut(from));
                    wal.truncateFrom(from);
                }
                case 2 -> {
                    if (random.nextInt(4) == 0) {
                        snapshot = now.next + random.nextInt(3);
                        possible.add(now.reset(snapshot + 1));
                        wal.resetTo(snapshot + 1);
                    }
                }
                default -> {
                    Entry entry = new Entry(now.next, now.state.term(), Entry.Kind.COMMAND,
                            bytes(random.nextInt(4) == 0 ? 3000 : 300));
                    possible.add(now.plus(entry));
                    wal.append(List.of(entry));
                }
            }
        }

        private byte[] bytes(int lengthMax) {
            byte[] bytes = new byte[random.nextInt(lengthMax)];
            random.nextBytes(bytes);
            return bytes;
        }

        void reopen(String when) throws IOException {
            SnapshotMeta newest = new SnapshotMeta(snapshot, 1, new byte[0]);
            Wal.Opened opened = Wal.open(disk, seal, SEGMENT_BYTES, newest);
            List<String> entries = new ArrayList<>();
            opened.recovered().entries().forEach(entry -> entries.add(text(entry)));
            long next = opened.recovered().entries().isEmpty() ? snapshot + 1
                    : opened.recovered().entries().getLast().index() + 1;
            Model found = new Model(opened.recovered().hardState(), entries, next)
                    .behind(snapshot);
            assertTrue(possible.stream().anyMatch(m -> m.behind(snapshot).equals(found)),
                    () -> when + ": found " + found + ", possible were " + possible);
            wal = opened.wal();
            if (wal.outOfSpace().isPresent()) {
                wal.sync();
            }
            possible.clear();
            possible.add(found);
            if (found.entries.isEmpty()) {
                wal.resetTo(found.next);
                wal.sync();
            }
        }

        /// Runs one process: rounds until something fails, then a start
        /// that may be interrupted too.
        void life(String when) throws IOException {
            disk.crashAfter(random.nextInt(60));
            if (random.nextInt(4) == 0) {
                disk.failSyncAfter(random.nextInt(12));
            }
            disk.capacity(random.nextInt(6) == 0
                    ? random.nextInt(8 * SEGMENT_BYTES) : Long.MAX_VALUE);
            try {
                if (crashes > 0) {
                    reopen(when);
                }
                while (true) {
                    round();
                }
            } catch (SimDisk.Crashed cut) {
                crashes++;
            } catch (IOException failed) {
                assertTrue(!(failed instanceof CorruptLogException), () -> when + ": " + failed);
                crashes++;
            }
            if (random.nextInt(3) == 0) {
                disk.kill();
            } else {
                disk.crash();
            }
        }
    }

    /// Starts that were killed or had no room can leave several unused segments.
    @Test void crashWhileUnusedSegmentsAreReleasedLeavesNoGap() throws IOException {
        for (int operations = 0; operations < 20; operations++) {
            Run run = new Run(operations);
            for (long unused = 2; unused <= 4; unused++) {
                run.disk.put(LogReader.name(unused), new byte[SEGMENT_BYTES]);
            }
            run.disk.crashAfter(operations);
            assertThrows(SimDisk.Crashed.class, () -> {
                while (true) {
                    run.reopen("before the crash");
                }
            });
            run.disk.crash();
            run.reopen("after " + operations + " operations");
        }
    }

    @Test void everySyncedRecordSurvivesAnyCrash() throws IOException {
        int crashes = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            Run run = new Run(seed);
            for (int life = 0; life < 8; life++) {
                run.life("seed " + seed + ", life " + life);
            }
            run.disk.capacity(Long.MAX_VALUE);
            run.reopen("seed " + seed + ", at the end");
            crashes += run.crashes;
        }
        assertEquals(8 * SEEDS, crashes, "each life ended as it was to");
    }
}
