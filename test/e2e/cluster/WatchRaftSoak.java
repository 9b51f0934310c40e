package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// `swarm raft` on managers that do not lead.
class WatchRaftSoak {
    @Test
    void followerAndLoneManagerShowTheirLogsWithHostNames() throws IOException {
        try (TestCluster cluster = TestCluster.of(2, 0)) {
            Lab first = cluster.node(0);
            Lab second = cluster.node(1);
            Path out = second.dir().resolve("followed");
            Process follow = new ProcessBuilder(Lab.java(), "-XX:TieredStopAtLevel=1", "-jar",
                    TestPaths.jar(), "-H", second.host(), "raft", "log", "-f")
                    .redirectErrorStream(true).redirectOutput(out.toFile()).start();
            try {
                Lab.await("the old entries are shown",
                        () -> Files.readString(out).contains("  voters node1, node2\n"));
                first.shell("echo a | swarm secret create late -").ok();
                Lab.await("the new one is shown",
                        () -> Files.readString(out).contains("  create secret late\n"));
                first.kill();
                second.stop();
                assertTrue(CommandResult.await(follow, Lab.PATIENCE_S));
                assertEquals(1, follow.exitValue(), Files.readString(out));
            } finally {
                follow.destroyForcibly();
            }
            cluster.start(1);
            Lab.await("node2 asks for votes in vain", () -> second.swarm("raft", "status",
                    "--format", "{{.Node}} {{.Role}} {{.Voters}} ({{.Leader}})").ok().text()
                    .equals("node2 pre-candidate [node1 node2] ()"));
            assertTrue(second.swarm("raft", "log").ok().out()
                    .contains("  uncommitted: create secret late\n"));
            cluster.start(0);
            Lab.await("the election is logged with names", () -> (first.logText()
                    + second.logText()).matches("(?s).* Voted Term=\\d+ Candidate=\"node[12]\".*"));
            assertFalse((first.logText() + second.logText()).contains("\"Number\""));
        }
    }
}
