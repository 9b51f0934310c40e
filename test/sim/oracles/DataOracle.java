package sim.oracles;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import sim.worlds.ClusterFaults;
import sim.worlds.ClusterWorld;
import sim.worlds.DataUser;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.store.View;

/// Checks one service of the [DataUser], from its tasks and their nodes:
/// - A slot leaves the node with its data, or a node on which its task may still write, only if
///   that was drained, removed, excluded, or lost for long. A node that rejects it counts as lost.
/// - A healthy task is stopped only for a prepared successor, in an update or after its wait.
/// - A rollback returns to the data. If an update ends it first, a slot that has moved may stay,
///   but must name its old data.
/// - At rest a slot is with its data, if its program needs that or it had no reason to leave.
///
/// [WriterOracle] checks the containers, and [AddressOracle] their addresses.
public final class DataOracle {
    /// The part of the time of proof that is demanded: a leader counts before it has committed.
    private static final long PROOF_US = 10_000_000;
    /// A task that has run for this time under one leader has certainly proved itself.
    private static final long CERTAIN_US = 40_000_000;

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
        /// Whether the slot may have a new home, which a rollback was ended too soon to undo.
        private boolean mayStayAway;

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
    private final AddressOracle addresses;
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
    /// For each slot, the nodes that can be its home: that of its first start, and those on which
    /// a task may have proved itself since the home was last certain.
    private final TreeMap<Long, TreeSet<NodeId>> homes = new TreeMap<>();
    /// The same before the update that has set a constraint.
    private final TreeMap<Long, List<NodeId>> formerHomes = new TreeMap<>();
    /// The leader's term at the last entry (0 for no leader), and since when it leads, in virtual
    /// µs. The term also shows a leader that has lost its quorum and was elected again.
    private long ledTerm;
    private long leaderSinceUs;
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

    /// Returns whether the program of a slot finds its data on a node. If the node with the data is
    /// removed, the operator has restored a backup on all others.
    public boolean findsData(long slot, NodeId node) {
        return !slots.containsKey(slot) || homesOf(slot).contains(node)
                || homesOf(slot).stream().anyMatch(home -> last.node(home).isEmpty());
    }

    private TreeSet<NodeId> homesOf(long slot) {
        return homes.computeIfAbsent(slot, _ -> new TreeSet<>());
    }

    private boolean isCertainlyAtHome(Task task) {
        return List.copyOf(homesOf(task.slot())).equals(task.nodeId().stream().toList());
    }

    public Optional<String> whyNotAtRest() {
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
        followFirstStarts(tasks);
        followRuns(service, tasks);
        slots.values().forEach(slot -> follow(slot, tasks, view));
        origins.values().forEach(slot -> follow(slot, tasks, view));
        followConstraint(service);
        followEndedRollback(service);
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
                    && (shared() || isCertainlyAtHome(task))) {
                slots.put(task.slot(), new Settled(task, node.get(), world.time.nowUs()));
            }
        }
    }

    /// Until a slot has run, any task that was allowed to start may be the first that has written.
    private void followFirstStarts(List<Task> tasks) {
        for (Task task : tasks) {
            if (task.desiredState() == TaskState.RUNNING && !slots.containsKey(task.slot())) {
                task.nodeId().ifPresent(homesOf(task.slot())::add);
            }
        }
    }

    private void followRuns(Service service, List<Task> tasks) {
        int leaps = world.faults.counts().getOrDefault(ClusterFaults.Kind.CLOCK_LEAP, 0);
        long nowUs = world.time.nowUs();
        long term = world.leader().map(leader -> leader.manager.ledTerm()).orElse(0L);
        if (term == 0 || term != ledTerm) {
            ledTerm = term;
            leaderSinceUs = nowUs;
        }
        for (Run run : runs.values()) {
            boolean undisputed = last.task(run.task.id()).filter(DataOracle::wanted)
                    .flatMap(last::nodeOf).filter(DataOracle::available).isPresent()
                    && !service.rollingBack();
            if (undisputed && nowUs - Math.max(run.sinceUs, leaderSinceUs) >= CERTAIN_US) {
                homesOf(run.task.slot()).clear();
            }
            if (nowUs - run.sinceUs >= PROOF_US || leaps > run.leaps) {
                homesOf(run.task.slot()).add(run.task.nodeId().orElseThrow());
            }
        }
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
            homes.forEach((slot, nodes) -> formerHomes.put(slot, List.copyOf(nodes)));
        } else if (before && !constrained(service)) {
            slots.values().stream().filter(slot -> origins.get(slot.task.slot()) != slot)
                    .forEach(slot -> slot.givenUp = true);
            slots.putAll(origins);
            formerHomes.forEach((slot, nodes) -> homesOf(slot).addAll(nodes));
            origins.clear();
        }
    }

    private void followEndedRollback(Service service) {
        boolean before = last.service(service.id()).filter(Service::rollingBack).isPresent();
        if (before && !service.isRolledBack()) {
            slots.forEach((number, slot) -> slot.mayStayAway |= homesOf(number).size() > 1);
        }
    }

    private void checkPlacement(Task task, View view) {
        Settled slot = slots.get(task.slot());
        if (slot == null || slot.givenUp || slot.awaited
                || task.nodeId().equals(slot.task.nodeId())) {
            return;
        }
        if (slot.mayStayAway) {
            boolean accepted = task.spec().forceUpdate() > slot.task.spec().forceUpdate();
            boolean named = view.slotRecord(SlotRecord.key(task))
                    .flatMap(record -> record.noteFor(task)).isPresent();
            Violation.unless(accepted || named,
                    task.containerName() + " does not name its data on " + slot.node.id());
            slot.givenUp = true;
        } else {
            Violation.unless(shared() ? plan.overlaps() || view.task(slot.task.id())
                            .filter(old -> !old.state().terminal()).isEmpty()
                            : !task.spec().allows(slot.node),
                    task.containerName() + " has not waited for " + slot.node.id());
        }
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
        Violation.unless(succeeded,
                task.containerName() + " was shut down, and no successor is prepared");
        boolean updated = !task.spec().equals(service.spec().taskTemplate());
        Violation.unless(updated || slot.awaited,
                task.containerName() + " was shut down before its wait was over");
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
