package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiRouter;
import swarm.core.api.Route;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.protocol.AgentMessage;
import swarm.core.raft.Entry;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Transaction;
import swarm.json.Json;
import swarm.json.JsonException;

/// Checks the worked example of src/README.md: the request shown there, given to a manager,
/// produces the log entries shown there, except for ids and times.
final class ExampleTest {
    private static final Path README =
            Path.of(System.getProperty("test.dir")).getParent().resolve("src/README.md");
    private static final String REQUEST = "POST /services/create ";
    private final SingleManager singleManager = new SingleManager(10_000);

    @Test void exampleOfTheReadmeIsCorrect() throws IOException, JsonException {
        String readme = Files.readString(README);
        int begin = readme.indexOf(REQUEST);
        String example = readme.substring(begin, readme.indexOf("```", begin));
        String body = example.substring(REQUEST.length(), example.indexOf("\n\n"));
        AgentMessage.Register here = new AgentMessage.Register(
                singleManager.manager.committed().nodes().getFirst().description());
        receive(here);
        int before = singleManager.log.size();
        ApiRequest request = ApiRequest.of("POST", "/services/create",
                new TreeMap<>(Map.of("content-type", "application/json")))
                .with(body.getBytes(StandardCharsets.UTF_8));
        Route route = ApiRouter.route(request, "1.41");
        if (!(route instanceof Route.Write write)) {
            throw new AssertionError("the example is refused: " + route);
        }
        singleManager.write(1, "", write.operation());
        singleManager.run(1_000);
        for (TaskState state : List.of(TaskState.ACCEPTED, TaskState.PREPARING, TaskState.READY,
                TaskState.STARTING, TaskState.RUNNING)) {
            report(state);
        }
        List<String> entries = new ArrayList<>();
        for (Entry entry : singleManager.log.subList(before, singleManager.log.size())) {
            entries.addAll(lines(entry));
        }
        assertEquals(plain(example.substring(example.indexOf("\n\n") + 2)),
                plain(String.join("\n", entries) + "\n"));
    }

    private void receive(AgentMessage.ToManager message) {
        singleManager.step(new ManagerInput.FromAgent(SingleManager.AGENT, "127.0.0.1", message));
        singleManager.run(200);
    }

    /// Reports the next state of the task, as its agent does.
    private void report(TaskState state) {
        Task task = singleManager.manager.committed().tasks().getFirst();
        String session = singleManager.visible.stream().flatMap(output ->
                output instanceof ManagerOutput.SendToAgent sendToAgent
                && sendToAgent.message() instanceof AgentMessage.Session heard
                ? Optional.of(heard.session()).stream() : Optional.<String>empty().stream())
                .findFirst().orElseThrow();
        TaskStatus status = TaskStatus.of(task.createdAt(), state, "");
        receive(new AgentMessage.UpdateTaskStatus(session, state.ordinal(),
                List.of(new AgentMessage.StatusReport(task.id(), status))));
    }

    /// Returns the log's lines of an entry: a service as it is stored, a task as its state.
    private List<String> lines(Entry entry) throws JsonException {
        List<String> lines = new ArrayList<>();
        Command command = Command.fromBytes(entry.data());
        for (Transaction transaction : command.transactions()) {
            for (Change change : transaction.changes()) {
                String line = switch (change) {
                    case Change.Create(Task task) -> shown(task, task.state());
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
