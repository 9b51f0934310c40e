package sim.oracles;

import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import sim.oracles.MaintenanceOracle.Run;

/// Checks from the containers that one update keeps all replicas but `Parallelism` running, and
/// keeps its `Delay`. The update occupies a replica from the moment when it stops or doubles the
/// old container, until the new one has been healthy for the delay.
///
/// A replica that a host operation takes away is not the update's doing, and does not count.
public final class UpdateOracle {
    private record Occupied(ExpectedSlot slot, long untilMs) { }

    /// The replicas that the update has reached, by name.
    private final TreeMap<String, Occupied> reached = new TreeMap<>();
    /// Those whose old container has stopped before a new one ran.
    private final TreeSet<String> stopped = new TreeSet<>();

    void onStop(Run run, long nowMs) {
        if (!run.current() && run.wasHealthy()) {
            stopped.add(run.slot().name);
            reach(run.slot(), nowMs);
        }
    }

    void onStart(Run run, boolean besideOld, long nowMs) {
        if (!run.current()) {
            return;
        }
        ExpectedSlot slot = run.slot();
        if (besideOld) {
            reach(slot, nowMs);
        }
        if (!slot.service.broken()) {
            long untilMs = nowMs + slot.service.healthyAfterMs() + slot.service.updateDelayMs();
            reached.computeIfPresent(slot.name,
                    (_, before) -> new Occupied(slot, Math.min(before.untilMs, untilMs)));
        }
    }

    private void reach(ExpectedSlot slot, long nowMs) {
        Workload service = slot.service;
        if (!isLimited(service) || !counts(slot) || reached.containsKey(slot.name)) {
            return;
        }
        List<String> occupied = reached.values().stream()
                .filter(other -> delaysOthers(other.slot) && nowMs < other.untilMs)
                .map(other -> other.slot.name).toList();
        Violation.unless(occupied.size() < service.parallelism(),
                "the update reaches " + slot.name + " before it is done with " + occupied);
        reached.put(slot.name, new Occupied(slot, Workload.FOREVER));
    }

    /// An update waits for a host that is down only if it has stopped the replica there.
    private boolean delaysOthers(ExpectedSlot slot) {
        return counts(slot) && (!slot.wasDown || stopped.contains(slot.name));
    }

    /// With the failure action `continue`, the user has asked for a broken version in all replicas.
    private static boolean isLimited(Workload service) {
        boolean breaksAll = service.broken() && service.continuesAfterFailure();
        return service.parallelism() > 0 && !service.removed && !breaksAll;
    }

    /// A global service has no replica on a host that is away or excluded.
    private static boolean counts(ExpectedSlot slot) {
        boolean isTakenAway = slot.displaced() || slot.longAway;
        return !isTakenAway && !slot.surplus && !(slot.service.global() && slot.disturbed);
    }
}
