package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.http.Endpoint;
import swarm.io.engine.docker.DockerApi;
import swarm.io.engine.docker.EngineBridge;

/// A daemon whose engine is behind [Docker29].
class Docker29Slow {
    @TempDir
    private static Path dir;
    private static TestNetwork net;
    private static TestEngine engine;
    private static Docker29 proxy;
    private static Lab lab;

    @BeforeAll static void start() throws IOException {
        net = TestNetwork.of(1);
        engine = TestEngine.start(net, 0);
        proxy = new Docker29(engine.host(), dir.resolve("s"));
        lab = Lab.ofContainers("unix://" + dir.resolve("s"));
        lab.start(net.on(0)).swarm("init", "--advertise-addr", net.address(0)).ok();
        engine.docker("network", "create", "--config-only", "-o", "parent=eth0", "--subnet",
                "192.0.2.0/24", "--gateway", "192.0.2.7", "--ip-range", "192.0.2.32/32", "home")
                .ok();
        ask("POST", "/networks/create", "{\"Name\":\"lan\",\"Driver\":\"macvlan\",\"Scope\":"
                + "\"swarm\",\"ConfigFrom\":{\"Network\":\"home\"}}");
        lab.swarm("service", "create", "--name", "web", "--network", "lan", "--stop-grace-period",
                "0s", "busybox:lab", "sleep", "1000").ok();
    }

    @AfterAll static void stop() throws IOException, InterruptedException {
        lab.close();
        proxy.stop();
        engine.close();
        net.close();
    }

    @Test void macvlanTaskHasTheRangeAndTheGatewayOfItsNode() throws IOException {
        String routes = engine.docker("exec", engine.container("web"), "ip", "route").ok().text();
        assertTrue(routes.contains("default via 192.0.2.7") && routes.contains("src 192.0.2.32"),
                routes);
        assertEquals("lan", engine.docker("network", "ls", "-f", "driver=macvlan", "--format",
                "{{.Name}}").ok().text());
    }

    @Test void mistypedNetworkIsRefused() throws IOException {
        CommandResult result = lab.swarm("service", "create", "-d", "--replicas", "0", "--network",
                "lna", "busybox:lab");
        assertTrue(result.err().contains("network lna not found"), result.err());
    }

    @Test void digestIsRecorded() throws IOException {
        Files.writeString(dir.resolve("config.json"),
                "{\"auths\":{\"r.example\":{\"auth\":\"dXNlcjpwYXNz\"}}}");
        lab.shell("export DOCKER_CONFIG=" + dir + "; swarm service create -d --name far "
                + "--replicas 0 --with-registry-auth r.example/far:1").ok();
        assertTrue(ask("GET", "/services/far", "").contains(Docker29.DIGEST));
    }

    @Test void olderClientGetsTheEventsOfContainers() throws IOException {
        assertTrue(ask("GET", "/v1.41/events?since=1&until=" + (Instant.now().getEpochSecond() + 1),
                "").contains("\"Type\":\"container\""));
    }

    @Test void taskFilterTakesDigits() throws IOException {
        String list = "/containers/json?filters=%7B%22is-task%22:%5B%22";
        assertTrue(ask("GET", list + "1%22%5D%7D", "").contains("/web.1"));
        assertEquals("[]", ask("GET", list + "0%22%5D%7D", "").strip());
    }

    @Test void firewallBackendIsFound() throws IOException {
        DockerApi api = new DockerApi(Endpoint.unix(dir.resolve("s").toString()));
        proxy.firewall = "nftables";
        assertTrue(EngineBridge.of(api).orElseThrow().nftables());
        proxy.firewall = "iptables";
        assertFalse(EngineBridge.of(api).orElseThrow().nftables());
    }

    private static String ask(String method, String target, String body) throws IOException {
        try (ApiClient client = new ApiClient(lab)) {
            return client.ask(method, target, body).ok().text();
        }
    }
}
