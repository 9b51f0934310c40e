package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import sim.TestObjects;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Placement;
import swarm.core.model.Resources;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TlsInfo;
import swarm.core.protocol.AgentMessage;
import swarm.core.routes.PortNumbers;

/// An agent with a described engine and a link, to which a test gives one input at a time.
abstract class SteppedAgent {
    static final Instant WALL = Instant.parse("2026-01-01T00:00:00Z");
    Agent agent = restored(SavedTasks.NONE);
    long now;

    static Agent restored(SavedTasks saved) {
        return new Agent(new AgentConfig(new NodeId("n1"), "cluster", new Creator("", "host"),
                "", "", true, TlsInfo.NONE), saved, PortNumbers.Saved.NONE, new Random(1), 0);
    }

    @BeforeEach
    void engineIsDescribed() {
        List<AgentOutput> first = step(new AgentInput.Tick());
        assertTrue(first.contains(new AgentOutput.Redial("no link to a manager",
                Optional.empty())));
        answer(first, EngineCall.Describe.class, new EngineAnswer.Described(
                new Placement.Platform("x86_64", "linux"), Resources.NONE,
                new Node.Engine("1", new TreeMap<>(), List.of()), "boot"));
        answer(first, EngineCall.ListContainers.class, new EngineAnswer.Listed(List.of()));
        List<AgentOutput> linked = step(new AgentInput.LinkUp());
        assertInstanceOf(AgentMessage.Register.class, sent(linked).getFirst());
    }

    /// Assigns running tasks, and lets the agent find their containers.
    void run(int count) {
        List<AgentOutput> out = new ArrayList<>(step(assignAll("s", 1, IntStream.range(0, count)
                .mapToObj(i -> TestObjects.task("t" + i, "n1", "run")).map(task -> task.withStatus(
                        task.status().withState(WALL, TaskState.RUNNING, "started")))
                .toArray(Task[]::new))));
        while (!out.isEmpty()) {
            if (out.removeLast()
                    instanceof AgentOutput.Call(long id, EngineCall.Inspect(var of, _))) {
                out.addAll(step(new AgentInput.CallFinished(id,
                        new EngineAnswer.Inspected(container(of.replace("web.1.", ""))))));
            }
        }
    }

    List<AgentOutput> step(AgentInput input) {
        return agent.step(now, WALL, input);
    }

    void grant(String session) {
        step(new AgentInput.FromManager(
                new AgentMessage.Session(session, new NodeId("n1"), 1_000)));
    }

    List<AgentOutput> answer(List<AgentOutput> asked, Class<? extends EngineCall> kind,
            EngineAnswer answer) {
        long id = asked.stream().filter(AgentOutput.Call.class::isInstance)
                .map(output -> (AgentOutput.Call) output)
                .filter(call -> kind.isInstance(call.call())).findFirst().orElseThrow().callId();
        return step(new AgentInput.CallFinished(id, answer));
    }

    static AgentInput assignAll(String session, long number, Task... tasks) {
        return new AgentInput.FromManager(
                new AgentMessage.AssignAll(session, number, List.of(tasks)));
    }

    static List<AgentMessage.ToManager> sent(List<AgentOutput> out) {
        List<AgentMessage.ToManager> sent = new ArrayList<>();
        for (AgentOutput output : out) {
            if (output instanceof AgentOutput.ToManager to) {
                sent.add(to.message());
            }
        }
        return sent;
    }

    static AgentMessage.UpdateTaskStatus statuses(List<AgentOutput> out) {
        return (AgentMessage.UpdateTaskStatus) sent(out).stream()
                .filter(AgentMessage.UpdateTaskStatus.class::isInstance).findFirst().orElseThrow();
    }

    static List<EngineCall> calls(List<AgentOutput> out, Class<?> kind) {
        return out.stream().filter(AgentOutput.Call.class::isInstance)
                .map(output -> ((AgentOutput.Call) output).call()).filter(kind::isInstance)
                .toList();
    }

    static Container container(String task) {
        TreeMap<String, String> labels = new TreeMap<>();
        labels.put(ContainerLabels.LABEL, "cluster/n1");
        labels.put(Container.TASK, task);
        labels.put(Container.TASK_NAME, "web.1." + task);
        return new Container("id-" + task, "web.1." + task, labels, Container.State.RUNNING, 1, 0,
                false, "", Optional.empty(), List.of());
    }
}
