package e2e.node;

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

/// A daemon that starts on a disk without room, which a task keeps full.
class FullDiskSlow {
    private static final String NO_SPACE = "No space left";

    /// A test of a daemon whose state is on a small disk.
    private interface Trial {
        void run(Lab lab) throws IOException;
    }

    private static void onSmallDisk(Lab lab, Trial trial) throws IOException {
        try (lab) {
            TestEngine.need("root".equals(System.getProperty("user.name")), "mounting needs root");
            Files.createDirectory(lab.state());
            CommandResult.run("mount", "-t", "tmpfs", "-o", "size=16m,mode=0700", "swarm-test",
                    lab.state().toString()).ok();
            try {
                trial.run(lab.start().init());
            } finally {
                lab.kill();
                CommandResult.run("umount", "-l", lab.state().toString()).ok();
            }
        }
    }

    @Test void daemonStartsAndRemovesTheServiceThatFillsTheDisk() throws IOException {
        onSmallDisk(Lab.ofProcesses(), lab -> {
            lab.swarm("service", "create", "-d", "--name", "filler", "x", "sh", "-c",
                    "sleep 1; while :; do cat /dev/zero; sleep 0.1; done").ok();
            Lab.await("the disk is full", () -> room(lab) == 0);
            for (int start = 0; start < 2; start++) {
                lab.kill();
                lab.start();
            }
            lab.swarm("service", "rm", "filler").ok();
            Lab.await("there is room", () -> room(lab) > 1 << 20);
        });
    }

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

    private static long room(Lab lab) throws IOException {
        return Files.getFileStore(lab.state()).getUsableSpace();
    }

    /// Fills the disk with a file, and returns it.
    private static Path fill(Lab lab) throws IOException {
        Path rest = lab.state().resolve("rest");
        CommandResult.run("cp", "/dev/zero", rest.toString());
        assertEquals(0, room(lab));
        return rest;
    }
}
