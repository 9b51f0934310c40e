package run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Reads processor times from proc(5). An object counts that of one process since it was made.
public final class ProcessorTime {
    /// The length of a clock tick in proc(5).
    private static final long TICK_MS = 10;
    /// The place of utime after the name in `stat`; stime, cutime and cstime follow it.
    private static final int UTIME = 11;

    private final Path process;
    private final long ownMs;
    private final long workNs;

    public ProcessorTime(long pid) throws IOException {
        process = Path.of("/proc", Long.toString(pid));
        ownMs = ownMs(process);
        workNs = workNs();
    }

    public double allMs() throws IOException {
        return ownMs(process) - ownMs;
    }

    /// Returns the time without that of Java's compilers, which depends on the process's age. It is
    /// exact to the nanosecond, but only right while no thread ends.
    public double workMs() throws IOException {
        return (workNs() - workNs) / 1e6;
    }

    private long workNs() throws IOException {
        long ns = 0;
        try (Stream<Path> threads = Files.list(process.resolve("task"))) {
            for (Path thread : threads.toList()) {
                try {
                    ns += Files.readString(thread.resolve("comm")).contains("Compiler") ? 0
                            : Long.parseLong(Files.readString(thread.resolve("schedstat"))
                                    .split(" ")[0]);
                } catch (NoSuchFileException ended) {
                    // The thread has ended since the list was made.
                }
            }
        }
        return ns;
    }

    /// Returns the time that the tests have used: that of all processes of their world, the ended
    /// ones too. Outside a world it is that of this process and its descendants.
    public static long ms() {
        boolean world = "own".equals(System.getenv("SWARM_TEST_WORLD"));
        ProcessHandle top = ProcessHandle.of(1).filter(_ -> world).orElse(ProcessHandle.current());
        return ms(top) + top.descendants().mapToLong(ProcessorTime::ms).sum();
    }

    private static long ms(ProcessHandle process) {
        try {
            Path path = Path.of("/proc", "" + process.pid());
            return ownMs(path) + childrenMs(path);
        } catch (IOException ended) {
            return 0;
        }
    }

    /// Returns the time of the process with this directory in `/proc`.
    public static long ownMs(Path process) throws IOException {
        return userAndSystemMs(process, UTIME);
    }

    /// Returns the time of a process's children that have ended.
    public static long childrenMs(Path process) throws IOException {
        return userAndSystemMs(process, UTIME + 2);
    }

    private static long userAndSystemMs(Path process, int field) throws IOException {
        String stat = Files.readString(process.resolve("stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[field]) + Long.parseLong(fields[field + 1])) * TICK_MS;
    }
}
