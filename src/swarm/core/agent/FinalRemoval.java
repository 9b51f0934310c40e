package swarm.core.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.engine.Container;

/// One attempt of [UnassignedContainers] without an agent, after the end of a membership. Its time
/// stands still, so a call that fails is not repeated.
public final class FinalRemoval {
    private final UnassignedContainers unassigned = new UnassignedContainers();
    private final PendingCalls calls = new PendingCalls();

    public FinalRemoval(List<Container> containers) {
        containers.stream().filter(Container::isTask).forEach(unassigned::add);
    }

    /// Takes the answers that have come, at first none. Returns the next calls to the engine.
    public List<AgentOutput.Call> step(List<AgentInput.CallFinished> answers) {
        for (AgentInput.CallFinished finished : answers) {
            PendingCalls.Pending ended = calls.end(finished.callId()).orElseThrow();
            String container = ((PendingCalls.Caller.OfStray) ended.caller()).containerId();
            unassigned.onAnswer(container, ended.call(), finished.answer(), 0);
        }
        List<AgentOutput> made = new ArrayList<>();
        unassigned.startCalls(0, calls, made);
        return made.stream().map(call -> (AgentOutput.Call) call).toList();
    }

    public boolean finished() {
        return calls.isEmpty();
    }

    /// Returns why a container is left; empty if all are gone.
    public Optional<String> failure() {
        return unassigned.firstFailure();
    }
}
