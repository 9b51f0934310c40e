package sim;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.store.View;

/// Checks one service of the [DataUser], from the committed state:
/// - A slot leaves the node with its data, or a node on which its task may still write, only if
///   that was drained, removed, excluded, or lost for long. A node that rejects it counts as lost.
/// - A healthy task is not stopped for a replacement that has not proved itself, and the stored
///   location moves only to one that has.
/// - A rollback returns to the data.
/// - At rest a slot is with its data, if its program needs that or it had no reason to leave.
///
/// [WriterOracle] checks the containers.
final class DataOracle {
    /// The part of the time of proof that is demanded: a leader counts before it has committed.
    private static final long PROOF_US = 10_000_000;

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

        Settled(Task task, Node node, long nowUs) {
            this.task = task;
            this.node = node;
            this.availableAtUs = nowUs;
        }
    }

    /// When a task was first seen running, and how often clocks had leapt by then.
    private record Run(Task task, long sinceUs, int leaps) { }

    final DataUser.Plan plan;
    private final ClusterWorld world;
    private final WriterOracle writers;
    private final TreeMap<Long, Settled> slots = new TreeMap<>();
    /// The slots as they were before the update that has set a constraint.
    private final TreeMap<Long, Settled> origins = new TreeMap<>();
    /// The tasks that were seen with a node. With shared data one may be prepared anywhere, and
    /// counts when it may start.
    private final TreeSet<TaskId> placed = new TreeSet<>();
    /// The tasks that were seen running although they should stop.
    private final TreeSet<TaskId> stopped = new TreeSet<>();
    /// The tasks that ran after the last entry.
    private final TreeMap<TaskId, Run> runs = new TreeMap<>();
    /// The slots and nodes on which a task has proved itself since the location last moved there.
    private final TreeSet<String> proofs = new TreeSet<>();
    /// The state after the last entry.
    private View last = View.empty();

    DataOracle(ClusterWorld world, DataUser.Plan plan) {
        this.world = world;
        this.plan = plan;
        this.writers = new WriterOracle(world, plan);
    }

    /// Checks the state after an entry, when the first manager has applied it. It must see each
    /// entry: a drain can come and go within milliseconds.
    void onApplied(View view) {
        if (view.index() > last.index()) {
            view.serviceNamed(plan.name()).ifPresent(service -> {
                List<Task> tasks = List.copyOf(view.tasksOf(service.id()));
                writers.check(tasks, view);
                if (plan.mount() != DataUser.Mount.NONE) {
                    check(service, tasks, view);
                }
            });
            last = view;
        }
    }

    /// Returns whether the program of a slot finds its data on a node. If the node with the data is
    /// removed, the operator has restored a backup on all others.
    boolean findsData(long slot, NodeId node) {
        return Optional.ofNullable(slots.get(slot)).map(its -> its.node.id())
                .filter(home -> !home.equals(node)).flatMap(last::node).isEmpty();
    }

    Optional<String> whyNotAtRest() {
        return last.serviceNamed(plan.name()).filter(_ -> plan.mount() == DataUser.Mount.VOLUME)
                .filter(service -> constrained(service) ? plan.needsData()
                        : last.tasksOf(service.id()).stream().anyMatch(this::isAstray))
                .map(_ -> plan.name() + " is not back with its data");
    }

    /// Returns whether a task is away from data that it needs, or that it had no reason to leave.
    private boolean isAstray(Task task) {
        Settled slot = slots.get(task.slot());
        return wanted(task)
                && task.nodeId().filter(node -> !findsData(task.slot(), node)).isPresent()
                && (plan.needsData() || !slot.givenUp && !slot.awaited);
    }

    private void check(Service service, List<Task> tasks, View view) {
        followRuns(tasks);
        slots.values().forEach(slot -> follow(slot, tasks, view));
        origins.values().forEach(slot -> follow(slot, tasks, view));
        followConstraint(service);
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
            if (node.isPresent() && wanted(task) && others.stream().noneMatch(DataOracle::wanted)
                    && task.spec().constraints().equals(service.spec().taskTemplate().constraints())
                    && (shared() || location(task.slot(), view).equals(task.nodeId()))) {
                slots.put(task.slot(), new Settled(task, node.get(), world.time.nowUs()));
            }
        }
        for (long slot = 1; slot <= plan.replicas(); slot++) {
            checkLocation(slot, view);
        }
    }

    private void followRuns(List<Task> tasks) {
        int leaps = world.faults.counts().getOrDefault(ClusterFaults.Kind.CLOCK_LEAP, 0);
        long nowUs = world.time.nowUs();
        runs.values().stream().filter(run -> nowUs - run.sinceUs >= PROOF_US || leaps > run.leaps)
                .forEach(run -> proofs.add(place(run.task)));
        List<Task> running =
                tasks.stream().filter(its -> its.state() == TaskState.RUNNING).toList();
        runs.keySet().retainAll(running.stream().map(Task::id).toList());
        running.forEach(task -> runs.putIfAbsent(task.id(), new Run(task, nowUs, leaps)));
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
        slot.node = node;
    }

    /// Remembers the slots when an update sets a constraint, and expects them back at the rollback.
    private void followConstraint(Service service) {
        boolean before = last.service(service.id()).filter(DataOracle::constrained).isPresent();
        if (constrained(service) && !before) {
            origins.putAll(slots);
        } else if (before && !constrained(service)) {
            slots.values().stream().filter(slot -> origins.get(slot.task.slot()) != slot)
                    .forEach(slot -> slot.givenUp = true);
            slots.putAll(origins);
            origins.values().forEach(origin -> proofs.add(place(origin.task)));
            origins.clear();
        }
    }

    private void checkPlacement(Task task, View view) {
        Settled slot = slots.get(task.slot());
        if (slot != null && !slot.givenUp && !slot.awaited
                && !task.nodeId().equals(slot.task.nodeId())) {
            Violation.unless(shared() ? plan.overlaps() || view.task(slot.task.id())
                            .filter(old -> !old.state().terminal()).isEmpty()
                            : !task.spec().allows(slot.node),
                    task.containerName() + " has not waited for " + slot.node.id());
        }
    }

    /// Checks a task when it is first seen running although it should stop.
    private void checkShutdown(Task task, List<Task> others, Service service) {
        Settled slot = slots.get(task.slot());
        if (slot == null || !slot.task.id().equals(task.id()) || slot.givenUp
                || task.desiredState() != TaskState.SHUTDOWN || !stopped.add(task.id())
                || task.status().run() > 0) {
            return;
        }
        List<Task> later = others.stream().filter(other -> newer(other, task)).toList();
        boolean proved = later.stream().anyMatch(other -> proofs.contains(place(other)));
        boolean prepared =
                later.stream().anyMatch(other -> wanted(other) && isPreparedInPlaceOf(slot, other));
        // A stop-first update begins again if it has lost the node of its new task.
        boolean elsewhere = !prepared && later.stream().anyMatch(other -> wanted(other)
                && (plan.overlaps() || last.nodeOf(other).filter(Node::down).isEmpty())
                && other.nodeId().isPresent() && !other.nodeId().equals(task.nodeId())
                && (shared() ? slot.node.down() : !other.nodeId().equals(
                        location(task.slot(), last)) && !service.rollingBack()));
        boolean asked = !task.spec().equals(service.spec().taskTemplate()) && !elsewhere;
        Violation.unless(proved || asked,
                task.containerName() + " was shut down, and no replacement has proved itself");
    }

    /// Returns whether a stop-first update has excluded a slot's node, and prepared this task.
    private boolean isPreparedInPlaceOf(Settled slot, Task task) {
        return !plan.overlaps() && !task.spec().allows(slot.node)
                && (task.state() == TaskState.READY || task.state() == TaskState.STARTING);
    }

    private void checkLocation(long slot, View view) {
        Optional<NodeId> before = location(slot, last);
        Optional<NodeId> now = location(slot, view);
        Violation.unless(!shared() || now.isEmpty(), "shared data has a location");
        if (before.isPresent() && !before.equals(now)) {
            boolean back = view.slotRecord(key(slot)).orElseThrow().move().isEmpty()
                    && view.serviceNamed(plan.name()).filter(DataOracle::constrained).isEmpty();
            Violation.unless(proofs.remove(slot + " " + now) || back,
                    "the data of " + plan.name() + "." + slot + " has moved without proof");
        }
    }

    private Optional<NodeId> location(long slot, View view) {
        return view.slotRecord(key(slot)).flatMap(SlotRecord::home);
    }

    private String key(long slot) {
        return plan.name() + "/" + slot;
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

    private static boolean constrained(Service service) {
        return !service.spec().taskTemplate().constraints().isEmpty();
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
