package swarm.core.migration;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import swarm.core.model.ImageReference;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.SlotRoles;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.Volume;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Finds the objects of an old form in a leader's first view, and converts them:
///
/// - A node's problems are a list.
/// - A service whose update has failed knows the task that was the reason.
/// - A service knows its former images by their digests alone.
/// - A task without a node may not start yet.
/// - An old copy of a volume has a note.
/// - The error of a task has a kind.
/// - A slot with more than its first task has stored roles.
/// - A task without a role is shut down.
///
/// Tasks come first, because the roles are derived from them. An interrupted conversion is
/// continued by the next leader.
public final class Migration implements ControlLoop {
    private final TreeSet<NodeId> nodes = new TreeSet<>();
    private final TreeSet<ServiceId> services = new TreeSet<>();
    private final TreeSet<TaskId> tasks = new TreeSet<>();
    private final TreeSet<String> volumes = new TreeSet<>();
    private final TreeSet<Slot> slots = new TreeSet<>();

    @Override public void onStart(View view, Moment moment) {
        view.nodes().stream().filter(Migration::hasOnlyCauses).map(Node::id).forEach(nodes::add);
        view.volumeTable().all().stream().filter(StaleCopies::lacksNote).map(Volume::key)
                .forEach(volumes::add);
    }

    @Override public void onStart(Service service, View view, Moment moment) {
        if (!converted(service, view).equals(service)) {
            services.add(service.id());
        }
    }

    @Override public void onStart(Task task, View view, Moment moment) {
        if (!converted(task).equals(task)) {
            tasks.add(task.id());
        }
        if (lacksRoles(task, view)) {
            slots.add(Slot.of(task));
        }
    }

    @Override public void onEvent(StoreEvent event, View view) { }

    public boolean isDone() {
        return nodes.isEmpty() && services.isEmpty() && tasks.isEmpty() && slots.isEmpty()
                && volumes.isEmpty();
    }

    @Override public long deadline() {
        return isDone() ? NEVER : 0;
    }

    @Override public List<Transaction> decide(View view, Moment moment) {
        List<Change> changes = new ArrayList<>();
        if (tasks.isEmpty()) {
            while (!slots.isEmpty() && changes.size() < BATCH_CHANGES / 2) {
                changes.addAll(convert(slots.removeFirst(), view));
            }
        }
        while (!tasks.isEmpty() && changes.size() < BATCH_CHANGES) {
            view.task(tasks.removeFirst())
                    .ifPresent(task -> changes.add(new Change.TaskUpdate(converted(task))));
        }
        if (changes.isEmpty() && !services.isEmpty()) {
            view.service(services.removeFirst())
                    .ifPresent(service -> changes.add(new Change.Update(converted(service, view))));
        }
        if (changes.isEmpty() && !nodes.isEmpty()) {
            view.node(nodes.removeFirst()).filter(Migration::hasOnlyCauses)
                    .ifPresent(node -> changes.add(new Change.Update(converted(node))));
        }
        if (changes.isEmpty() && !volumes.isEmpty()) {
            view.volumeTable().find(volumes.removeFirst()).filter(StaleCopies::lacksNote).ifPresent(
                    copy -> changes.add(new Change.Update(StaleCopies.converted(copy, view))));
        }
        return changes.isEmpty() ? List.of() : List.of(Transaction.of(changes));
    }

    /// Releases before 0.5.0 stored a node's problems as one line of text.
    private static boolean hasOnlyCauses(Node node) {
        return node.description().problems().isEmpty() && !node.description().causes().isEmpty();
    }

    private static Node converted(Node node) {
        Node.Description old = node.description();
        return node.withDescription(new Node.Description(old.hostname(), old.platform(),
                old.resources(), old.engine(), old.tlsInfo(),
                Problem.Kind.OTHER.ifAny(old.causes()), old.stopping(), old.dataPath()));
    }

    /// Version 0.5.0 has stored one former image, with its name.
    private static Service converted(Service service, View view) {
        return StoredFailures.addedTo(service, view)
                .withFormerDigests(ImageReference.digestOrWhole(service.formerDigests()));
    }

    private static Task converted(Task task) {
        boolean startsUnplaced = task.wanted() && task.state().before(TaskState.ASSIGNED)
                && task.desiredState() != TaskState.READY;
        Task held = startsUnplaced ? task.withDesired(TaskState.READY) : task;
        if (task.status().problem().isPresent() || task.status().err().isEmpty()) {
            return held;
        }
        return StoredErrors.problem(task).map(task.status()::withProblem).map(held::withStatus)
                .orElse(held);
    }

    /// Returns whether a task's slot has no stored roles, and the task alone does not show them.
    private static boolean lacksRoles(Task task, View view) {
        if (task.desiredState() == TaskState.REMOVE || view.service(task.serviceId()).isEmpty()) {
            return false;
        }
        Optional<SlotRecord> record = view.slotRecord(SlotRecord.key(task));
        if (record.isPresent()) {
            return record.get().rolesIn(task.serviceId()).isEmpty();
        }
        return task.shouldStop() || view.tasksIn(Slot.of(task)).stream()
                .anyMatch(other -> other != task && other.desiredState() != TaskState.REMOVE);
    }

    private static List<Change> convert(Slot place, View view) {
        SlotState old = SlotState.of(view.service(place.service()).orElseThrow(), place, view);
        SlotRoles roles = new DerivedRoles(old.service(), old.tasks(), old.record(), view).roles();
        SlotState slot = old.withRoles(roles).withRecord(old.record().withoutOldFacts());
        List<Change> changes = new ArrayList<>(slot.save().stream().toList());
        for (Task task : slot.withoutRole()) {
            changes.add(new Change.TaskUpdate(task.withDesired(TaskState.SHUTDOWN)));
        }
        return changes;
    }
}
