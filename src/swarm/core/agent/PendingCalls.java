package swarm.core.agent;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.engine.EngineCall;
import swarm.core.model.TaskId;
import swarm.runtime.Invariant;

/// The engine calls in progress, with their callers, and the limits for each kind of call. More
/// than eight ordinary calls at once do not speed up an engine. Stops mostly wait for the grace
/// period and pulls for a registry, perhaps for hours, so both have limits of their own and block
/// nothing else. How many images are fetched at the same time is for the engine to choose. The
/// monitor limits its own calls, which must not wait behind calls that hang.
final class PendingCalls {
    /// The part of the agent that made a call.
    sealed interface Caller {
        /// The machine of a task.
        record OfTask(TaskId task) implements Caller { }

        /// The removal of a container without a task.
        record OfStray(String containerId) implements Caller { }

        /// The check of the users' containers on networks.
        record OfAttached() implements Caller { }

        /// The reporter of the volumes.
        record OfVolumes() implements Caller { }

        /// The monitor of the engine.
        record OfWatch() implements Caller { }
    }

    /// A call in progress.
    record Pending(Caller caller, EngineCall call) { }

    /// A kind of call, with the most that may be in progress.
    enum Lane {
        WORKING(8), STOPPING(128), PULLING(128), MONITORING(Integer.MAX_VALUE);

        private final int callsMax;

        Lane(int callsMax) {
            this.callsMax = callsMax;
        }
    }

    /// By number, until answered.
    private final Map<Long, Pending> pending = new TreeMap<>();

    /// Number of calls in progress in each lane.
    private final Map<Lane, Integer> busy = new EnumMap<>(Lane.class);

    /// The number of the last call.
    private long last;

    boolean room(EngineCall call) {
        return room(lane(call));
    }

    boolean room(Lane lane) {
        return busy.getOrDefault(lane, 0) < lane.callsMax;
    }

    /// Adds a call to the outputs `made`. Returns its number.
    long start(Caller caller, EngineCall call, List<AgentOutput> made) {
        last++;
        pending.put(last, new Pending(caller, call));
        busy.merge(lane(call), 1, Integer::sum);
        made.add(new AgentOutput.Call(last, call));
        return last;
    }

    Optional<Pending> end(long id) {
        Optional<Pending> ended = Optional.ofNullable(pending.remove(id));
        ended.ifPresent(call -> busy.merge(lane(call.call()), -1, Integer::sum));
        checkLanes();
        return ended;
    }

    private void checkLanes() {
        int counted = 0;
        for (int calls : busy.values()) {
            counted += calls;
        }
        Invariant.check(counted == pending.size(), "the lanes count each call once: {}, {} of {}",
                busy, counted, pending.size());
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    boolean anyInspection() {
        return pending.values().stream()
                .anyMatch(open -> open.call() instanceof EngineCall.Inspect);
    }

    static Lane lane(EngineCall call) {
        return switch (call) {
            case EngineCall.Stop _ -> Lane.STOPPING;
            case EngineCall.EnsureImage _ -> Lane.PULLING;
            case EngineCall.Describe _, EngineCall.ListContainers _, EngineCall.FindEnded _,
                    EngineCall.ListVolumes _ -> Lane.MONITORING;
            case EngineCall.Inspect _, EngineCall.Create _, EngineCall.Start _,
                    EngineCall.Remove _ -> Lane.WORKING;
        };
    }
}
