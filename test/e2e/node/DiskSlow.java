package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A disk on which each sync of the log takes longer than `init` waits.
class DiskSlow {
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
