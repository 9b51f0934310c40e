package bench;

import e2e.ApiClient;
import e2e.Lab;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// The time of the installed `swarm status` on one manager, which is drained. Each service has ten
/// tasks, which wait, so each is reported as a problem.
final class SiteStatus {
    private static final int REPLICAS = 10;
    private static final int CALLS = 5;

    private SiteStatus() {
    }

    static String run(Installation installed, int services) throws IOException {
        try (Lab lab = Lab.ofProcesses(); ApiClient api = new ApiClient(lab)) {
            lab.startProgram(List.of(installed.program(), "daemon", "--engine", "none")).init();
            Site.at(api).setAvailability(api.list("/nodes").getFirst().str("ID"), "drain");
            for (int i = 0; i < services; i++) {
                api.ask("POST", "/services/create", """
                        {"Name":"app%d","TaskTemplate":{"ContainerSpec":{"Image":"none"}},
                        "Mode":{"Replicated":{"Replicas":%d}}}""".formatted(i, REPLICAS)).ok();
            }
            Samples ms = new Samples();
            for (int call = 0; call < CALLS; call++) {
                Lab.pause(Duration.ofSeconds(1));
                long begun = System.nanoTime();
                lab.with(installed.program(), "status").ok();
                ms.add((System.nanoTime() - begun) / 1e6);
            }
            return String.format(Locale.ROOT, "status of %d services, %d tasks: %.0f ms (%.0f to "
                    + "%.0f)%n", services, services * REPLICAS, ms.median(), ms.quantile(0),
                    ms.quantile(1));
        }
    }
}
