package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.SleepService;
import e2e.TaskProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Changes to tasks that the daemon did not make are shown correctly and repaired. Tested with
/// processes, and with an engine that never existed; `TaskStateSlow` tests a real engine that
/// fails.
class TaskFailureSlow {
    @Test
    void killedAndRemovedProcessesAreReplaced() throws IOException {
        try (Lab lab = Lab.ofProcesses().start(); SleepService service = new SleepService(lab, 3)) {
            List<TaskProcess> before = service.awaitRunning();
            Lab.signal("KILL", before.get(0).pid());
            service.await(before.get(0).task(), "failed");
            assertReplaced(before.get(0), before, service.awaitRunning());
            before = service.awaitRunning();
            TaskProcess removed = before.get(1);
            remove(lab, removed);
            assertReplaced(removed, before, service.awaitRunning());
        }
    }

    @Test
    void suspendedProcessIsNotReplaced() throws IOException {
        try (Lab lab = Lab.ofProcesses().start(); SleepService service = new SleepService(lab, 2)) {
            List<TaskProcess> before = service.awaitRunning();
            Lab.signal("STOP", before.get(0).pid());
            Lab.pause(Duration.ofSeconds(2));
            assertEquals(before, service.awaitRunning());
            Lab.signal("CONT", before.get(0).pid());
            Lab.signal("STOP", before.get(1).pid());
            Lab.signal("KILL", before.get(1).pid());
            assertReplaced(before.get(1), before, service.awaitRunning());
        }
    }

    @Test
    void missingEngineIsReportedAndTheDaemonRuns(@TempDir Path dir) throws IOException {
        Path nothing = dir.resolve("engine.sock");
        try (Lab lab = Lab.ofContainers("unix://" + nothing).start();
                SleepService service = new SleepService(lab, 1)) {
            Lab.await("the loss is said",
                    () -> lab.logText().contains("EngineLost Why=\"Cannot connect to the Docker"
                    + " daemon at unix://" + nothing + "."));
            Lab.pause(Duration.ofSeconds(1));
            assertTrue(service.tasks().stream().noneMatch(task ->
                    task.obj("Status").str("State").equals("running")));
            assertEquals(1, service.tasks().size());
            assertTrue(service.api().read("/nodes").ok().text().contains("\"Engine\":{}"));
            assertEquals(200, service.api().read("/info").status());
        }
    }

    /// Checks that one process is gone and one is new, and that the others are the same.
    static void assertReplaced(TaskProcess gone, List<TaskProcess> before,
            List<TaskProcess> after) {
        assertFalse(after.contains(gone), "it still runs: " + gone);
        assertEquals(before.size() - 1, before.stream().filter(after::contains).count(),
                before + " became " + after);
    }

    /// Kills a process and removes all data that its engine has about it.
    private static void remove(Lab lab, TaskProcess process) throws IOException {
        try (Stream<Path> directories = Files.list(lab.state().resolve("tasks"))) {
            for (Path directory : directories.toList()) {
                if (Files.readString(directory.resolve("record")).contains(process.task())) {
                    Lab.signal("KILL", process.pid());
                    CommandResult.run("rm", "-rf", directory.toString()).ok();
                }
            }
        }
    }
}
