package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Node;
import swarm.core.model.Placement;
import swarm.core.model.Resources;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.json.JsonException;

/// A registry login is never saved, and a task does not fail for the lack of it.
final class SavedLoginTest extends SteppedAgent {
    private static final String LOGIN = "c2VjcmV0";
    private final Task task = TestObjects.task("t1", "n1",
            TestObjects.container("private").withRegistryAuth(LOGIN), RestartPolicy.DEFAULTS);

    private byte[] saved(TaskState state) {
        return SavedTasks.line(new SavedTasks.SavedTask(task,
                task.status().withState(WALL, state, ""), "boot"));
    }

    /// Answers as an engine without containers does, and returns the logins of the pulls.
    private List<String> pulls(AgentInput input) {
        List<String> logins = new ArrayList<>();
        for (AgentOutput output : step(input)) {
            if (output instanceof AgentOutput.Call(long id, EngineCall call)) {
                logins.addAll(switch (call) {
                    case EngineCall.EnsureImage pull -> List.of(pull.registryAuth());
                    case EngineCall _ -> pulls(new AgentInput.CallFinished(id, answerTo(call)));
                });
            }
        }
        return logins;
    }

    private static EngineAnswer answerTo(EngineCall call) {
        return switch (call) {
            case EngineCall.Describe _ -> new EngineAnswer.Described(
                    new Placement.Platform("x86_64", "linux"), Resources.NONE,
                    new Node.Engine("1", new TreeMap<>(), List.of()), "boot");
            case EngineCall.ListContainers _ -> new EngineAnswer.Listed(List.of());
            case EngineCall.Inspect _ -> new EngineAnswer.Failed(EngineAnswer.Cause.NOT_FOUND, "");
            case EngineCall _ -> new EngineAnswer.Done();
        };
    }

    @Test void loginIsNotSaved() {
        assertFalse(new String(saved(TaskState.RUNNING), StandardCharsets.UTF_8).contains(LOGIN));
    }

    @Test void interruptedPullWaitsForTheLogin() throws JsonException {
        agent = restored(SavedTasks.fromBytes(saved(TaskState.PREPARING)));
        assertEquals(List.of(), pulls(new AgentInput.Tick()));
        step(new AgentInput.LinkUp());
        grant("s");
        assertEquals(List.of(LOGIN), pulls(assignAll("s", 1, task)));
    }

    @Test void restartWithoutManagersDoesNotWaitForTheLogin() throws JsonException {
        agent = restored(SavedTasks.fromBytes(saved(TaskState.RUNNING)));
        while (pulls(new AgentInput.Tick()).isEmpty()) {
            now += 100;
            assertTrue(now < 120_000, "the task is not restarted");
        }
    }
}
