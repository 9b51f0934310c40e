package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Networks are connected and pruned, and a stack uses one.
class OverlaySoak extends OverlayHosts {
    private static final String STACK = """
            version: "3.8"
            services:
              server:
                image: busybox:lab
                command: sh -c 'mkdir /www; cat /page /run/secrets/word >/www/index.html;
                  echo $$VERSION >>/www/index.html; exec httpd -f -h /www'
                environment: [VERSION=%s]
                networks: [inner]
                ports: ["8099:80"]
                configs: [page]
                secrets: [word]
                stop_grace_period: 1s
              client:
                image: busybox:lab
                command: sleep 100000
                networks: [inner]
                stop_grace_period: 1s
            configs: {page: {file: ./page}}
            secrets: {word: {file: ./word}}
            networks: {inner: {}}
            """;

    /// Docker Compose does this for a container on several networks, unless the engine is new.
    @Order(1)
    @Test void containerOnOneNetworkCanBeConnectedToAnother() throws IOException {
        Lab worker = cluster.node(2);
        docker("network", "create", "-d", "overlay", "--attachable", "side").ok();
        docker("run", "-d", "--name", "peer", "--network", "side", "busybox:lab", "sleep",
                "100000").ok();
        worker.docker("create", "--name", "both", "--network", "front", "busybox:lab", "sleep",
                "100000").ok();
        worker.docker("network", "connect", "--alias", "www", "side", "both").ok();
        worker.docker("start", "both").ok();
        assertEquals(0, worker.docker("exec", "both", "wget", "-q", "-O", "-", "http://web/")
                .status());
        assertEquals(0, worker.docker("exec", "both", "ping", "-c1", "-W2", "peer").status());
        for (String name : List.of("both", "www")) {
            assertEquals(0, docker("exec", "peer", "ping", "-c1", "-W2", name).status(), name);
        }
        assertTrue(worker.docker("network", "connect", "side", "both").err()
                .contains("already exists"));
        assertEquals(0, docker("exec", "peer", "ping", "-c1", "-W2", "both").status());
        worker.docker("rm", "-f", "both").ok();
        docker("rm", "-f", "peer").ok();
        Lab.await("nobody uses the network", () ->
                docker("network", "rm", "side").status() == 0);
    }

    @Order(2)
    @Test void onlyUnusedNetworksArePruned() throws IOException {
        Lab worker = cluster.node(2);
        docker("network", "create", "-d", "overlay", "unused").ok();
        docker("network", "create", "-d", "overlay", "--attachable", "--subnet", "10.50.0.0/24",
                "alone").ok();
        worker.docker("create", "--name", "later", "--network", "alone", "--ip", "10.50.0.77",
                "busybox:lab", "hostname", "-i").ok();
        for (Lab node : List.of(cluster.node(0), worker)) {
            node.docker("network", "create", "own").ok();
        }
        assertEquals("Deleted Networks:\nown",
                worker.docker("network", "prune", "-f").ok().text());
        assertEquals("Deleted Networks:\nunused\nown",
                docker("network", "prune", "-f").ok().text());
        assertEquals(List.of("alone", "back", "front", "ingress"), overlays(cluster.node(0)));
        assertEquals("10.50.0.77", worker.docker("start", "-a", "later").ok().text());
        worker.docker("rm", "later").ok();
        Lab.await("nobody uses the network", () ->
                docker("network", "rm", "alone").status() == 0);
    }

    @Order(3)
    @Test void stackIsDeployedUpdatedRolledBackAndRemoved(@TempDir Path files) throws IOException {
        Files.writeString(files.resolve("page"), "config ");
        Files.writeString(files.resolve("word"), "secret ");
        for (int version : new int[] {1, 2}) {
            Files.writeString(files.resolve("stack.yml"), STACK.formatted(version));
            docker("stack", "deploy", "--resolve-image", "never", "-c",
                    files.resolve("stack.yml").toString(), "demo").ok();
            awaitAnswer("config secret " + version);
        }
        docker("service", "rollback", "-d", "demo_server").ok();
        awaitAnswer("config secret 1");
        docker("stack", "rm", "demo").ok();
        Lab.await("nothing is left of the stack", () -> List.of("service", "secret", "config",
                "network").stream().allMatch(kind -> list(kind).isEmpty()));
    }

    /// Waits until the stack's server gives this answer on the published port of each host, and to
    /// a client on its network.
    private static void awaitAnswer(String text) throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            int each = host;
            Lab.await("host " + host + " answers " + text, () -> on(each,
                    "busybox wget -q -O - http://127.0.0.1:8099/ || true").equals(text));
        }
        Lab.await("the client is answered", () -> {
            int host = host("demo_client");
            return runs(host, "demo_client") && exec(host, "demo_client", "timeout", "5", "wget",
                    "-q", "-O", "-", "http://server/").text().equals(text);
        });
    }

    private static List<String> list(String kind) {
        try {
            return docker(kind, "ls", "-q", "--filter", "label=com.docker.stack.namespace=demo")
                    .ok().lines();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
