package swarm.core.agent;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import swarm.core.model.Task;
import swarm.core.model.TaskStatus;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;
import swarm.json.Since;

/// The tasks as the agent last saved them. The file has one line of JSON per task, with the
/// assignment and the observed status. It is needed when a node starts while no manager can be
/// reached. A status may be a second out of date, so every container is inspected before the status
/// is used.
public record SavedTasks(List<SavedTask> tasks) {
    /// The value for a node that never had a task.
    public static final SavedTasks NONE = new SavedTasks(List.of());

    /// One task. `boot` is the last one in which it ran or was allowed to start, see [TaskBoot].
    public record SavedTask(Task task, TaskStatus status, @Since(4) String boot) { }

    /// Parses the output of [#toBytes].
    ///
    /// @throws JsonException if a line is not a saved task
    public static SavedTasks fromBytes(byte[] saved) throws JsonException {
        List<SavedTask> tasks = new ArrayList<>();
        for (String line : new String(saved, StandardCharsets.UTF_8).split("\n")) {
            if (!line.isEmpty()) {
                tasks.add(RecordCodec.fromBytes(SavedTask.class,
                        line.getBytes(StandardCharsets.UTF_8)));
            }
        }
        return new SavedTasks(tasks);
    }

    /// Returns the line of one task.
    static byte[] line(SavedTask task) {
        byte[] json = RecordCodec.toBytes(task, JsonView.LOG);
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        return line;
    }

    /// Joins the lines.
    static byte[] toBytes(Collection<byte[]> lines) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        lines.forEach(all::writeBytes);
        return all.toByteArray();
    }
}
