package swarm.net.proxy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import swarm.runtime.Time;

/// The tasks behind one published port, used in turn. An unreachable task is reported once and is
/// tried after all others for some seconds. So a lost node delays one client, not every client.
final class LoadBalancer {
    private static final long UNREACHABLE_MS = 5_000;

    private final String port;
    private final Consumer<String> log;
    /// Replaced by `routeTo`. Guarded by this, like all fields below.
    private List<Target> targets = List.of();
    /// Number of calls of `next`.
    private int turn;
    /// When each unreachable target failed last, in monotonic ms. Removed when the
    /// target works again or is no longer used.
    private final Map<Target, Long> unreachable = new HashMap<>();

    LoadBalancer(String port, Consumer<String> log) {
        this.port = port;
        this.log = log;
    }

    synchronized void routeTo(List<Target> to) {
        targets = List.copyOf(to);
        unreachable.keySet().retainAll(to);
    }

    synchronized boolean contains(Target target) {
        return targets.contains(target);
    }

    /// Returns all targets, in the order in which the next client should try them.
    synchronized List<Target> next() {
        List<Target> order = new ArrayList<>(targets);
        if (!order.isEmpty()) {
            Collections.rotate(order, -Math.floorMod(turn++, order.size()));
        }
        long now = Time.now();
        order.sort((a, b) -> Boolean.compare(isUnreachable(a, now), isUnreachable(b, now)));
        return order;
    }

    private boolean isUnreachable(Target target, long now) {
        return unreachable.containsKey(target) && now - unreachable.get(target) < UNREACHABLE_MS;
    }

    synchronized void markReachable(Target target) {
        unreachable.remove(target);
    }

    synchronized void markUnreachable(Target target, IOException why) {
        if (targets.contains(target) && unreachable.put(target, Time.now()) == null) {
            log.accept("published port " + port + ": " + target.task() + " at "
                    + target.address().getHostString() + ":" + target.address().getPort()
                    + " is unreachable and is tried last: " + why.getMessage());
        }
    }
}
