package bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;

/// The processor time that a process has used since this object was made.
final class ProcessorTime {
    private final Path process;
    private final long ticks;
    private final long workNs;

    ProcessorTime(long pid) throws IOException {
        process = Path.of("/proc", Long.toString(pid));
        ticks = Idle.ticks(process, 14);
        workNs = workNs();
    }

    double allMs() throws IOException {
        return (Idle.ticks(process, 14) - ticks) * 1_000 / Idle.TICKS_PER_SECOND;
    }

    /// Returns the time without that of Java's compilers, which depends on the process's age. It is
    /// exact to the nanosecond, but only right while no thread ends.
    double workMs() throws IOException {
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
}
