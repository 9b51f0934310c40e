package bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import run.ProcessorTime;

/// The memory and processor time of a host's daemons and of the programs that they start. Ours
/// needs an engine, so the engine counts on both sides of a comparison. Containers and their shims
/// are not the engine's children, and count on neither.
record HostUsage(List<Long> daemons) {
    double processorMs() throws IOException {
        long ms = 0;
        for (Path process : processes()) {
            try {
                ms += ProcessorTime.ownMs(process) + ProcessorTime.childrenMs(process);
            } catch (IOException unreadable) {
                throwUnlessEnded(process, unreadable);
            }
        }
        return ms;
    }

    double residentMiB() throws IOException {
        return sumMiB("VmRSS:");
    }

    /// Returns the resident memory without the pages of files, which the kernel may drop.
    double anonymousMiB() throws IOException {
        return sumMiB("RssAnon:");
    }

    private double sumMiB(String field) throws IOException {
        long kib = 0;
        for (Path process : processes()) {
            try {
                kib += statusKiB(process, field);
            } catch (IOException unreadable) {
                throwUnlessEnded(process, unreadable);
            }
        }
        return kib / 1024.0;
    }

    /// Returns the resident memory of one process alone.
    static long residentMiB(long pid) throws IOException {
        return statusKiB(Path.of("/proc/" + pid), "VmRSS:") / 1024;
    }

    private static long statusKiB(Path process, String field) throws IOException {
        return Files.readAllLines(process.resolve("status")).stream()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", ""))).sum();
    }

    private static void throwUnlessEnded(Path process, IOException unreadable) throws IOException {
        if (Files.exists(process)) {
            throw unreadable;
        }
    }

    private List<Path> processes() {
        return daemons.stream().map(pid -> ProcessHandle.of(pid).orElseThrow())
                .flatMap(daemon -> Stream.concat(Stream.of(daemon), daemon.descendants()))
                .map(process -> Path.of("/proc/" + process.pid())).toList();
    }
}
