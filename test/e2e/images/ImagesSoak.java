package e2e.images;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Images that are larger than the heap of a daemon, the builds of several managers, and the loss
/// of a sender.
class ImagesSoak extends ImageHosts {
    private static final int IMAGE_MB = 70;
    private static final List<String> SMALL = List.of("sh", "-c",
            "set -- $(echo \"$@\" | sed s/-Xmx256m/-Xmx64m/); exec \"$@\"", "sh");

    @BeforeAll static void shrinkHeaps() throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            cluster.node(host).stop();
            cluster.start(host, SMALL);
        }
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

    /// The second host is a manager too. It has an outdated copy first, and then the latest build.
    @Test
    void anUpdateWithoutADigestRunsTheLatestBuildOfTheManagers() throws IOException {
        Lab first = cluster.node(0);
        String id = cluster.engine(0).build("again", 1);
        first.swarm("service", "create", "-d", "--name", "app", "--mode", "global",
                "--no-resolve-image", "--stop-signal", "KILL", "--update-parallelism", "0",
                "again", "sleep", "100000").ok();
        awaitEverywhere(id);
        first.swarm("node", "promote", "node2").ok();
        try {
            id = cluster.engine(0).build("again", 1);
            force();
            awaitEverywhere(id);

            id = cluster.engine(1).build("again", 1);
            force();
            assertEquals(layers(1, id), layers(2, "again"));

            String received = taggedAt(cluster.engine(2));
            force();
            assertEquals(received, taggedAt(cluster.engine(2)), "a current copy is not sent again");
        } finally {
            first.swarm("node", "demote", "node2").ok();
        }
    }

    /// The third host has named its image last, but has built it first.
    @Test
    void anUpdateNeitherWaitsForAStoppedManagerNorGoesBackToAnOlderBuild() throws IOException {
        Lab first = cluster.node(0);
        String id = cluster.engine(2).build("early", 1);
        cluster.engine(0).build("back", 1);
        cluster.engine(2).docker("tag", "early", "back").ok();
        first.swarm("node", "promote", "node2", "node3").ok();
        Lab.await("three managers", () ->
                first.swarm("node", "ls").out().split("Reachable", -1).length == 3);
        first.swarm("service", "create", "-d", "--name", "app", "--no-resolve-image",
                "--constraint", "node.hostname==node2", "--stop-signal", "KILL",
                "back", "sleep", "100000").ok();
        Lab.await("the task runs", () -> cluster.runningTasks(0).size() == 1);
        cluster.node(2).stop();
        try {
            String warnings = force();
            assertAll(() -> assertEquals(layers(2, id), layers(1, "back")),
                    () -> assertTrue(warnings.contains("not available (node3)"), warnings),
                    () -> assertNotEquals("down", stateOfThird()));
        } finally {
            cluster.start(2, SMALL);
            Lab.await("the managers are back", () -> stateOfThird().equals("ready")
                    && first.swarm("node", "ls").out().split("Reachable", -1).length == 3);
            first.swarm("node", "demote", "node3", "node2").ok();
        }
    }

    private static String stateOfThird() throws IOException {
        return cluster.node(0).docker("node", "inspect", "-f", "{{.Status.State}}", "node3").ok()
                .text();
    }

    /// Returns the warnings.
    private static String force() throws IOException {
        return cluster.node(0)
                .swarm("service", "update", "--force", "--update-monitor", "1ms", "app").ok().err();
    }

    private static String taggedAt(TestEngine engine) throws IOException {
        return engine.docker("inspect", "-f", "{{.Metadata.LastTagTime}}", "again").ok().text();
    }
}
