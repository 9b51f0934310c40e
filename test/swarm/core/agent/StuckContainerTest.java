package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Problem;

/// An engine that shows the container of a removed task, but fails to stop or to remove it.
class StuckContainerTest extends SteppedAgent {
    private static final EngineAnswer BUSY =
            new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED, "device or resource busy");

    /// The name of the call that fails; empty if none does.
    private String failing = "";
    private int failures;
    private Optional<Container> shown = Optional.of(container("t0"));

    private void removeTaskAndFail(String call) {
        failing = call;
        grant("s");
        run(1);
        serve(step(assignAll("s", 2)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Stop", "Remove"})
    void failedCallIsRepeatedEverMoreRarely(String call) {
        removeTaskAndFail(call);
        pass(60_000);
        assertTrue(failures > 5 && failures < 12, failures + " calls in a minute");
        failing = "";
        pass(10_000);
        assertTrue(shown.isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Stop", "Remove"})
    void containerIsReportedUntilItIsGone(String call) {
        removeTaskAndFail(call);
        assertEquals("", reported());
        pass(10_000);
        assertEquals("containers of earlier tasks cannot be removed (web.1.t0: device or resource "
                + "busy)", reported());
        shown = Optional.empty();
        pass(10_000);
        assertEquals("", reported());
    }

    private String reported() {
        return Problem.causes(agent.problems(now).stream()
                .filter(problem -> problem.is(Problem.Kind.FORMER_TASKS)).toList());
    }

    private void pass(long ms) {
        for (long end = now + ms; now < end; now += 100) {
            serve(step(new AgentInput.Tick()));
        }
    }

    private void serve(List<AgentOutput> outputs) {
        List<AgentOutput> open = new ArrayList<>(outputs);
        while (!open.isEmpty()) {
            if (open.removeFirst() instanceof AgentOutput.Call(long id, EngineCall call)) {
                open.addAll(step(new AgentInput.CallFinished(id, answerTo(call))));
            }
        }
    }

    private EngineAnswer answerTo(EngineCall call) {
        String name = call.getClass().getSimpleName();
        if (name.equals(failing)) {
            failures++;
            return BUSY;
        }
        shown = shown.filter(_ -> !name.equals("Remove"))
                .map(container -> name.equals("Stop") ? exited(container) : container);
        return switch (name) {
            case "Inspect" -> shown.<EngineAnswer>map(EngineAnswer.Inspected::new)
                    .orElse(new EngineAnswer.Failed(EngineAnswer.Cause.NOT_FOUND, "gone"));
            case "ListContainers" -> new EngineAnswer.Listed(shown.stream().toList());
            default -> new EngineAnswer.Done();
        };
    }

    private static Container exited(Container container) {
        return new Container(container.id(), container.name(), container.labels(),
                Container.State.EXITED, 0, 0, false, "", Optional.empty(), List.of());
    }
}
