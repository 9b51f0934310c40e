package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.Scrape;
import e2e.TestCluster;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import run.TestPaths;
import swarm.http.Endpoint;
import swarm.json.Json;

/// A real Prometheus scrapes three managers, with the rules of `examples/alerts.yml`. Only their
/// waiting times are shortened.
///
/// Needs the programs of Debian's package `prometheus`, not its service.
class PrometheusSoak {
    private static final Path RULES = TestPaths.dir().resolveSibling("examples/alerts.yml");
    private static final String SETTINGS = """
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: [alerts.yml]
            scrape_configs:
              - job_name: swarm
                static_configs:
                  - targets: ['127.0.0.1:%d', '127.0.0.1:%d', '127.0.0.1:%d']
            """;

    private ApiClient prometheus;

    @Test
    void rulesFireForALostNodeAFailingServiceAndALostQuorumAndAreSilentOtherwise()
            throws IOException {
        TestEngine.need(CommandResult.run("sh", "-c", "command -v prometheus promtool")
                .status() == 0, "this needs Debian's package prometheus");
        CommandResult.run("promtool", "check", "rules", "--lint-fatal", RULES.toString()).ok();
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            List<Integer> ports = new ArrayList<>();
            for (int node = 0; node < 3; node++) {
                ports.add(MetricsSlow.restartWithMetrics(cluster, node));
            }
            cluster.awaitStates(TreeMap::new);
            cluster.createWeb(0);
            cluster.node(0).swarm("service", "create", "--name", "job", "--mode", "replicated-job",
                    "x", "true").ok();
            Process server = start(cluster.node(0).dir(), ports);
            try (ApiClient _ = prometheus) {
                Lab.await("all are scraped", () -> query("up==1").size() == 3);
                fail(cluster, ports);
            } finally {
                CommandResult.await(server.destroyForcibly(), Lab.PATIENCE_S);
            }
        }
    }

    private void fail(TestCluster cluster, List<Integer> ports) throws IOException {
        Lab manager = cluster.node(0);
        awaitAlerts();
        manager.swarm("service", "create", "--detach", "--name", "bad", "--restart-delay", "500ms",
                "x", "false").ok();
        Lab.await("it fails", () -> alerts().contains("SwarmServiceFailing bad"));
        manager.swarm("service", "update", "--detach", "--env-add", "A=1", "bad").ok();
        Lab.await("it pauses", () -> alerts().contains("SwarmUpdatePaused bad"));
        assertTrue(alerts().stream().allMatch(alert -> alert.endsWith(" bad")), "" + alerts());
        for (int port : ports) {
            Path metrics = Files.writeString(manager.dir().resolve("m"), Scrape.of(port).body());
            manager.shell("promtool check metrics < " + metrics).ok();
        }
        manager.swarm("service", "rm", "bad").ok();
        awaitAlerts();
        manager.swarm("service", "create", "--detach", "--name", "homeless", "--constraint",
                "node.hostname==none", "x", "true").ok();
        awaitAlerts("SwarmServiceLacksTasks homeless");
        manager.swarm("service", "rm", "homeless").ok();

        cluster.node(3).kill();
        awaitAlerts("SwarmNodeLost node4");
        cluster.start(3);
        awaitAlerts();

        cluster.node(1).kill();
        cluster.node(2).kill();
        awaitAlerts("SwarmQuorumLost ");
        assertEquals(1, query("swarm_manager_quorum==0").size());
        cluster.start(1, List.of("env", "SWARM_METRICS_ADDR=127.0.0.1:" + ports.get(1)));
        awaitAlerts("SwarmNodeLost node3");
    }

    private Process start(Path dir, List<Integer> ports) throws IOException {
        Files.writeString(dir.resolve("alerts.yml"),
                Files.readString(RULES).replaceAll("for: \\w+", "for: 2s"));
        Files.writeString(dir.resolve("prometheus.yml"), SETTINGS.formatted(ports.toArray()));
        String address = "127.0.0.1:" + Lab.freePort();
        Path log = dir.resolve("prometheus.log");
        Process server = new ProcessBuilder("prometheus", "--config.file=prometheus.yml",
                "--storage.tsdb.path=data", "--web.listen-address=" + address)
                .directory(dir.toFile()).redirectErrorStream(true).redirectOutput(log.toFile())
                .start();
        Lab.await("Prometheus runs", () -> Files.readString(log).contains("Server is ready"));
        prometheus = new ApiClient(Endpoint.parse("tcp://" + address));
        return server;
    }

    /// Waits until exactly these alerts fire, and no other one is about to.
    private void awaitAlerts(String... expected) throws IOException {
        Lab.await(List.of(expected) + " fire", () -> alerts().equals(List.of(expected))
                && query("ALERTS").size() == expected.length);
    }

    /// Returns the alerts that fire, each with its node or service.
    private List<String> alerts() throws IOException {
        return query("ALERTS").stream().filter(alert -> alert.str("alertstate").equals("firing"))
                .map(alert -> alert.str("alertname") + " " + alert.str("node")
                        + alert.str("service")).toList();
    }

    /// Returns the labels of each result.
    private List<Json.Obj> query(String expression) throws IOException {
        return prometheus.read("/api/v1/query?query=" + expression).ok().json().asObj().obj("data")
                .arr("result").stream().map(result -> result.asObj().obj("metric")).toList();
    }
}
