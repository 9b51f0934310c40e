package swarm.core.manager;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.View;
import swarm.runtime.NodeTimeouts;

/// Finds the nodes that cannot dial a manager although it is up. They would be down as soon as that
/// manager leads. Heartbeats name the managers to which a standby link has failed, and only the
/// leader knows which of those are up. The result is kept in its memory, so a manager that is
/// merely switched off causes no report and no write.
final class FailedDials {
    /// A node's heartbeats have arrived without a gap from `upSince` to `heardAt`. `failingSince`
    /// has the addresses in the last one, each with its first report. All are monotonic ms.
    private record Report(long upSince, long heardAt, TreeMap<String, Long> failingSince) { }

    private final TreeMap<NodeId, Report> reports = new TreeMap<>();

    void onLeading() {
        reports.clear();
    }

    void onAgent(ManagerInput.FromAgent input, View view, long now) {
        NodeId node = input.agent().node();
        switch (input.message()) {
            case AgentMessage.Register _ -> reports.remove(node);
            case AgentMessage.Heartbeat heartbeat -> {
                Report last = Optional.ofNullable(reports.get(node))
                        .filter(report -> now - report.heardAt < 2 * view.settings().heartbeatMs())
                        .orElseGet(() -> new Report(now, now, new TreeMap<>()));
                TreeMap<String, Long> failing = new TreeMap<>();
                heartbeat.unreachable().forEach(addr ->
                        failing.put(addr, last.failingSince.getOrDefault(addr, now)));
                reports.put(node, new Report(last.upSince, now, failing));
            }
            case AgentMessage.ToManager _ -> { }
        }
    }

    /// Returns the nodes whose dials to this manager keep failing.
    List<NodeId> to(Node manager, View view) {
        reports.keySet().removeIf(id -> view.node(id).filter(node -> !node.down()).isEmpty());
        String addr = manager.manager().orElseThrow().addr();
        return reports.keySet().stream().filter(id -> !id.equals(manager.id()))
                .filter(id -> reports.get(id).failingSince.containsKey(addr))
                .filter(id -> wasLongUp(manager, reports.get(id).failingSince.get(addr), view))
                .toList();
    }

    /// Whether the manager was up after this time for long enough that each node has dialed again.
    boolean wasLongUp(Node manager, long sinceMs, View view) {
        long redialedMs =
                NodeTimeouts.STANDBY_MS + NodeTimeouts.nodeDownMs(view.settings().heartbeatMs());
        return Optional.ofNullable(reports.get(manager.id())).filter(report ->
                report.heardAt - Math.max(report.upSince, sinceMs) > redialedMs).isPresent();
    }
}
