package swarm.core.dispatcher;

import static swarm.runtime.Deadline.NEVER;
import static swarm.runtime.NodeTimeouts.nodeDownMs;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.NodeId;
import swarm.runtime.Suspension;

/// The heartbeat deadlines of the nodes. A node is down after three missed heartbeats, the last of
/// which may be late by half a period: a node that was disconnected for two periods has then time
/// to reconnect, whenever that began. After a leader change, nodes that have not contacted the new
/// leader get more time as long as others still arrive, because all of them reconnect at once. Time
/// during which this process itself was suspended does not count as silence.
final class Liveness {
    /// Maximum of that additional time.
    private static final long COMING_MAX_MS = 30_000;

    /// How long a node may be silent whose daemon has announced its stop: enough for a restart or
    /// an upgrade.
    private static final long RESTART_MS = 30_000;

    private static final long ORPHANED_MS = 24 * 3_600_000L;

    /// When each node will be marked down, in monotonic ms. Every heartbeat moves it. Nodes
    /// that are down have none.
    private final SortedMap<NodeId, Long> deadlines = new TreeMap<>();

    /// A lower bound of all deadlines, so that thousands of nodes need not be checked before it.
    private long earliest = NEVER;

    /// The nodes that have not contacted this leader yet.
    private final SortedSet<NodeId> unheard = new TreeSet<>();
    /// Further nodes are expected until this time, because one has just arrived.
    private long comingUntil = Long.MIN_VALUE;

    /// When the tasks of each node that is down are marked orphaned, in monotonic ms.
    private final SortedMap<NodeId, Long> orphans = new TreeMap<>();

    /// When the loop last ran, in monotonic ms.
    private long ranAt = NEVER;
    /// The loop runs at least once in this time, the heartbeat period of the last node.
    private long tickMs = 1;

    /// Called whenever the loop runs. A gap of one and a half periods means that this process was
    /// suspended. After a shorter one a node still has half a period for its next heartbeat.
    void tick(long now) {
        if (ranAt != NEVER && new Suspension(3 * tickMs / 2).between(ranAt, now)) {
            extendAll(now - ranAt);
        }
        ranAt = now;
    }

    /// Extends all deadlines once by this time.
    void extendAll(long ms) {
        deadlines.replaceAll((_, deadline) -> deadline + ms);
    }

    /// Counts a node's silence from a time before the election, unless that is long past: all links
    /// may have been away.
    void backdate(NodeId node, long heardAt, long periodMs) {
        if (unheard.contains(node) && heardAt >= ranAt - 2 * periodMs) {
            await(node, heardAt, periodMs);
        }
    }

    /// Adds a node that has not contacted this leader yet.
    void unheard(NodeId node, long now, long periodMs) {
        await(node, now, periodMs);
        unheard.add(node);
    }

    /// Returns whether a node that is not down has not contacted this leader yet.
    boolean anyUnheard() {
        return !unheard.isEmpty();
    }

    List<NodeId> unheard() {
        return List.copyOf(unheard);
    }

    void heard(NodeId node, long now, long periodMs) {
        await(node, now, periodMs);
        orphans.remove(node);
        if (unheard.remove(node)) {
            comingUntil = now + 2 * periodMs;
        }
    }

    /// The heartbeat of a busy node may wait behind its other messages. So each of them counts as
    /// a heartbeat of one period ago, which changes nothing for a node that is on time.
    void active(NodeId node, long now, long periodMs) {
        deadlines.computeIfPresent(node,
                (_, deadline) -> Math.max(deadline, now - periodMs + nodeDownMs(periodMs)));
    }

    /// Extends the deadline that the node was just given, because its daemon restarts.
    void awaitRestart(NodeId node, long now) {
        deadlines.merge(node, now + RESTART_MS, Math::max);
    }

    private void await(NodeId node, long now, long periodMs) {
        long deadline = now + nodeDownMs(periodMs);
        deadlines.put(node, deadline);
        tickMs = periodMs;
        earliest = Math.min(earliest, deadline);
    }

    void down(NodeId node, long now) {
        unheard.remove(node);
        deadlines.remove(node);
        orphans.putIfAbsent(node, now + ORPHANED_MS);
    }

    /// The node has left the swarm in an orderly way.
    void left(NodeId node) {
        down(node, ranAt);
    }

    void forget(NodeId node) {
        unheard.remove(node);
        deadlines.remove(node);
        orphans.remove(node);
    }

    /// Returns the nodes whose deadline is over. They are returned again until `down` is called.
    List<NodeId> silent(long now) {
        if (now < earliest) {
            return List.of();
        }
        earliest = deadlines.values().stream().min(Long::compare).orElse(NEVER);
        return due(deadlines, now).stream().filter(node -> !unheard.contains(node)
                || now >= Math.min(comingUntil, deadlines.get(node) + COMING_MAX_MS)).toList();
    }

    /// Returns the nodes that have been down for 24 hours, so that their tasks are orphaned.
    List<NodeId> downForADay(long now) {
        return due(orphans, now);
    }

    /// The node's tasks have been marked orphaned.
    void orphaned(NodeId node) {
        orphans.put(node, NEVER);
    }

    long deadline() {
        long next = NEVER;
        if (!deadlines.isEmpty() && ranAt != NEVER) {
            long dueAt = earliest > ranAt ? earliest : comingUntil;
            next = Math.min(ranAt + tickMs, dueAt > ranAt ? dueAt : NEVER);
        }
        for (long orphan : orphans.values()) {
            next = Math.min(next, orphan);
        }
        return next;
    }

    private static List<NodeId> due(SortedMap<NodeId, Long> times, long now) {
        List<NodeId> due = new ArrayList<>();
        times.forEach((node, time) -> {
            if (time <= now) {
                due.add(node);
            }
        });
        return due;
    }
}
