package swarm.core.dispatcher;

import java.util.List;
import swarm.core.model.Cluster;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Completes a rotation of the root certificate. Reachable nodes are asked to renew their
/// certificates, a few at a time. When every node has a certificate of the new root, the old root
/// is removed. A disconnected node delays this until it is back or removed. The whole state is in
/// the store, so that another leader can continue. (swarmkit ca/reconciler.go)
public final class RootRotation implements ControlLoop {
    /// Maximum number of nodes that renew at a time. They all contact one manager.
    private static final int RENEWING_MAX = 30;

    /// Whether the cluster or a node has changed since the last decision.
    private boolean changed = true;

    @Override public void onEvent(StoreEvent event, View view) {
        changed |= event.object() instanceof Cluster || event.object() instanceof Node;
    }

    @Override public List<Transaction> decide(View latestView, Moment moment) {
        if (!changed) {
            return List.of();
        }
        changed = false;
        return latestView.cluster().flatMap(cluster -> cluster.signer().next()
                .filter(next -> behind(latestView, next).isEmpty())
                .map(next -> List.of(Transaction.update(cluster.rotated(next)))))
                .orElse(List.of());
    }

    /// Returns the nodes that should renew their certificates now.
    static List<NodeId> due(View view) {
        return view.cluster().flatMap(cluster -> cluster.signer().next())
                .map(next -> behind(view, next).stream()
                        .filter(node -> node.status().state() == Node.State.READY)
                        .limit(RENEWING_MAX).map(Node::id).toList())
                .orElse(List.of());
    }

    /// Returns the nodes whose certificate is not from the new root, except nodes that have left.
    private static List<Node> behind(View view, Cluster.Rotation next) {
        return view.nodes().stream().filter(node -> !node.left() && !next.reached(node)).toList();
    }
}
