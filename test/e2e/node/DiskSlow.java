package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Disks whose syncs take longer than a command or a leader waits.
class DiskSlow {
    /// A save has two syncs, which together outlast three heartbeats.
    @Test
    void workerWithASlowDiskStaysUpAndIsNamed() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1)) {
            cluster.heartbeat("2s");
            Process delay = new ProcessBuilder("strace", "-f", "-p", "" + cluster.node(1).pid(),
                    "-e", "trace=fsync,fdatasync", "-e", "inject=fsync,fdatasync:delay_enter=4s",
                    "-o", "/dev/null").start();
            try {
                assertTrue(delay.errorReader().readLine().contains("attached"));
                Lab manager = cluster.node(0);
                manager.swarm("service", "create", "-d", "--mode", "global", "x", "sleep", "1d")
                        .ok();
                Lab.await("the disk is named", () -> manager.swarm("status").out()
                        .contains(".jar update --dispatcher-heartbeat 10s`"));
                assertFalse(cluster.node(1).logText().contains("session invalid"), cluster.logs());
            } finally {
                delay.destroyForcibly();
            }
            Lab.await("both tasks run", () -> cluster.runningTasks(0).size() == 2);
        }
    }

    /// A start begins a new segment of the log, and the next one needs 17 syncs.
    @Test
    void managerWritesWhileItsNextSegmentIsBeingFilled() throws IOException {
        try (Lab lab = Lab.ofProcesses().start().init()) {
            Path log = lab.state().resolve("raft");
            Lab.await("a segment is prepared",
                    () -> Files.exists(log.resolve("log-0000000000000003")));
            lab.stop();
            lab.start(List.of("strace", "-D", "-f", "--seccomp-bpf", "-P", log + "/log-next.tmp",
                    "-e", "trace=fdatasync", "-e", "inject=fdatasync:delay_enter=15s", "-o",
                    "/dev/null"));
            lab.swarm("node", "update", "--label-add", "a=b", "self").ok();
            assertTrue(Files.exists(log.resolve("log-next.tmp")));
            lab.kill();
        }
    }

    /// If `init` reported a failure, the user would try again and get the error that the
    /// node is already in a swarm.
    @Test
    void initSucceedsOnASlowDisk() throws IOException {
        TestEngine.need(CommandResult.run("sh", "-c", "command -v strace").status() == 0,
                "strace is not here");
        try (Lab lab = Lab.ofProcesses()) {
            lab.start(List.of("strace", "-D", "-f", "--seccomp-bpf", "-P",
                    lab.state().resolve("raft/log-0000000000000002").toString(), "-e",
                    "trace=fdatasync", "-e", "inject=fdatasync:delay_enter=21s", "-o",
                    "/dev/null"));
            try (ApiClient api = new ApiClient(lab)) {
                api.init(10_000).ok();
            }
            assertEquals("active", TestCluster.info(lab).str("LocalNodeState"));
            Lab.await("info says what it waits for", () ->
                    TestCluster.info(lab).str("Error").contains("it waits for its disk"));
        }
    }
}
