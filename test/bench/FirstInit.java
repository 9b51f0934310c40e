package bench;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import run.ProcessorTime;

/// The first `docker swarm init` of an installed daemon that has just been started, compared with
/// the same command to an engine that has Docker's own swarm.
final class FirstInit {
    /// The daemon's processor time since its start, in seconds.
    private final Samples processor = new Samples();

    private FirstInit() {
    }

    static String run(Installation installed, RunSize size) throws IOException {
        FirstInit bench = new FirstInit();
        try (TestEngine engine = TestEngine.startForSwarm()) {
            String text = new Comparison("first init (goal: ratio 1.5)", "ms", size.of(10, 1)).run(
                    List.of(new Variant("docker swarm init, to dockerd", () -> docker(engine)),
                            new Variant("the same to a new swarm daemon",
                                    () -> bench.ours(installed, engine))));
            return text + String.format(Locale.ROOT, "  the daemon's processor time from its start"
                    + " to the end of init: %.2f s (goal 0.60)%n", bench.processor.median());
        }
    }

    private static double docker(TestEngine engine) throws IOException {
        double ms = Variant.timed("", () -> engine.docker("swarm", "init", "--advertise-addr",
                "127.0.0.1").ok()).run().take();
        engine.docker("swarm", "leave", "--force").ok();
        return ms;
    }

    private double ours(Installation installed, TestEngine engine) throws IOException {
        try (Lab lab = Lab.ofContainers(engine.host())) {
            lab.with("sh", "-c", installed.program() + " daemon --data-dir " + lab.state()
                    + " >/dev/null 2>&1 &").ok();
            Lab.await("the daemon answers", () -> lab.docker("version").status() == 0);
            double ms = Variant.timed("", () -> lab.docker("swarm", "init", "--advertise-addr",
                    "127.0.0.1").ok()).run().take();
            processor.add(ProcessorTime.ownMs(Path.of("/proc", "" + lab.backgroundPid())) / 1e3);
            return ms;
        }
    }
}
