package e2e.hangs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.FutureTask;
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
            String findIp = "pgrep -f $PWD/bin0/ip";
            Lab.await("node1 runs ip", () -> site.sh(findIp).status() == 0);

            assertEquals(0, site.cluster.node(0).stop());
            Lab.await("the daemon has not waited for ip",
                    () -> Files.readString(site.log(0)).contains("stopped without waiting"));
            Lab.await("no ip is left behind", () -> site.sh(findIp).status() != 0);
            site.cluster.start(0);
            site.releasePrograms();

            site.awaitContainers("waits", 3);
            site.awaitContainers("stays", 1);
            assertEquals(before, site.containers(0, "stays"));
        }
    }

    /// The leave waits for the thread that runs the program.
    @Test void stopDoesNotWaitForALeaveThatHangs() throws IOException {
        try (HangSite site = new HangSite()) {
            site.blockPrograms("iptables-restore");
            site.create("web", "--constraint node.hostname==node1 -p 8080:80 busybox:lab sleep 1d");
            String findProgram = "pgrep -f $PWD/bin2/iptables-restore";
            Lab.await("node3 writes its rules", () -> site.sh(findProgram).status() == 0);
            Lab node = site.cluster.node(2);
            Thread.ofPlatform().start(new FutureTask<>(() -> node.swarm("leave", "--force")));
            Lab.await("node3 has begun to leave", () -> node.swarm("node", "ls").status() != 0);

            assertEquals(0, node.stop());
            Lab.await("the daemon has not waited for the leave",
                    () -> Files.readString(site.log(2)).contains("stopped without waiting"));
        }
    }

    /// The program would go on later, and remove the rules of the next daemon.
    @Test void stopKillsAProgramThatHangsAfterALeave() throws IOException {
        try (HangSite site = new HangSite()) {
            site.create("web", "--constraint node.hostname==node1 -p 8080:80 busybox:lab sleep 1d");
            site.awaitContainers("web", 1);
            site.blockPrograms("iptables-restore");
            Thread.ofPlatform().start(
                    new FutureTask<>(() -> site.cluster.node(2).swarm("leave", "--force")));
            String findProgram = "pgrep -f $PWD/bin2/iptables-restore";
            Lab.await("node3 removes its rules", () -> site.sh(findProgram).status() == 0);

            assertEquals(0, site.cluster.node(2).stop());
            Lab.await("no program is left behind", () -> site.sh(findProgram).status() != 0);
        }
    }
}
