package swarm.io.disk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.raft.Entry;
import swarm.core.raft.HardState;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;

/// Reads a whole log: joins its segments and replays their records.
///
/// Each segment begins with the number of the previous segment and the number of valid
/// records in it. Thus the newest segment in use leads back to the oldest one that is kept.
/// Segments outside this chain were abandoned after a crash. `SegmentScan` checks each
/// segment; `Wal` writes the log.
///
/// Invariants: changes nothing on the disk.
/// Source: Raft §5.3 and §7 for the log and its compaction.
final class LogReader {
    private static final String PREFIX = "log-";
    /// Precedes the name of the newest segment in use, as the name of an empty file.
    static final String NEWEST = "newest-";
    private static final int NAME_DIGITS = 16;

    /// The segments, oldest first.
    private final List<SegmentScan.Segment> segments;
    private final List<Entry> entries = new ArrayList<>();
    private final LogState state;
    /// Whether the segment after the newest exists and is filled with zeros.
    private final boolean prepared;

    /// The point from which a writer continues. It writes `head` and then the records
    /// `copied` to the segment `next`.
    record ResumePoint(LogRecord.Head head, List<LogRecord> copied, LogState state,
            PlannedSegment next) {
        /// Returns the start of a new log.
        static ResumePoint empty() {
            LogRecord.Head first = new LogRecord.Head(0, 0, 0, HardState.START, 1);
            return new ResumePoint(first, List.of(), new LogState(HardState.START, 1),
                    new PlannedSegment(1, 0, false));
        }
    }

    /// The next segment to write. `fileBytesMin` is the size of the segment that is copied into it.
    /// If `prepared` is true, the file exists and is filled with zeros.
    record PlannedSegment(long number, int fileBytesMin, boolean prepared) {}

    private LogReader(List<SegmentScan.Segment> segments, boolean prepared) {
        this.segments = segments;
        this.prepared = prepared;
        LogRecord.Head oldest = segments.getFirst().head();
        this.state = new LogState(oldest.state(), oldest.next());
    }

    /// Returns the name of a segment's file.
    static String name(long number) {
        return PREFIX + HexFormat.of().toHexDigits(number);
    }

    /// Returns the number in the name of a segment's file, or empty if the name is another file's.
    static Optional<Long> number(String name) {
        return name.startsWith(PREFIX) && name.length() == PREFIX.length() + NAME_DIGITS
                ? Optional.of(HexFormat.fromHexDigitsToLong(name, PREFIX.length(), name.length()))
                : Optional.empty();
    }

    /// Reads the log that belongs to `snapshot`. Returns empty if no log was ever started.
    static Optional<LogReader> read(Disk disk, Seal seal, SnapshotMeta snapshot)
            throws IOException {
        TreeSet<Long> numbers = new TreeSet<>();
        for (String name : disk.list()) {
            number(name).ifPresent(numbers::add);
        }
        TreeMap<Long, Integer> unused = new TreeMap<>();
        for (long number : numbers.descendingSet()) {
            switch (SegmentScan.newest(disk, seal, number)) {
                case SegmentScan.Unused found -> unused.put(number, found.fileBytes());
                case SegmentScan.TornAtStart torn -> { }
                case SegmentScan.Segment newest -> {
                    refuseGapAfter(number, numbers, disk);
                    boolean prepared = unused.getOrDefault(number + 1, 0) == newest.fileBytes();
                    LogReader chain = new LogReader(back(disk, seal, numbers, newest), prepared);
                    chain.replay(disk, snapshot);
                    return Optional.of(chain);
                }
            }
        }
        return Optional.empty();
    }

    /// Throws if a number is missing between the newest segment found and a prepared or marked one.
    /// No crash leaves such a gap: a file gets its name only after the one before it, and `Wal`
    /// releases files from the highest number down.
    private static void refuseGapAfter(long newest, TreeSet<Long> numbers, Disk disk)
            throws IOException {
        long marked = mark(disk).flatMap(name -> number(name.substring(NEWEST.length())))
                .orElse(0L);
        for (long number = Math.max(numbers.last(), marked); number > newest; number--) {
            if (!numbers.contains(number)) {
                throw new CorruptLogException(disk.pathOf(name(number)),
                        "the newest segment of the log is missing");
            }
        }
    }

    /// Returns the name of the file that marks the newest segment. It may lag behind.
    static Optional<String> mark(Disk disk) throws IOException {
        return disk.list().stream().filter(name -> name.startsWith(NEWEST)).findFirst();
    }

    private static List<SegmentScan.Segment> back(Disk disk, Seal seal, TreeSet<Long> numbers,
            SegmentScan.Segment newest) throws IOException {
        List<SegmentScan.Segment> segments = new ArrayList<>(List.of(newest));
        LogRecord.Head head = newest.head();
        while (numbers.contains(head.previous())) {
            SegmentScan.Segment older =
                    SegmentScan.older(disk, seal, head.previous(), head.previousRecords());
            segments.addFirst(older);
            head = older.head();
        }
        return segments;
    }

    private void replay(Disk disk, SnapshotMeta snapshot) throws CorruptLogException {
        for (SegmentScan.Segment segment : segments) {
            String place = disk.pathOf(name(segment.number()));
            state.begin(segment.number());
            take(place, segment.head());
            for (LogRecord unit : segment.records()) {
                take(place, unit);
            }
        }
        if (state.first() > snapshot.index() + 1) {
            throw new CorruptLogException(disk.pathOf(name(segments.getFirst().number())),
                    "the log begins"
                    + " with entry " + state.first() + " and the newest snapshot ends with entry "
                    + snapshot.index() + ", so there is a gap: a segment or a snapshot is missing");
        }
    }

    private void take(String place, LogRecord unit) throws CorruptLogException {
        Optional<String> problem = state.apply(unit);
        if (problem.isPresent()) {
            throw new CorruptLogException(place, problem.get());
        }
        switch (unit) {
            case LogRecord.Added added -> entries.add(added.entry());
            case LogRecord.Cut cut -> forgetFrom(cut.from());
            case LogRecord.Reset reset -> entries.clear();
            case LogRecord.Head head -> { }
            case LogRecord.State hardState -> { }
        }
    }

    private void forgetFrom(long index) {
        while (!entries.isEmpty() && entries.getLast().index() >= index) {
            entries.removeLast();
        }
    }

    /// Returns the point from which a writer continues. Call `recovered` first.
    ResumePoint start() {
        SegmentScan.Segment newest = segments.getLast();
        state.abandonNewest(newest.head());
        return new ResumePoint(newest.head(), newest.records(), state,
                new PlannedSegment(newest.number() + 1, newest.fileBytes(), prepared));
    }

    /// Returns the recovered state. Must be called before `start`.
    RecoveredState recovered(SnapshotMeta snapshot) {
        return new RecoveredState(state.hardState(), snapshot, entries);
    }
}
