package e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// An upgrade by `cp new.jar swarm.jar`: the file that running daemons were started from has other
/// bytes from then on.
class JarSoak {
    /// Three managers that run from a copy of the jar, which is then overwritten in place.
    private static TestCluster overwritten() throws IOException {
        String built = TestPaths.jar();
        Path dir = TempDirectory.make("swj");
        Path copy = Files.copy(Path.of(built), dir.resolve("swarm.jar"));
        try {
            TestCluster cluster = TestCluster.of(3, copy.toString());
            Lab.await("all have read their jar", () -> {
                boolean ready = true;
                for (int i = 0; i < 3; i++) {
                    ready &= cluster.node(i).logText().contains("swarm daemon ready");
                }
                return ready;
            });
            Files.write(copy, new byte[(int) Files.size(copy)]);
            for (int i = 0; i < 3; i++) {
                cluster.node(i).install(built);
            }
            return cluster;
        } finally {
            TempDirectory.remove(dir);
        }
    }

    @Test
    void managersContinueWhenTheirJarIsOverwritten() throws IOException {
        try (TestCluster cluster = overwritten()) {
            cluster.node(0).kill();
            int leader = cluster.awaitOtherLeader(1, 0);
            int last = 3 - leader;
            try (ApiClient api = new ApiClient(cluster.node(leader))) {
                serveAll(api);
            }
            cluster.node(leader).kill();
            cluster.node(last).swarm("init", "--force-new-cluster").ok();
            try (ApiClient api = new ApiClient(cluster.node(last))) {
                serveAll(api);
            }
            Lab lab = cluster.node(last);
            lab.swarm("service", "create", "--name", "web", "x", "sh", "-c",
                    "echo hello; sleep 1000001").ok();
            Lab.await("the task's output is shown", () ->
                    lab.swarm("service", "logs", "web").ok().out().contains("hello"));
            lab.swarm("ca", "--rotate", "--detach").ok();
            lab.swarm("service", "rm", "web").ok();
            lab.swarm("leave", "--force").ok();
            assertEquals(0, lab.stop());
            assertFalse(lab.logText().contains("NoClassDefFoundError"), lab.logText());
        }
    }

    /// Reads of every kind, and a write of every kind of object.
    private static void serveAll(ApiClient api) throws IOException {
        for (String target : List.of("/_ping", "/version", "/info", "/swarm", "/swarm/unlockkey",
                "/nodes", "/services", "/tasks", "/secrets", "/configs",
                "/events?since=0&until=1")) {
            ApiClient.Response response = api.read(target);
            assertTrue(response.status() < 300, target + ": " + response);
        }
        assertEquals(404, api.read("/services/none").status());
        for (String kind : List.of("secrets", "configs")) {
            api.ask("POST", "/" + kind + "/create", "{\"Name\":\"a\",\"Data\":\"YQ==\"}").ok();
            api.ask("DELETE", "/" + kind + "/a", "").ok();
        }
        api.ask("POST", "/services/create", "{\"Name\":\"s\",\"TaskTemplate\":{\"ContainerSpec\":"
                + "{\"Image\":\"x\",\"Command\":[\"true\"]}},\"Mode\":{\"ReplicatedJob\":{}}}")
                .ok();
        api.ask("DELETE", "/services/s", "").ok();
    }
}
