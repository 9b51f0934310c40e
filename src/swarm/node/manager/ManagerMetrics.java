package swarm.node.manager;

import java.util.List;
import swarm.core.api.MetricsText;
import swarm.core.api.SwarmMetrics;
import swarm.core.model.Problem;
import swarm.runtime.Time;

/// The metrics of a manager and of its swarm, from the status that its thread has published.
public final class ManagerMetrics {
    private ManagerMetrics() { }

    /// Adds the manager's own problems to `problems`. The swarm is left out while the view is older
    /// than the manager's start.
    public static void write(LocalManager manager, List<Problem> problems, MetricsText out) {
        ManagerLoop loop = manager.loop();
        ManagerLoop.Status now = loop.now();
        boolean works = !loop.stuck();
        if (!works || !now.hearsLeader()) {
            problems.add((works ? Problem.Kind.NO_LEADER : Problem.Kind.MANAGER_SILENT).of(""));
        }
        out.gauge("manager_leader", "Whether this manager is the leader.")
                .add(works && now.leads());
        out.gauge("manager_quorum", "Whether this manager has a leader, which needs a quorum.")
                .add(works && now.hearsLeader());
        out.gauge("manager_voters", "The number of managers that vote.")
                .add(now.members().voters().size());
        out.begin("counter", "manager_elections_total", "The elections whose winner it has seen.")
                .add(loop.elections());
        manager.commitTimes().write(out.begin("histogram", "raft_transaction_latency_seconds",
                "How long the changes of clients took to commit while this manager led."));
        if (loop.known().current()) {
            SwarmMetrics.write(loop.now().view(), Time.wall(), out);
        }
    }
}
