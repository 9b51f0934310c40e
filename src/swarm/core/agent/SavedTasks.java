package swarm.core.agent;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.model.ContainerSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskStatus;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The tasks as the agent last saved them. The file has one line of JSON per task, with the
/// assignment and the observed status. It is needed when a node starts while no manager can be
/// reached. A status may be a second out of date, so every container is inspected before the status
/// is used. The file is not encrypted, so it has no registry logins.
public record SavedTasks(List<SavedTask> tasks) {
    /// The value for a node that never had a task.
    public static final SavedTasks NONE = new SavedTasks(List.of());

    /// Takes the place of a registry login. An engine reads it as no login: `{"withheld":true}`.
    static final String WITHHELD = "eyJ3aXRoaGVsZCI6dHJ1ZX0=";

    /// A line of version 0.12.0 or older has only the fields of this view. If there are later ones,
    /// the whole line is repeated in a label of the task.
    private static final JsonView FORMAT = JsonView.node(3);
    private static final String WHOLE_LABEL = "swarm.whole";
    private static final String BOOT_LABEL = "swarm.boot";
    private static final String ATTEMPTS_LABEL = "swarm.attempts";

    /// One task. `boot` is the last one in which it ran or was allowed to start, see [TaskBoot].
    public record SavedTask(Task task, TaskStatus status, String boot) { }

    private record Line(Task task, TaskStatus status) { }

    /// Parses the output of [#toBytes].
    ///
    /// @throws JsonException if a line is not a saved task
    public static SavedTasks fromBytes(byte[] saved) throws JsonException {
        List<SavedTask> tasks = new ArrayList<>();
        for (String line : new String(saved, StandardCharsets.UTF_8).split("\n")) {
            if (!line.isEmpty()) {
                Line read = whole(parse(line));
                SortedMap<String, String> labels = new TreeMap<>(read.task.labels());
                String boot = Objects.requireNonNullElse(labels.remove(BOOT_LABEL), "");
                String attempts = Objects.requireNonNullElse(labels.remove(ATTEMPTS_LABEL), "");
                TaskStatus status = read.status.withAttempts(
                        attempts.matches("[0-9]{1,7}") ? Long.parseLong(attempts) : 0);
                tasks.add(new SavedTask(read.task.withLabels(labels), status, boot));
            }
        }
        return new SavedTasks(tasks);
    }

    private static Line parse(String line) throws JsonException {
        return RecordCodec.fromBytesLeniently(Line.class, line.getBytes(StandardCharsets.UTF_8));
    }

    /// Returns a line with the later fields from its label. These are dropped if an earlier version
    /// has changed the line since, or if one has a value that this version does not know.
    private static Line whole(Line read) {
        SortedMap<String, String> labels = new TreeMap<>(read.task.labels());
        String label = Objects.requireNonNullElse(labels.remove(WHOLE_LABEL), "");
        Line brief = new Line(read.task.withLabels(labels), read.status);
        try {
            Line whole = label.isEmpty() ? brief : parse(label);
            return RecordCodec.toJson(whole, FORMAT).equals(RecordCodec.toJson(brief, FORMAT))
                    ? whole : brief;
        } catch (JsonException laterVersion) {
            return brief;
        }
    }

    /// Returns the line of one task.
    static byte[] line(SavedTask saved) {
        SortedMap<String, String> labels = new TreeMap<>(saved.task.labels());
        labels.put(BOOT_LABEL, saved.boot);
        if (saved.status.attempts() > 0) {
            labels.put(ATTEMPTS_LABEL, Long.toString(saved.status.attempts()));
        }
        Task task = saved.task.withLabels(labels);
        if (hasLogin(task)) {
            task = task.withSpec(
                    task.spec().withContainer(task.spec().container().withRegistryAuth(WITHHELD)));
        }
        byte[] json = RecordCodec.toBytes(new Line(task, saved.status), JsonView.LOG);
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        return line;
    }

    /// Whether a task has a registry login, as in a file of version 0.6.0.
    public boolean hasLogin() {
        return tasks.stream().anyMatch(saved -> hasLogin(saved.task));
    }

    private static boolean hasLogin(Task task) {
        String login = task.spec().containerSpec().map(ContainerSpec::registryAuth).orElse("");
        return !login.isEmpty() && !login.equals(WITHHELD);
    }

    /// Returns the content of the file.
    public byte[] toBytes() {
        return toBytes(tasks.stream().map(SavedTasks::line).toList());
    }

    /// Joins the lines.
    static byte[] toBytes(Collection<byte[]> lines) {
        ByteBuffer all = ByteBuffer.allocate(lines.stream().mapToInt(line -> line.length).sum());
        lines.forEach(all::put);
        return all.array();
    }
}
