package swarm.core.agent;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.TaskId;
import swarm.runtime.Invariant;

/// The engine calls in progress, with their callers, and the limits for each kind of call. More
/// than eight ordinary calls at once do not speed up an engine. Stops mostly wait for the grace
/// period and pulls for a registry, perhaps for hours, so both have limits of their own and block
/// nothing else. How many images are fetched at the same time is for the engine to choose. The
/// monitor limits its own calls, which must not wait behind calls that hang.
///
/// A call that is *overdue* gives up its place in the lane, and continues. So calls that hang only
/// delay the others, however many they are. An engine that is merely busy completes a slow call
/// now and then, and that makes the others overdue later, the more the slower it was. Further calls
/// would only slow such an engine down, until they all run into their timeouts. Its first starts
/// may take minutes, so it is also asked for its description, which a hung share does not delay.
final class PendingCalls {
    /// Longer than most calls, and shorter than the timeout of an inspection.
    static final long OVERDUE_MS = 8_000;
    /// A call that succeeds after this time shows that the engine is busy.
    private static final long SLOW_MS = 2_000;
    /// The engine then counts as busy for this many times the length of that call. A start takes
    /// several times as long as the create before it.
    private static final long BUSY_FACTOR = 4;
    /// A call is overdue after this time even then. It is the timeout of a start.
    private static final long OVERDUE_MAX_MS = 120_000;
    /// The engine is asked for its description this long before a call is overdue.
    private static final long ASK_AHEAD_MS = SLOW_MS + 1_000;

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

    /// A call in progress. `startedAt` is in monotonic ms.
    record Pending(Caller caller, EngineCall call, long startedAt) { }

    /// A kind of call, with its number of places. [HungTasks] chooses the calls of SUSPECT.
    enum Lane {
        WORKING(8), SUSPECT(8), STOPPING(128), PULLING(128), MONITORING(Integer.MAX_VALUE);

        private final int callsMax;

        Lane(int callsMax) {
            this.callsMax = callsMax;
        }
    }

    /// By number, until answered.
    private final Map<Long, Pending> pending = new TreeMap<>();

    /// The lanes of the calls that are not overdue, by number, and so the oldest first.
    private final TreeMap<Long, Lane> places = new TreeMap<>();

    /// Number of places that are taken in each lane.
    private final Map<Lane, Integer> busy = new EnumMap<>(Lane.class);

    /// The number of the last call.
    private long last;

    /// The time of the present step, in monotonic ms.
    private long now;

    /// When a slow call last succeeded, in monotonic ms; MIN_VALUE if none has.
    private long busyAt = Long.MIN_VALUE;

    /// Until when the engine counts as busy, in monotonic ms; MIN_VALUE if it never was.
    private long busyUntil = Long.MIN_VALUE;

    /// When the engine was last asked for its description, in monotonic ms; MIN_VALUE if never.
    private long askedAt = Long.MIN_VALUE;

    /// True until it has answered.
    private boolean asking;

    /// Begins a step. Returns the calls that have become overdue.
    List<Pending> advance(long time) {
        now = time;
        List<Pending> overdue = new ArrayList<>();
        while (now >= deadline()) {
            overdue.add(pending.get(places.firstKey()));
            release(places.firstKey());
        }
        return overdue;
    }

    /// Returns when the next call is overdue; NEVER if no call has a place.
    long deadline() {
        return places.isEmpty() ? NEVER : overdueAt(pending.get(places.firstKey()));
    }

    private long overdueAt(Pending call) {
        return Math.clamp(asking ? NEVER : busyUntil, call.startedAt() + OVERDUE_MS,
                call.startedAt() + OVERDUE_MAX_MS);
    }

    /// Returns when to ask the engine for its description; NEVER if no ordinary call waits for it.
    long askAt() {
        return places.keySet().stream().map(pending::get)
                .filter(call -> !asking && lane(call.call()) == Lane.WORKING)
                .mapToLong(call -> overdueAt(call) - ASK_AHEAD_MS).filter(due -> due > askedAt)
                .findFirst().orElse(NEVER);
    }

