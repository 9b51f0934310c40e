package swarm.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The heap and the open files that this process may use.
public final class ProcessLimits {
    private ProcessLimits() { }

    public static long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /// Returns the limit of open files, or `assumed` if it cannot be read.
    public static long files(long assumed) {
        try {
            return Files.readAllLines(Path.of("/proc/self/limits")).stream()
                    .filter(line -> line.matches("Max open files +\\d+ .*"))
                    .map(line -> Long.valueOf(line.split(" +")[3])).findAny().orElse(assumed);
        } catch (IOException noProc) {
            return assumed;
        }
    }
}
