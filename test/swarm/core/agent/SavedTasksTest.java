package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.agent.SavedTasks.SavedTask;
import swarm.core.migration.OldFiles;
import swarm.core.model.NetworkAttachment;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskStatus;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The file has all fields of a task, and the files of earlier versions are read.
class SavedTasksTest {
    private static final String LOGIN = "c2VjcmV0";

    private final Task task = onMacvlan(TestObjects.task("t1", "n1"));

    /// A line as earlier versions declare it.
    private record Line(Task task, TaskStatus status) { }

    private static Task onMacvlan(Task plain) {
        NetworkAttachment wired = new NetworkAttachment("id", List.of(), new TreeMap<>(),
                Optional.of(TestObjects.network("wired", 1, false).spec()));
        return plain.withSpec(plain.spec().withNetworks(List.of(wired)));
    }

    private static byte[] saved(Task task) {
        return SavedTasks.line(new SavedTask(task, task.status(), "boot"));
    }

    @Test void newerFieldsAreReadBack() throws JsonException {
        SavedTask saved = new SavedTask(task,
                task.status().withAttempts(2).withProblem(Problem.Kind.ENGINE.of("why")), "boot");
        assertEquals(List.of(saved), SavedTasks.fromBytes(SavedTasks.line(saved)).tasks());
    }

    /// Returns the task's line as version 0.12.0 writes it.
    private byte[] withFieldsInLabel() {
        TreeMap<String, String> labels = new TreeMap<>(task.labels());
        labels.put("swarm.whole",
                RecordCodec.toJson(new Line(task, task.status()), JsonView.LOG).text());
        Task brief = task.withSpec(task.spec().withNetworks(List.of())).withLabels(labels);
        return RecordCodec.toBytes(new Line(brief, task.status()), JsonView.LOG);
    }

    @Test void newerFieldsAreReadFromTheLabelOfAnEarlierVersion() throws JsonException {
        byte[] converted = OldFiles.converted("agent.json", withFieldsInLabel());
        assertEquals(task, SavedTasks.fromBytes(converted).tasks().getFirst().task());
    }

    @Test void loginIsNotAmongTheNewerFields() {
        Task withLogin = task.withSpec(
                task.spec().withContainer(task.spec().container().withRegistryAuth(LOGIN)));
        assertFalse(new String(saved(withLogin), StandardCharsets.UTF_8).contains(LOGIN));
    }
}
