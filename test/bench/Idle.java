package bench;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// The resources of an idle host with one service of 10 tasks. The daemon is installed, and started
/// by `init`.
final class Idle {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private Idle() {
    }

    static String run(RunSize size) throws IOException {
        try (Installation installed = Installation.make();
                TestEngine engine = TestEngine.start();
                Containers containers = new Containers(engine.host());
                Lab lab = Lab.ofContainers(engine.host())) {
            lab.with(installed.program(), "init", "--advertise-addr", "127.0.0.1").ok();
            lab.docker("service", "create", "-d", "--replicas", "10", "--container-label",
                    Containers.LABEL, "busybox:lab", "sleep", "1d").ok();
            Lab.await("all run", PATIENCE, () -> containers.running().size() == 10);
            HostUsage host = new HostUsage(List.of(lab.backgroundPid(), engine.pid()));
            Lab.pause(Duration.ofSeconds(size.of(20, 0)));
            int watchedSeconds = size.of(60, 1);
            double beforeMs = host.processorMs();
            Lab.pause(Duration.ofSeconds(watchedSeconds));
            return String.format(Locale.ROOT, "idle daemon and engine, 10 tasks: %.1f ms of CPU a "
                    + "second, %.0f MiB resident, %d of them the daemon's%n",
                    (host.processorMs() - beforeMs) / watchedSeconds, host.residentMiB(),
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
