package e2e.images;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// An image that no registry has reaches all hosts. `ImagesSoak` has a large one.
class ImagesSlow extends ImageHosts {
    /// The first host's link is narrow until the transfer has been seen.
    @Test
    void theImageThatAServiceWasCreatedWithRunsOnAllHosts() throws IOException {
        String id = cluster.engine(0).build("app", 1);
        String other = cluster.engine(1).build("app", 1);
        queue("add dev eth0 root tbf rate 1mbit burst 64k latency 50ms");
        cluster.node(0).docker("service", "create", "-d", "--name", "app", "--mode", "global",
                "app", "sleep", "100000").ok();
        awaitMessage("image app:latest: receiving from node1");
        queue("del dev eth0 root");
        awaitEverywhere(id);
        assertEquals(other, cluster.engine(1).docker("images", "-q", "--no-trunc", "app").ok()
                .text(), "the host keeps its own image under the name");
        assertEquals(layers(0, id), layers(2, "app"));
    }
}
