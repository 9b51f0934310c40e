package e2e.images;

import e2e.CommandResult;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The transfer of an image survives the loss of its sender.
class ImagesSoak extends ImageHosts {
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

    /// Changes the queue of the first host's outgoing packets.
    private static void queue(String change) throws IOException {
        CommandResult.run("sh", "-c", "tc -n " + cluster.net().name(0) + " qdisc " + change).ok();
    }
}
