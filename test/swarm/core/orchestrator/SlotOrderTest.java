package swarm.core.orchestrator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Task;
import swarm.core.model.Version;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The order of the tasks in a slot.
final class SlotOrderTest {
    /// Returns a task as stored by versions that did not record which log entry created it.
    private static Task old(String id, long second) throws JsonException {
        Instant made = Instant.ofEpochSecond(second);
        Task task = TestObjects.task(id, "n1", "run").withMeta(new Version(7), made, made);
        String text = new String(RecordCodec.toBytes(task, JsonView.LOG), UTF_8);
        String without = text.replaceAll(",\"[Ff]irstVersion\":\\{[^}]*\\}", "");
        assertTrue(without.length() < text.length(), text);
        return RecordCodec.fromBytes(Task.class, without.getBytes(UTF_8));
    }

    @Test void tasksOfOlderBuildsAreOrderedByTheirTime() throws JsonException {
        assertEquals(-1, Integer.signum(Task.BY_AGE.compare(old("b", 1), old("a", 2))));
    }
}
