package swarm.core.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import run.Recording;
import run.TestPaths;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.TaskState;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.Change;

/// Records the steps of an agent for one task. The lines of the recording that begin with `>` are
/// the leader's changes, indented ones are the steps, and all others are notes for the reader.
class RecordedTaskTest {
    private static final String NAME = "agent/1-task.txt";

    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
    private final List<String> lines = new ArrayList<>();

    @Test
    void taskMatchesItsRecording() throws IOException {
        world.run(1_000);
        world.host("n1").observer = this::record;
        Path file = TestPaths.dir().resolve("golden", NAME);
        for (String line : Files.readAllLines(file)) {
            if (!line.startsWith("  ")) {
                lines.add(line);
            }
            if (line.startsWith("> ")) {
                world.change(List.of(change(line.split(" "))));
                world.run(2_000);
            }
        }
        Recording.assertSame(NAME, String.join("\n", lines) + "\n");
    }

    private Change change(String[] words) {
        return switch (words[1]) {
            case "assign" -> new Change.Create(
                    TestObjects.task("t1", "n1", "run").withDesired(TaskState.READY));
            case "desire" ->
                new Change.Update(world.task("t1").withDesired(TaskState.valueOf(words[2])));
            case "delete" -> Change.Delete.of(world.task("t1"));
            default -> throw new IllegalArgumentException(words[1]);
        };
    }

    private void record(AgentInput input, List<AgentOutput> outputs) {
        String cause = describe(input);
        for (AgentOutput output : outputs) {
            for (String effect : describe(output)) {
                lines.add("  %-34s%s".formatted(cause, effect));
                cause = "";
            }
        }
    }

    private String describe(AgentInput input) {
        return switch (input) {
            case AgentInput.FromManager(var message) -> "manager: " + name(message);
            case AgentInput.CallFinished(long _, EngineAnswer.Inspected(var container)) ->
                "engine: Inspected " + container.state();
            case AgentInput.CallFinished(long _, EngineAnswer.Failed failed) ->
                "engine: Failed " + failed.cause();
            case AgentInput.CallFinished(long _, var answer) -> "engine: " + name(answer);
            case AgentInput.FromEngine(var event) -> "engine: " + name(event);
            case AgentInput _ -> name(input);
        };
    }

    /// Leaves out heartbeats, routes, and the calls that watch the engine.
    private List<String> describe(AgentOutput output) {
        return switch (output) {
            case AgentOutput.Event(AgentEvent.TaskMoved moved) ->
                List.of("state " + moved.status().state());
            case AgentOutput.Save _ -> List.of("save agent.json");
            case AgentOutput.ToManager(AgentMessage.AssignmentsAck _) -> List.of("acknowledge");
            case AgentOutput.ToManager(AgentMessage.UpdateTaskStatus update) -> update.reports()
                    .stream().map(report -> "report " + report.status().state()).toList();
            case AgentOutput.Call(long _, EngineCall.Describe _),
                    AgentOutput.Call(long _, EngineCall.ListContainers _),
                    AgentOutput.Call(long _, EngineCall.ListVolumes _) -> List.of();
            case AgentOutput.Call call -> List.of("call " + name(call.call()));
            case AgentOutput _ -> List.of();
        };
    }

    private static String name(Object value) {
        return value.getClass().getSimpleName();
    }
}
