package e2e.hangs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// The rows of [Hangs] in which a dependency of daemons hangs, each for minutes.
class DaemonHangsSoak {
    @TestFactory Stream<DynamicTest> hangStopsOnlyTheTasksThatNeedIt() {
        return HangPlay.forMinutes(Hangs.OF_DAEMONS);
    }

    /// A program gets a minute, but the managers wait only half of that for a stopped daemon.
    @Test void restartDoesNotWaitForAProgramThatHangs() throws IOException {
        try (HangSite site = new HangSite()) {
            site.create("stays", "--constraint node.hostname==node1 busybox:lab sleep 1d");
            site.awaitContainers("stays", 1);
            List<String> before = site.containers(0, "stays");
            site.blockPrograms("ip");
            site.swarm("network create -d overlay front").ok();
            site.create("waits", "--replicas 3 --network front -p 8080:80 busybox:lab sleep 1d");
            String findOldest = "pgrep -of $PWD/bin0/ip";
            Lab.await("node1 runs ip", () -> site.sh(findOldest).status() == 0);
            String hanging = site.sh(findOldest).ok().text();

            assertEquals(0, site.cluster.node(0).stop());
            assertEquals(hanging, site.sh(findOldest).text(), "the stop has outlasted the program");
            site.cluster.start(0);
            site.releasePrograms();

            site.awaitContainers("waits", 3);
            site.awaitContainers("stays", 1);
            assertEquals(before, site.containers(0, "stays"));
        }
    }
}
