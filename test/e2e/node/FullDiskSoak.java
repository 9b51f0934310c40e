package e2e.node;

import static e2e.node.FullDiskSlow.onSmallDisk;
import static e2e.node.FullDiskSlow.room;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A manager whose log has no room on the disk.
class FullDiskSoak {
    private static final String NO_SPACE = "No space left";

    @Test void logThatRunsOutOfRoomStillTakesRemovals() throws IOException {
        onSmallDisk(Lab.ofProcesses(), lab -> {
            fill(lab);
            try (ApiClient api = new ApiClient(lab)) {
                int made = 0;
                while (create(api, "c" + made).status() == 201) {
                    made++;
                }
                assertTrue(create(api, "more").text().contains(NO_SPACE));
                String status = lab.swarm("status", "--format", "json").out();
                assertTrue(status.contains("[{\"Kind\":\"disk_full\""), status);
                assertEquals(204, api.ask("DELETE", "/configs/c0", "").status());
            }
        });
    }

    @Test void managerWithoutAPreparedSegmentServesTheEngineUntilThereIsRoom() throws IOException {
        onSmallDisk(Lab.ofContainers(TestEngine.address()), lab -> {
            lab.kill();
            try (Stream<Path> files = Files.list(lab.state().resolve("raft"))) {
                List<Path> segments = files.sorted().toList();
                for (Path prepared : segments.subList(1, segments.size())) {
                    Files.delete(prepared);
                }
            }
            Files.delete(lab.state().resolve("lock"));
            Path rest = fill(lab);
            lab.start();
            lab.docker("system", "prune", "--force", "--filter", "label=of-no-test").ok();
            CommandResult refused = lab.swarm("service", "ls");
            assertTrue(refused.err().contains(NO_SPACE), refused.toString());
            Files.delete(rest);
            Lab.await("the manager works",
                    () -> lab.swarm("config", "create", "c", "/proc/version").status() == 0);
        });
    }

    private static ApiClient.Response create(ApiClient api, String name) throws IOException {
        return api.ask("POST", "/configs/create",
                "{\"Name\":\"" + name + "\",\"Data\":\"" + "A".repeat(400_000) + "\"}");
    }

    /// Fills the disk with a file, and returns it.
    private static Path fill(Lab lab) throws IOException {
        Path rest = lab.state().resolve("rest");
        CommandResult.run("cp", "/dev/zero", rest.toString());
        assertEquals(0, room(lab));
        return rest;
    }
}
