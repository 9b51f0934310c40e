package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import swarm.core.model.GenericResource;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Resources;
import swarm.core.model.Task;
import swarm.core.model.TaskSpec;
import swarm.core.model.TaskState;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Rejects tasks whose node no longer satisfies their constraints or reservations, and marks the
/// unfinished tasks of removed nodes ORPHANED. Replacing them is left to the loops that restart
/// tasks. A node is checked when it changes. Only active nodes are checked: the other loops move
/// the tasks away from a drained node, and a paused node keeps its tasks. A node without its
/// engine is not checked either, because its description lacks what the engine reports.
/// (swarmkit manager/orchestrator/constraintenforcer)
public final class ConstraintEnforcer implements ControlLoop {
    private static final String MESSAGE = "task rejected by constraint enforcer";
    private static final String ERR = "assigned node no longer meets constraints";
    private static final String GONE = "Task belonged to a node that has been deleted";

    private final TreeSet<NodeId> dirty = new TreeSet<>();

    @Override public void onStart(View view, Moment moment) {
        view.nodes().forEach(node -> dirty.add(node.id()));
    }

    @Override public void onStart(Task task, View view, Moment moment) {
        task.nodeId().ifPresent(dirty::add);
    }

    @Override public void onEvent(StoreEvent event, View view) {
        if (event.object() instanceof Node node) {
            dirty.add(node.id());
        }
    }

    @Override public List<Transaction> decide(View view, Moment moment) {
        List<Transaction> ended = ControlLoop.decide(dirty, id -> view.node(id)
                .map(node -> check(node, view, moment)).orElseGet(() -> orphan(id, view, moment)));
        return ended.subList(0, Math.min(ended.size(), BATCH_CHANGES));
    }

    @Override public long deadline() {
        return dirty.isEmpty() ? NEVER : 0;
    }

    /// Returns the rejections for one node. If the tasks do not fit together,
    /// the youngest are rejected.
    private static List<Transaction> check(Node node, View view, Moment moment) {
        if (node.spec().availability() != Node.Availability.ACTIVE) {
            return List.of();
        }
        if (!node.engineError().isEmpty()) {
            return List.of();
        }
        List<Transaction> rejected = new ArrayList<>();
        Resources free = node.description().resources();
        for (Task task : view.tasksOn(node.id()).stream().sorted(SlotOrder.BY_AGE).toList()) {
            if (!placed(task)) {
                continue;
            }
            Resources reserved = task.spec().reservations();
            if (fits(task, node, view) && free.holds(reserved) && GenericResource.named(
                    node.description().resources().genericResources(), task.genericResources())) {
                free = free.minus(reserved);
            } else {
                rejected.add(Transaction.updateTask(task.withStatus(task.status()
                        .withState(moment.wallClock(), TaskState.REJECTED, MESSAGE).withErr(ERR))));
            }
        }
        return rejected;
    }

    private static List<Transaction> orphan(NodeId gone, View view, Moment moment) {
        return view.tasksOn(gone).stream().filter(task -> !task.state().terminal())
                .map(task -> Transaction.updateTask(task.withStatus(task.status()
                        .withState(moment.wallClock(), TaskState.ORPHANED, GONE)))).toList();
    }

    private static boolean placed(Task task) {
        return !task.shouldStop() && !task.state().before(TaskState.ASSIGNED)
                && !task.state().terminal();
    }

    /// Returns whether the node satisfies the current constraints of the service, which
    /// may be newer than the task.
    private static boolean fits(Task task, Node node, View view) {
        TaskSpec spec = view.service(task.serviceId())
                .map(service -> service.spec().taskTemplate()).orElse(task.spec());
        return spec.allows(node);
    }
}
