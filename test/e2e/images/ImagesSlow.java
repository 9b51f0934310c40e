package e2e.images;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// An image that no registry has reaches all hosts.
class ImagesSlow extends ImageHosts {
    private static final int IMAGE_MB = 70;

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
}
