package sim.oracles;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import sim.worlds.ClusterWorld;
import sim.worlds.DataUser;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.store.View;

/// Checks one service of the [DataUser], from its tasks and their nodes:
/// - A pinned slot leaves the node with its data only if that was removed.
/// - Another slot leaves that node, or a node on which its task may still write, only if
///   that was drained, removed, excluded, or lost for long. A node that rejects it counts as lost.
/// - A healthy task is stopped only for a prepared successor, in an update or after its wait. One
///   on a lost node may also be given up when its successor has failed.
/// - A node on which a slot has run is its home at once. Nothing leads back to the old one.
///
/// [WriterOracle] checks the containers, and [AddressOracle] their addresses.
public final class DataOracle {
    /// A slot as it was when last seen with one running task on the available node with its data.
    private static final class Settled {
        private final Task task;
        /// The node's record as last seen.
        private Node node;
        /// When the node was last seen available and had rejected no task, in virtual µs.
        private long availableAtUs;
        /// Whether it has rejected a task of the slot since then.
        private boolean rejects;
        /// Whether the node has been drained or removed since then.
        private boolean givenUp;
        /// Whether it has been lost for long enough.
        private boolean awaited;
        /// Whether a task has been allowed to start on another node, which may be the home now.
        private boolean left;

        Settled(Task task, Node node, long nowUs) {
            this.task = task;
            this.node = node;
            this.availableAtUs = nowUs;
        }
    }

    final DataUser.Plan plan;
    private final ClusterWorld world;
    private final WriterOracle writers;
    private final AddressOracle addresses;
    private final TreeMap<Long, Settled> slots = new TreeMap<>();
    /// The tasks that were seen with a node. With shared data one may be prepared anywhere, and
    /// counts when it may start.
    private final TreeSet<TaskId> placed = new TreeSet<>();
    /// The tasks that were seen running although they should stop.
    private final TreeSet<TaskId> stopped = new TreeSet<>();
    /// The state after the last entry.
    private View last = View.empty();

    public DataOracle(ClusterWorld world, DataUser.Plan plan) {
        this.world = world;
        this.plan = plan;
        this.writers = new WriterOracle(world, plan);
        this.addresses = new AddressOracle(world, plan);
    }

    /// Checks the state after an entry, when the first manager has applied it. It must see each
    /// entry: a drain can come and go within milliseconds.
    public void onApplied(View view) {
        if (view.index() > last.index()) {
            view.serviceNamed(plan.name()).ifPresent(service -> {
                List<Task> tasks = List.copyOf(view.tasksOf(service.id()));
                addresses.check(tasks, view);
                writers.check(tasks, view);
                if (plan.mount() != DataUser.Mount.NONE) {
                    check(service, tasks, view);
                }
            });
            last = view;
        }
    }

    private void check(Service service, List<Task> tasks, View view) {
        slots.values().forEach(slot -> follow(slot, tasks, view));
        for (Task task : tasks) {
            boolean mayStart = task.desiredState() == TaskState.RUNNING;
            if (task.nodeId().isPresent() && (mayStart || !shared()) && placed.add(task.id())) {
                checkPlacement(task, view);
            }
        }
        for (Task task : tasks.stream().filter(its -> its.state() == TaskState.RUNNING).toList()) {
            List<Task> others = tasks.stream()
                    .filter(other -> other.slot() == task.slot() && other != task).toList();
            checkShutdown(task, others, service);
            Optional<Node> node = view.nodeOf(task).filter(DataOracle::available);
            if (node.isPresent() && wanted(task) && others.stream().noneMatch(DataOracle::wanted)) {
                slots.put(task.slot(), new Settled(task, node.get(), world.time.nowUs()));
            }
        }
    }

    /// Notes the reasons to leave a node.
    private void follow(Settled slot, List<Task> tasks, View view) {
        Optional<Node> now = view.node(slot.node.id());
        Node node = now.orElse(slot.node);
        boolean lost = slot.rejects || !available(node) || !available(slot.node);
        slot.givenUp |= now.isEmpty() || node.spec().availability() == Node.Availability.DRAIN;
        slot.awaited |= lost && world.time.nowUs() - slot.availableAtUs >= plan.patienceUs();
        slot.availableAtUs = available(node) && !slot.rejects ? world.time.nowUs()
                : slot.availableAtUs;
        slot.rejects |= tasks.stream().anyMatch(task -> task.state() == TaskState.REJECTED
                && place(task).equals(place(slot.task)) && newer(task, slot.task));
        slot.left |= !shared() && tasks.stream().anyMatch(task -> startsElsewhere(task, slot.task));
        slot.node = node;
    }

    /// The placement of such a task has been checked before.
    private boolean startsElsewhere(Task task, Task old) {
        return task.slot() == old.slot() && placed.contains(task.id()) && newer(task, old)
                && task.desiredState() == TaskState.RUNNING && !task.nodeId().equals(old.nodeId());
    }

    private void checkPlacement(Task task, View view) {
        Settled slot = slots.get(task.slot());
        if (slot != null && !task.nodeId().equals(slot.task.nodeId())) {
            Violation.unless(mayLeave(slot, task, view),
                    task.containerName() + " has not waited for " + slot.node.id());
        }
    }

    private boolean mayLeave(Settled slot, Task next, View view) {
        if (plan.isPinned()) {
            return view.node(slot.node.id()).isEmpty();
        }
        if (slot.givenUp || slot.awaited || slot.left) {
            return true;
        }
        if (shared()) {
            return plan.overlaps()
                    || view.task(slot.task.id()).filter(old -> !old.state().terminal()).isEmpty();
        }
        return !next.spec().allows(slot.node);
    }

    /// Checks a task when it is first seen running although it should stop.
    private void checkShutdown(Task task, List<Task> others, Service service) {
        if (task.desiredState() != TaskState.SHUTDOWN || !stopped.add(task.id())) {
            return;
        }
        Settled slot = slots.get(task.slot());
        if (slot == null || !slot.task.id().equals(task.id()) || slot.givenUp
                || task.status().run() > 0) {
            return;
        }
        boolean succeeded = others.stream().anyMatch(other -> newer(other, task) && wanted(other)
                && !other.state().before(TaskState.READY));
        Violation.unless(succeeded || isLostAndSuccessorFailed(slot),
                task.containerName() + " was shut down, and no successor is prepared");
        boolean updated = !task.spec().equals(service.spec().taskTemplate());
        Violation.unless(updated || slot.awaited,
                task.containerName() + " was shut down before its wait was over");
    }

    /// A task on a node that is down must not hold its slot in a version whose tasks fail.
    private boolean isLostAndSuccessorFailed(Settled slot) {
        return slot.node.down() && slot.awaited && last.tasksOf(slot.task.serviceId()).stream()
                .anyMatch(other -> other.slot() == slot.task.slot() && newer(other, slot.task)
                        && wanted(other) && other.state().terminal());
    }

    private boolean shared() {
        return plan.mount() == DataUser.Mount.SHARE;
    }

    private static String place(Task task) {
        return task.slot() + " " + task.nodeId();
    }

    private static boolean newer(Task task, Task other) {
        return task.firstVersion().index() > other.firstVersion().index();
    }

    private static boolean wanted(Task task) {
        return task.desiredState().before(TaskState.COMPLETE);
    }

    private static boolean available(Node node) {
        return node.status().state() == Node.State.READY
                && node.spec().availability() == Node.Availability.ACTIVE
                && node.description().engine().error().isEmpty();
    }
}
