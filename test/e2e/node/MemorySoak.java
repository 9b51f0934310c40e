package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A daemon whose node has more state than fits into its heap.
class MemorySoak {
    /// Runs the daemon with a heap of 20 MB.
    private static final List<String> SMALL = List.of("sh", "-c",
            "set -- $(echo \"$@\" | sed s/-Xmx256m/-Xmx20m/); exec \"$@\"", "sh");
    private static final int TASKS = 4_000;

    @Test
    void stateThatIsTooLargeForTheHeapIsKeptAndNamed() throws IOException {
        try (Lab lab = Lab.ofProcesses().start().init()) {
            lab.swarm("service", "create", "--detach", "--name", "many", "--replicas", "" + TASKS,
                    "--constraint", "node.hostname==nowhere", "--env", "TEXT=" + "x".repeat(2_000),
                    "busybox:lab", "sleep", "1").ok();
            Lab.await("the tasks are there", () -> tasks(lab) == TASKS);
            lab.stop();

            Process first = lab.launch(SMALL);
            Lab.await("it ends", () -> !first.isAlive());
            assertTrue(lab.logText().contains("JDK_JAVA_OPTIONS"), lab.logTail());
            lab.start(SMALL);
            CommandResult asked = lab.swarm("service", "ls");
            assertTrue(asked.status() != 0 && asked.err().contains("JDK_JAVA_OPTIONS=-Xmx"),
                    asked.toString());
            assertEquals("error", TestCluster.info(lab).str("LocalNodeState"));
            lab.kill();

            lab.start();
            Lab.await("with more memory all is there", () -> tasks(lab) == TASKS);
        }
    }

    private static long tasks(Lab lab) throws IOException {
        return lab.swarm("service", "ps", "-q", "many").out().lines().count();
    }
}
