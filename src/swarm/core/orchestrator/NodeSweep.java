package swarm.core.orchestrator;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.BiFunction;
import swarm.core.model.NodeId;
import swarm.core.store.ControlLoop;
import swarm.core.store.View;

/// Walks the objects of changed nodes in parts. One entry of the log can change hundreds of nodes,
/// and each may have thousands of tasks.
final class NodeSweep<T> {
    private final BiFunction<View, NodeId, List<T>> objectsOn;
    /// The nodes whose walk has not begun, in the order of their changes.
    private final SequencedSet<NodeId> nodes = new LinkedHashSet<>();
    /// The remaining objects of the current node.
    private Iterator<T> unread = Collections.emptyIterator();

    NodeSweep(BiFunction<View, NodeId, List<T>> objectsOn) {
        this.objectsOn = objectsOn;
    }

    void add(NodeId node) {
        nodes.add(node);
    }

    boolean isEmpty() {
        return nodes.isEmpty() && !unread.hasNext();
    }

    /// Returns the next objects, in the state that they had when the walk of their node began.
    List<T> next(View view) {
        List<T> objects = new ArrayList<>();
        for (int i = 0; i < ControlLoop.CHECKS_MAX && !isEmpty(); i++) {
            if (unread.hasNext()) {
                objects.add(unread.next());
            } else {
                unread = objectsOn.apply(view, nodes.removeFirst()).iterator();
            }
        }
        if (!unread.hasNext()) {
            // An iterator keeps its whole view in memory.
            unread = Collections.emptyIterator();
        }
        return objects;
    }
}
