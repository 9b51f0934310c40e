package bench;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The time until an image that only one host has runs on all hosts, compared with
/// `docker save | docker load` from this host to each of the others at the same time. The copies by
/// hand use no network and start no container.
final class ImagesBench {
    private static final String IMAGE = "bench";
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    /// Removes the flag with which tests start faster, so that the compiler is the one of users.
    private static final List<String> AS_INSTALLED = List.of("sh", "-c",
            "set -- $(echo \"$@\" | sed s/-XX:TieredStopAtLevel=1//); exec \"$@\"", "sh");

    private final TestCluster cluster;
    private final int hosts;
    private final Duration patience;

    private ImagesBench(TestCluster cluster, int hosts, RunSize size) {
        this.patience = size.patience(PATIENCE);
        this.cluster = cluster;
        this.hosts = hosts;
    }

    static String run(RunSize size) throws IOException {
        int others = size.of(4, 1);
        int mb = size.of(200, 1);
        try (TestCluster cluster = TestCluster.onEngines(1, others)) {
            cluster.engine(0).build(IMAGE, mb);
            for (int host = 0; host <= others; host++) {
                cluster.node(host).stop();
                cluster.start(host, AS_INSTALLED);
            }
            ImagesBench bench = new ImagesBench(cluster, others + 1, size);
            return new Comparison("an image of " + mb + " MB from one host to " + others
                    + " others", "ms", size.of(3, 1)).run(List.of(
                            new Variant("docker save | docker load", bench::byHand),
                            new Variant("service create --mode global", bench::service)));
        }
    }

    private double byHand() throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "from=$1; shift; for to; do "
                + "docker -H $from save " + IMAGE + " | docker -H $to load & done; wait", "sh"));
        for (int host = 0; host < hosts; host++) {
            command.add(cluster.engine(host).host());
        }
        double ms = Variant.timed("", () -> CommandResult.run(Map.of(), command).ok()).run().take();
        removeCopies();
        return ms;
    }

    private double service() throws IOException {
        double ms = Variant.timed("", () -> {
            cluster.node(0).docker("service", "create", "-d", "--name", "everywhere", "--mode",
                    "global", "--stop-signal", "KILL", IMAGE, "sleep", "1d").ok();
            Lab.await("all tasks run", patience, () -> cluster.runningTasks(0).size() == hosts);
        }).run().take();
        cluster.node(0).docker("service", "rm", "everywhere").ok();
        removeCopies();
        return ms;
    }

    /// Waits for the end of all containers, because they use the image.
    private void removeCopies() throws IOException {
        for (int host = 1; host < hosts; host++) {
            TestEngine engine = cluster.engine(host);
            Lab.await("all containers are gone", patience,
                    () -> engine.docker("ps", "-aq").ok().text().isEmpty());
            engine.docker("rmi", IMAGE).ok();
        }
    }
}
