package e2e.images;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Images that no registry has, on three hosts, each with a Docker engine. The heap of each daemon
/// is smaller than the images.
class ImagesSlow {
    private static final int HOSTS = 3;
    private static final int IMAGE_MB = 70;
    /// The engines of tests copy each layer several times.
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final List<String> SMALL = List.of("sh", "-c",
            "set -- $(echo \"$@\" | sed s/-Xmx256m/-Xmx64m/); exec \"$@\"", "sh");

    private static TestCluster cluster;

    @BeforeAll static void formSwarm() throws IOException {
        cluster = TestCluster.onEngines(1, 2);
        for (int host = 0; host < HOSTS; host++) {
            cluster.node(host).stop();
            cluster.start(host, SMALL);
        }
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
    private static void awaitEverywhere(String id) throws IOException {
        Lab.await("all tasks run", PATIENCE, () -> cluster.runningTasks(0).size() == HOSTS);
        for (int host = 0; host < HOSTS; host++) {
            TestEngine engine = cluster.engine(host);
            assertEquals(layers(0, id), layers(host, engine.docker("inspect", "-f", "{{.Image}}",
                    engine.container("app")).ok().text()));
        }
    }

    private static String layers(int host, String image) throws IOException {
        return cluster.engine(host).docker("image", "inspect", "-f", "{{.RootFS.Layers}}", image)
                .ok().text();
    }

    /// Changes the queue of the first host's outgoing packets.
    private static void queue(String change) throws IOException {
        CommandResult.run("sh", "-c", "tc -n " + cluster.net().name(0) + " qdisc " + change).ok();
    }

    private static void awaitMessage(String message) throws IOException {
        Lab.await(message, () -> cluster.node(0).swarm("service", "ps", "--no-trunc", "app").ok()
                .out().contains(message));
    }

    @Test
    void theImageThatAServiceWasCreatedWithRunsOnAllHosts() throws IOException {
        String id = cluster.engine(0).build("app", IMAGE_MB);
        String other = cluster.engine(1).build("app", 1);
        cluster.node(0).docker("service", "create", "-d", "--name", "app", "--mode", "global",
                "app", "sleep", "100000").ok();
        awaitMessage("image app:latest: receiving from node1");
        awaitEverywhere(id);
        assertEquals(other, cluster.engine(1).docker("images", "-q", "--no-trunc", "app").ok()
                .text(), "the host keeps its own image under the name");
        assertEquals(layers(0, id), layers(2, "app"));
    }

    @Tag("soak")
    @Test
    void aBrokenTransferBeginsAgain() throws IOException {
        String id = cluster.engine(0).build("big", 10);
        queue("add dev eth0 root tbf rate 10mbit burst 64k latency 50ms");
        cluster.node(0).swarm("service", "create", "-d", "--name", "app", "--mode", "global",
                "big", "sleep", "100000").ok();
        awaitMessage("image big:latest: receiving from node1");
        cluster.node(0).kill();
        queue("del dev eth0 root");
        cluster.start(0, SMALL);
        awaitEverywhere(id);
    }
}
