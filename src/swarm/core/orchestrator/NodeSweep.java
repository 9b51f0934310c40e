package swarm.core.orchestrator;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.store.ControlLoop;
import swarm.core.store.View;

/// Walks the tasks of changed nodes in parts. One entry of the log can change hundreds of nodes,
/// and each may have thousands of tasks.
final class NodeSweep {
    /// The nodes whose walk has not begun, in the order of their changes.
    private final SequencedSet<NodeId> nodes = new LinkedHashSet<>();
    /// The remaining tasks of the current node.
    private Iterator<Task> unread = Collections.emptyIterator();

    void add(NodeId node) {
        nodes.add(node);
    }

    boolean isEmpty() {
        return nodes.isEmpty() && !unread.hasNext();
    }

    /// Returns the next tasks, in the state that they had when the walk of their node began.
    List<Task> next(View view) {
        List<Task> tasks = new ArrayList<>();
        for (int i = 0; i < ControlLoop.CHECKS_MAX && !isEmpty(); i++) {
            if (unread.hasNext()) {
                tasks.add(unread.next());
            } else {
                unread = view.tasksOn(nodes.removeFirst()).iterator();
            }
        }
        if (!unread.hasNext()) {
            // An iterator keeps its whole view in memory.
            unread = Collections.emptyIterator();
        }
        return tasks;
    }
}
