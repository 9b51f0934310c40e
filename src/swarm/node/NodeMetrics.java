package swarm.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.api.MetricsText;
import swarm.core.model.Problem;
import swarm.node.manager.ManagerMetrics;
import swarm.node.membership.NodeState;

/// The metrics of this node and, on a manager, of the swarm. Everything is read from what the
/// threads of the node have published, so a scrape sends them nothing and waits for none of them.
///
/// Source: swarmkit node/node.go and manager/manager.go, for the names that Docker has.
public final class NodeMetrics {
    private NodeMetrics() { }

    public static String of(Lifecycle lifecycle) {
        MetricsText out = new MetricsText();
        Optional<SwarmNode> member = lifecycle.member();
        Optional<NodeState> self = member.map(SwarmNode::state)
                .or(() -> lifecycle.suspended().map(Lifecycle.Suspended::self));
        out.gauge("node_active", "Whether the node is in a swarm, and neither locked nor refused.")
                .add(member.filter(node -> !node.refused()).isPresent());
        out.gauge("node_manager", "Whether the node is a manager.")
                .add(self.filter(NodeState::manager).isPresent());
        self.ifPresent(state -> out.gauge("node_info", "The ids of the node and of its swarm.")
                .add(1, "node_id", state.node().text(), "swarm_id", state.cluster()));
        member.ifPresent(node -> ofMember(node, out));
        return out.text();
    }

    private static void ofMember(SwarmNode node, MetricsText out) {
        out.gauge("node_certificate_expiry_timestamp_seconds", "When its certificate expires.").add(
                node.local().credentials.identity().certificate().notAfter().getEpochSecond());
        List<Problem> problems = new ArrayList<>(node.problems());
        node.manager().ifPresent(manager -> ManagerMetrics.write(manager, problems, out));
        out.gauge("node_problems", "The number of the node's problems by kind.").addKinds(problems);
    }
}
