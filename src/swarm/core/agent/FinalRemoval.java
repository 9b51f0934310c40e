package swarm.core.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.engine.Container;
import swarm.core.engine.EngineCall;
import swarm.runtime.Deadline;

/// One attempt of [UnassignedContainers] without an agent, after the end of a membership. A call
/// that fails is not repeated. The attempt waits for each stop, which has a timeout that follows
/// from its grace period, but not for a removal that hangs.
public final class FinalRemoval {
    /// How long the attempt waits for the removal of a container.
    private static final long REMOVE_MS = 30_000;
    /// The time of the retries stands still, so that none is ever due.
    private static final long NO_RETRIES = 0;

    private final UnassignedContainers unassigned = new UnassignedContainers();
    private final PendingCalls calls = new PendingCalls();

    public FinalRemoval(List<Container> containers) {
        containers.stream().filter(Container::isTask).forEach(unassigned::add);
    }

    /// Takes the answers that have come, at first none. Returns the next calls to the engine.
    public List<AgentOutput.Call> step(long now, List<AgentInput.CallFinished> answers) {
        for (AgentInput.CallFinished finished : answers) {
            PendingCalls.Pending ended = calls.onAnswer(finished, now).orElseThrow();
            String container = ((PendingCalls.Caller.OfStray) ended.caller()).containerId();
            unassigned.onAnswer(container, ended.call(), finished.answer(), NO_RETRIES);
        }
        calls.advance(now);
        List<AgentOutput> made = new ArrayList<>();
        unassigned.startCalls(NO_RETRIES, calls, made);
        return made.stream().map(call -> (AgentOutput.Call) call).toList();
    }

    /// Returns when the next step is due if no answer comes before.
    public long deadline() {
        return Math.min(calls.deadline(), endsAt());
    }

    public boolean finished(long now) {
        return now >= endsAt();
    }

    /// Returns until when the calls in progress are awaited; MIN_VALUE if there are none.
    private long endsAt() {
        return calls.all().stream().mapToLong(open -> open.call() instanceof EngineCall.Remove
                ? open.startedAt() + REMOVE_MS : Deadline.NEVER).max().orElse(Long.MIN_VALUE);
    }

    /// Returns why a container is left; empty if all are gone.
    public Optional<String> failure() {
        return unassigned.firstFailure();
    }
}
