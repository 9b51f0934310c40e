package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import swarm.core.model.GenericResource;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.Resources;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Reports what a node's agent cannot: that the node no longer has the resources that a task has
/// reserved, or was removed. The planner then stops and replaces the task; it checks placement
/// constraints itself. A node is checked when it changes, if it is active and has its engine.
/// (swarmkit manager/orchestrator/constraintenforcer)
public final class ConstraintEnforcer implements ControlLoop {
    private static final String GONE = "Task belonged to a node that has been deleted";

    /// The nodes to check, in the order of their changes.
    private final SequencedSet<NodeId> dirty = new LinkedHashSet<>();
    /// The check of the first of them, once it has begun. Dropped if that node changes again.
    private Optional<Check> begun = Optional.empty();

    /// The tasks of a node that are still to be read, and those read so far that reserve resources.
    private record Check(Iterator<Task> unread, List<Task> reserving) { }

    @Override public void onStart(View view, Moment moment) {
        view.nodes().forEach(node -> dirty.add(node.id()));
    }

    @Override public void onStart(Task task, View view, Moment moment) {
        task.nodeId().ifPresent(dirty::add);
    }

    @Override public void onEvent(StoreEvent event, View view) {
        if (event.object() instanceof Node node) {
            dirty.add(node.id());
            if (dirty.getFirst().equals(node.id())) {
                begun = Optional.empty();
            }
        }
    }

    @Override public List<Transaction> decide(View view, Moment moment) {
        List<Transaction> ended = new ArrayList<>();
        for (int i = 0; i < CHECKS_MAX && !dirty.isEmpty(); i++) {
            Optional<Node> node = view.node(dirty.getFirst());
            Check check = begun.orElseGet(() -> new Check(node.filter(found -> !checked(found))
                    .isPresent() ? Collections.emptyIterator()
                    : view.tasksOn(dirty.getFirst()).iterator(), new ArrayList<>()));
            begun = Optional.of(check);
            if (check.unread().hasNext()) {
                view.task(check.unread().next().id()).flatMap(task -> node.isEmpty()
                        ? orphan(task, moment)
                        : check(task, node.get(), check, view)).ifPresent(ended::add);
            } else if (ended.isEmpty()) {
                node.ifPresent(found -> ended.addAll(overcommitted(found, check, view)));
                begun = Optional.empty();
                if (!ended.isEmpty()) {
                    break;
                }
                dirty.removeFirst();
            } else {
                break;
            }
        }
        return ended;
    }

    @Override public long deadline() {
        return dirty.isEmpty() ? NEVER : 0;
    }

    private static boolean checked(Node node) {
        return node.spec().availability() == Node.Availability.ACTIVE
                && node.engineError().isEmpty();
    }

    /// Returns the rejection of a task that does not fit on its node, even if it is alone there.
    private static Optional<Transaction> check(Task task, Node node, Check check, View view) {
        if (!placed(task)) {
            return Optional.empty();
        }
        if (!GenericResource.named(
                node.description().resources().genericResources(), task.genericResources())) {
            return Optional.of(reject(task, view));
        }
        // A task that is only prepared may have the room of the task that it replaces.
        if (!task.spec().reservations().equals(Resources.NONE)
                && task.desiredState() != TaskState.READY) {
            check.reserving().add(task);
        }
        return Optional.empty();
    }

    /// Returns the rejections of the youngest tasks, if the tasks do not fit together.
    private static List<Transaction> overcommitted(Node node, Check check, View view) {
        List<Transaction> rejected = new ArrayList<>();
        Resources free = node.description().resources();
        check.reserving().sort(Task.BY_AGE);
        for (Task task : check.reserving()) {
            if (free.holds(task.spec().reservations())) {
                free = free.minus(task.spec().reservations());
            } else if (rejected.size() < BATCH_CHANGES) {
                view.task(task.id()).filter(ConstraintEnforcer::placed)
                        .ifPresent(current -> rejected.add(reject(current, view)));
            }
        }
        return rejected;
    }

    /// The successor of an evicted task starts at once. So a task is only marked if it may still
    /// write its data, or report its result.
    private static Transaction reject(Task task, View view) {
        boolean endMatters = hasData(task, view) || task.canFinish();
        return Transaction.updateTask(
                task.withStatus(endMatters ? task.status().unfit() : task.status().evicted()));
    }

    private static boolean hasData(Task task, View view) {
        return view.service(task.serviceId()).filter(service -> Storage.of(task, service).hasData())
                .isPresent();
    }

    private static Optional<Transaction> orphan(Task task, Moment moment) {
        if (task.state().terminal()) {
            return Optional.empty();
        }
        return Optional.of(Transaction.updateTask(task.withStatus(
                task.status().withState(moment.wallClock(), TaskState.ORPHANED, GONE))));
    }

    private static boolean placed(Task task) {
        return task.wanted() && task.occupiesNode() && !task.has(Problem.Kind.INTERRUPTED);
    }
}
