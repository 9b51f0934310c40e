package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import run.TestPaths;
import sim.SimEngine;
import swarm.core.agent.Agent;
import swarm.core.agent.AgentConfig;
import swarm.core.agent.AgentInput;
import swarm.core.agent.AgentOutput;
import swarm.core.agent.Creator;
import swarm.core.agent.SavedTasks;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiRouter;
import swarm.core.api.Route;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TlsInfo;
import swarm.core.protocol.AgentMessage;
import swarm.core.raft.Entry;
import swarm.core.routes.PortNumbers;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Transaction;
import swarm.json.Json;
import swarm.json.JsonException;

/// Checks the worked example of src/README.md: the request shown there, given to a manager with
/// a real agent and a simulated engine, produces the log entries shown there, except for ids.
final class ExampleTest {
    private static final Path README = TestPaths.dir().getParent().resolve("src/README.md");
    private static final String REQUEST = "POST /services/create ";
    private final SingleManager singleManager = new SingleManager(10_000);
    private final SimEngine engine = new SimEngine(new Random(1));
    private final Agent agent = new Agent(new AgentConfig(SingleManager.NODE, "c",
            new Creator("", "node1"), "127.0.0.1", "127.0.0.1", false, TlsInfo.NONE),
            SavedTasks.NONE, PortNumbers.Saved.NONE,
            new Random(2), singleManager.now);

    @Test void exampleOfTheReadmeIsCorrect() throws IOException, JsonException {
        String readme = Files.readString(README);
        int begin = readme.indexOf(REQUEST);
        String example = readme.substring(begin, readme.indexOf("```", begin));
        String body = example.substring(REQUEST.length(), example.indexOf("\n\n"));
        step(new AgentInput.LinkUp());
        run(1_000);
        int before = singleManager.log.size();
        ApiRequest request = ApiRequest.of("POST", "/services/create",
                new TreeMap<>(Map.of("content-type", "application/json")))
                .with(body.getBytes(StandardCharsets.UTF_8));
        Route route = ApiRouter.route(request, "1.41");
        if (!(route instanceof Route.Write write)) {
            throw new AssertionError("the example is refused: " + route);
        }
        singleManager.write(1, "", write.operation());
        run(5_000);
        List<String> entries = new ArrayList<>();
        for (Entry entry : singleManager.log.subList(before, singleManager.log.size())) {
            entries.addAll(lines(entry));
        }
        assertEquals(plain(example.substring(example.indexOf("\n\n") + 2)),
                plain(String.join("\n", entries)), String.join("\n", entries));
    }

    private void run(long ms) {
        for (long end = singleManager.now + ms; singleManager.now < end; singleManager.run(1)) {
            List<ManagerOutput> outputs = List.copyOf(singleManager.visible);
            singleManager.visible.clear();
            for (ManagerOutput output : outputs) {
                if (output instanceof ManagerOutput.SendToAgent send) {
                    step(new AgentInput.FromManager(send.message()));
                }
            }
            engine.run(singleManager.now).forEach(this::step);
            step(new AgentInput.Tick());
        }
    }

    private void step(AgentInput input) {
        for (AgentOutput output : agent.step(singleManager.now, Instant.EPOCH, input)) {
            if (output instanceof AgentOutput.ToManager(AgentMessage.ToManager message)) {
                singleManager.step(
                        new ManagerInput.FromAgent(SingleManager.AGENT, "127.0.0.1", message));
            }
            if (output instanceof AgentOutput.Call call) {
                engine.call(call.callId(), call.call(), singleManager.now);
            }
        }
    }

    /// Returns the log's lines of an entry: a service as it is stored, a task as its state.
    private List<String> lines(Entry entry) throws JsonException {
        List<String> lines = new ArrayList<>();
        Command command = Command.fromBytes(entry.data());
        for (Transaction transaction : command.transactions()) {
            for (Change change : transaction.changes()) {
                String line = switch (change) {
                    case Change.CreateTask(Task task) -> shown(task, task.state());
                    case Change.TaskUpdate update ->
                        shown(singleManager.manager.committed().task(update.task())
                                .orElseThrow(), update.status().state());
                    case Change.Create _, Change.Update _, Change.Delete _ ->
                        Json.parse(entry.data()).text();
                };
                lines.add(entry.index() + " " + line);
            }
        }
        return lines;
    }

    private static String shown(Task task, TaskState state) {
        return "task " + task.serviceName() + "." + task.slot() + ": " + state;
    }

    /// Removes the ids, which differ from run to run, and the remarks that
    /// README adds to the lines.
    private static String plain(String text) {
        return text.replaceAll("[0-9a-z]{25}", "ID").replaceAll(" ← .*", "").replaceAll("\\s+", "");
    }
}
