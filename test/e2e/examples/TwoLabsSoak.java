package e2e.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// Two students on one server, each with a lab from the same copy of the project. The students are
/// bare user ids, without accounts.
class TwoLabsSoak {
    private static final Path ROOT = TestPaths.dir().getParent();
    private static final int ANN = 61_001;
    private static final int BOB = 61_002;
    private static final String NODES = "on 1 node ls --format '{{.Hostname}} {{.Status}}'";
    private static final String SHOP = "on 1 service create -q --name shop --replicas 4 "
            + "--constraint node.role==worker busybox sleep 1d";

    private Path dir;

    @Test
    void labsOfTwoUsersRunSideBySide() throws IOException {
        TestEngine.need("own".equals(System.getenv("SWARM_TEST_WORLD")), "needs root");
        dir = TempDirectory.make("swl");
        CommandResult.run("sh", "-ec", "cd \"$0\"; cp --parents -r swarm.jar examples "
                + "src/install/jdk.sh \"$1\"; chmod -R a+rX \"$1\"; chmod 1777 \"$1\"",
                ROOT.toString(), dir.toString()).ok();
        try {
            lab(ANN, "up --no-demo 1 2").ok();
            lab(BOB, "up --no-demo 2 0").ok();
            assertNotEquals(lab(ANN, "address 1").ok().text(), lab(BOB, "address 1").ok().text());
            assertEquals(List.of("node1 Ready", "node2 Ready", "node3 Ready"),
                    lab(ANN, NODES).ok().lines());
            assertEquals("the lab has nodes 1 to 2, not \"3\"\n", lab(BOB, "kill 3").err());
            assertNotEquals(lab(ANN, "name db").ok().text(), lab(BOB, "name db").ok().text());
            assertNotEquals(subnet(ANN), subnet(BOB));
            gradeAnn();
            assertEquals("", lab(BOB, "on 1 service ls -q").ok().text());
            lab(BOB, SHOP.replace("-q", "-d")).ok();
            assertEquals("the swarm is not healthy: shop has 0 of 4 replicas\n",
                    lab(BOB, "wait 1").err());
            lab(ANN, "down").ok();
            assertEquals(List.of("node1 Ready", "node2 Ready"), lab(BOB, NODES).ok().lines());
            lab(ANN, "up --no-demo 3 2").ok();
            assertEquals("pass pass pass pass", marks(as(ANN, "examples/grade.sh swarm").ok()));
        } finally {
            lab(ANN, "down").ok();
            lab(BOB, "down").ok();
        }
        Lab.await("nothing of the labs runs", () -> ProcessHandle.allProcesses().noneMatch(p ->
                p.info().commandLine().orElse("").contains(dir + "/")));
        assertFalse(Files.isSymbolicLink(Path.of("/tmp/swarm-lab.net.0")));
        TempDirectory.remove(dir);
    }

    private String subnet(int user) throws IOException {
        String network = "on 1 docker network ";
        lab(user, network + "create --driver overlay back").ok();
        return lab(user, network + "inspect -f '{{.IPAM.Config}}' back").ok().text();
    }

    private void gradeAnn() throws IOException {
        assertEquals("pass FAIL FAIL FAIL", marks(as(ANN, "examples/grade.sh swarm")));
        CommandResult early = as(ANN, "examples/grade.sh");
        assertEquals(List.of(1, "pass FAIL FAIL"), List.of(early.status(), marks(early)));
        lab(ANN, SHOP).ok();
        assertEquals("pass pass pass", marks(as(ANN, "examples/grade.sh").ok()));
    }

    private static String marks(CommandResult graded) {
        return String.join(" ", graded.lines().stream().map(line -> line.split(":")[0]).toList());
    }

    private CommandResult lab(int user, String arguments) throws IOException {
        return as(user, "examples/lab.sh " + arguments);
    }

    private CommandResult as(int user, String command) throws IOException {
        CommandResult result = CommandResult.run("setpriv", "--reuid=" + user, "--regid=" + user,
                "--clear-groups", "env", "-i", "-C", dir.toString(), "HOME=" + dir,
                "PATH=/usr/local/bin:/usr/bin:/bin", "TMPDIR=" + dir, "JAVA=" + Lab.java(),
                "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC", "sh", "-c", command);
        return new CommandResult(result.command(), result.status(), result.out(),
                result.err().replaceAll("Picked up JAVA_TOOL_OPTIONS.*\n", ""), result.ms());
    }
}
