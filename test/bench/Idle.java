package bench;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import run.ProcessorTime;

/// The resources of an idle daemon with one service of 10 tasks: installed, and started by `init`.
final class Idle {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private Idle() {
    }

    static String run(RunSize size) throws IOException {
        String engine = TestEngine.address();
        try (Installation installed = Installation.make();
                Containers containers = new Containers(engine);
                Lab lab = Lab.ofContainers(engine)) {
            lab.with(installed.program(), "init", "--advertise-addr", "127.0.0.1").ok();
            lab.docker("service", "create", "-d", "--replicas", "10", "--container-label",
                    Containers.LABEL, "busybox:lab", "sleep", "1d").ok();
            Lab.await("all run", PATIENCE, () -> containers.running().size() == 10);
            Path process = Path.of("/proc", Long.toString(lab.backgroundPid()));
            Lab.pause(Duration.ofSeconds(size.of(20, 0)));
            int watchedSeconds = size.of(60, 1);
            long before = ProcessorTime.ownMs(process);
            Lab.pause(Duration.ofSeconds(watchedSeconds));
            double core = (ProcessorTime.ownMs(process) - before) / 1e3 / watchedSeconds;
            return String.format(Locale.ROOT, "idle daemon, 10 tasks: %.2f %% of a core"
                    + " over %d s, %d MiB resident%n", core * 100, watchedSeconds,
                    residentMiB(lab.backgroundPid()));
        }
    }

    static long residentMiB(long pid) throws IOException {
        return Files.readAllLines(Path.of("/proc", "" + pid, "status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .map(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024)
                .findFirst().orElseThrow();
    }
}
