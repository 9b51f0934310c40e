package swarm.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sim.TestObjects;
import swarm.core.agent.SavedTasks;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Task;
import swarm.io.disk.StateDir;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The logins that version 0.6.0 has saved leave the disk, and the tasks stay.
final class SavedLoginsTest {
    @Test void noFileKeepsTheLogin(@TempDir Path root) throws IOException, JsonException {
        Task task = TestObjects.task("t1", "n1",
                TestObjects.container("i").withRegistryAuth("c2VjcmV0"), RestartPolicy.DEFAULTS);
        String line = Json.obj().with("Task", RecordCodec.toJson(task, JsonView.LOG))
                .with("Status", RecordCodec.toJson(task.status(), JsonView.LOG)).text() + "\n";
        try (StateDir dir = StateDir.open(root)) {
            Files.writeString(dir.path("agent.json"), line);
            dir.setAside();
            Files.writeString(dir.path("agent.json"), line);
            SavedLogins.remove(dir);
            Files.writeString(dir.path("agent.json.tmp"), line);
            SavedLogins.remove(dir);
            assertFalse(Files.exists(dir.path("agent.json.tmp")));
            for (String name : List.of("agent.json", "removed/agent.json")) {
                assertFalse(Files.readString(dir.path(name)).contains("c2VjcmV0"), name);
                assertEquals(1,
                        SavedTasks.fromBytes(Files.readAllBytes(dir.path(name))).tasks().size());
            }
        }
    }
}
