package e2e.images;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/// Images that no registry has, on three hosts, each with a Docker engine.
abstract class ImageHosts {
    static final int HOSTS = 3;
    /// The engines of tests copy each layer several times.
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    static TestCluster cluster;

    @BeforeAll static void formSwarm() throws IOException {
        cluster = TestCluster.onEngines(1, 2);
        // A manager that is down offers no image, so none may miss its heartbeats under load.
        cluster.heartbeat("5s");
    }

    @AfterAll static void close() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @AfterEach void removeServices() throws IOException {
        cluster.node(0).swarm("service", "rm", "app").ok();
    }

    /// Waits until the service runs on all hosts, each with this image of the first host. The ids
    /// of an image differ between the kinds of store, its layers do not.
    static void awaitEverywhere(String id) throws IOException {
        Lab.await("all tasks run", PATIENCE, () -> cluster.runningTasks(0).size() == HOSTS);
        for (int host = 0; host < HOSTS; host++) {
            TestEngine engine = cluster.engine(host);
            assertEquals(layers(0, id), layers(host, engine.docker("inspect", "-f", "{{.Image}}",
                    engine.container("app")).ok().text()));
        }
    }

    static String layers(int host, String image) throws IOException {
        return cluster.engine(host).docker("image", "inspect", "-f", "{{.RootFS.Layers}}", image)
                .ok().text();
    }

    static void awaitMessage(String message) throws IOException {
        Lab.await(message, () -> cluster.node(0).swarm("service", "ps", "--no-trunc", "app").ok()
                .out().contains(message));
    }

    /// Changes the queue of the first host's outgoing packets.
    static void queue(String change) throws IOException {
        CommandResult.run("sh", "-c", "tc -n " + cluster.net().name(0) + " qdisc " + change).ok();
    }
}