    long busyAt() {
        return busyAt;
    }

    boolean room(EngineCall call) {
        return room(lane(call));
    }

    boolean room(Lane lane) {
        return busy.getOrDefault(lane, 0) < lane.callsMax;
    }

    /// Adds a call in its usual lane to the outputs `made`.
    void start(Caller caller, EngineCall call, List<AgentOutput> made) {
        start(caller, call, lane(call), made);
    }

    /// Adds a call to the outputs `made`. Returns its number.
    long start(Caller caller, EngineCall call, Lane lane, List<AgentOutput> made) {
        if (call instanceof EngineCall.Describe) {
            askedAt = now;
            asking = true;
        }
        last++;
        pending.put(last, new Pending(caller, call, now));
        places.put(last, lane);
        busy.merge(lane, 1, Integer::sum);
        made.add(new AgentOutput.Call(last, call));
        return last;
    }

    /// Ends the call that was answered at this time, unless it was abandoned.
    Optional<Pending> onAnswer(AgentInput.CallFinished finished, long time) {
        Optional<Pending> ended = end(finished.callId());
        boolean isDescription =
                ended.filter(call -> call.call() instanceof EngineCall.Describe).isPresent();
        asking &= !isDescription;
        // A pull that waits for a name server delays the description of an idle engine too.
        boolean showsLoad = isDescription && pending.values().stream()
                .noneMatch(call -> call.call() instanceof EngineCall.EnsureImage);
        boolean wasSlow = ended.filter(call -> showsLoad || lane(call.call()) == Lane.WORKING)
                .filter(call -> time - call.startedAt() >= SLOW_MS).isPresent();
        boolean succeeded = !(finished.answer() instanceof EngineAnswer.Failed
                || finished.answer() instanceof EngineAnswer.InProgress);
        if (wasSlow && succeeded) {
            long busyMs = Math.min(BUSY_FACTOR * (time - ended.get().startedAt()), OVERDUE_MAX_MS);
            busyAt = time;
            busyUntil = Math.max(busyUntil, time + busyMs);
        }
        return ended;
    }

    Optional<Pending> end(long id) {
        release(id);
        return Optional.ofNullable(pending.remove(id));
    }

    private void release(long id) {
        Optional.ofNullable(places.remove(id))
                .ifPresent(lane -> busy.merge(lane, -1, Integer::sum));
        checkLanes();
    }

    private void checkLanes() {
        int counted = 0;
        for (int calls : busy.values()) {
            counted += calls;
        }
        Invariant.check(counted == places.size(), "the lanes count each call once: {}, {} of {}",
                busy, counted, places.size());
    }

    Collection<Pending> all() {
        return pending.values();
    }

    /// Whether an inspection is in progress that is not expected to hang.
    boolean anyInspection() {
        return places.entrySet().stream().anyMatch(place -> place.getValue() == Lane.WORKING
                && pending.get(place.getKey()).call() instanceof EngineCall.Inspect);
    }

    /// Returns whether a call fetches an image or volumes, and reports its own progress.
    static boolean isPull(EngineCall call) {
        return lane(call) == Lane.PULLING;
    }

    static Lane lane(EngineCall call) {
        return switch (call) {
            case EngineCall.Stop _ -> Lane.STOPPING;
            case EngineCall.EnsureImage _, EngineCall.FetchVolumes _ -> Lane.PULLING;
            case EngineCall.Describe _, EngineCall.ListContainers _, EngineCall.FindEnded _,
                    EngineCall.ListVolumes _ -> Lane.MONITORING;
            case EngineCall.Inspect _, EngineCall.Create _, EngineCall.Start _,
                    EngineCall.Remove _ -> Lane.WORKING;
        };
    }
}
