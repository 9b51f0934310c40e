package e2e.node;

import static e2e.node.BadInputSlow.ROOT;
import static e2e.node.BadInputSlow.ask;
import static e2e.node.BadInputSlow.fill;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// An `init` or a change of keys that a full disk or a kill interrupts leaves nothing half done.
class BadInputSoak {
    @Test
    void fullDiskRefusesInitAndLeavesNoHalfSwarm() throws IOException {
        TestEngine.need(ROOT, "mounting a small disk needs root");
        try (Lab lab = Lab.ofProcesses()) {
            Files.createDirectory(lab.state());
            CommandResult.run("mount", "-t", "tmpfs", "-o", "size=1m,mode=0700", "swarm-test",
                    lab.state().toString()).ok();
            try (ApiClient api = new ApiClient(lab.start())) {
                ApiClient.Response response = api.init(10_000);
                assertTrue(response.status() >= 500 && response.text().contains("No space left"),
                        response.toString());
                assertTrue(api.read("/info").ok().text()
                        .contains("\"LocalNodeState\":\"inactive\""));
                CommandResult.run("mount", "-o", "remount,size=64m", lab.state().toString()).ok();
                api.init(10_000).ok();
            } finally {
                lab.kill();
                CommandResult.run("umount", "-l", lab.state().toString()).ok();
            }
        }
    }

    @Test
    void fullDiskDelaysNewKeysAndCertificatesAndEndsNoManager() throws IOException {
        TestEngine.need(ROOT, "mounting a small disk needs root");
        try (Lab lab = Lab.ofProcesses()) {
            Files.createDirectory(lab.state());
            // A new data key needs room for four segments of the log, and for the other files.
            CommandResult.run("mount", "-t", "tmpfs", "-o", "size=24m,mode=0700", "swarm-test",
                    lab.state().toString()).ok();
            try {
                lab.start().init();
                Path rest = lab.state().resolve("rest");
                fill(rest);
                CommandResult unlocked = lab.swarm("update", "--autolock");
                assertTrue(unlocked.status() != 0 && unlocked.err().contains("has no room on its "
                        + "disk"), unlocked.err());
                lab.swarm("config", "create", "c", "/proc/version").ok();
                assertFalse(Files.exists(lab.state().resolve("locked.keys")));
                Files.delete(rest);
                Lab.await("the keys are locked", () ->
                        !Files.exists(lab.state().resolve("node.key")));
                lab.swarm("update", "--autolock").ok();
                assertEquals(2, lab.logText().split("cannot save the swarm's new").length);
                lab.kill();
                lab.start();
                assertTrue(ask(lab, "/info").text().contains("\"LocalNodeState\":\"locked\""));
            } finally {
                lab.kill();
                CommandResult.run("umount", "-l", lab.state().toString()).ok();
            }
        }
    }

    @Test
    void killedInitLeavesAllOrNothing() throws IOException {
        for (int ms = 40; ms < 600; ms = ms * 3) {
            try (Lab lab = Lab.ofProcesses().start()) {
                Thread founder = Thread.ofPlatform().start(() -> found(lab));
                Lab.pause(Duration.ofMillis(ms));
                lab.kill();
                join(founder);
                lab.start();
                try (ApiClient api = new ApiClient(lab)) {
                    boolean active = api.read("/info").ok().text()
                            .contains("\"LocalNodeState\":\"active\"");
                    assertEquals(active ? 503 : 200, api.init(10_000).status());
                    assertEquals(200, api.read("/nodes").status());
                }
            }
        }
    }

    private static void found(Lab lab) {
        try (ApiClient api = new ApiClient(lab)) {
            api.init(10_000);
        } catch (IOException killed) {
            assertFalse(killed.toString().isEmpty());
        }
    }

    private static void join(Thread thread) throws IOException {
        try {
            thread.join();
        } catch (InterruptedException stopped) {
            throw new IOException("stopped", stopped);
        }
    }
}
