package sim;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.engine.Container;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.store.View;

/// Checks one service with data, from the committed tasks and nodes and from the engines:
/// - A slot leaves the node where it ran only if that was drained, removed, or away for long.
/// - A running task is shut down only on request, or after a replacement has run.
/// - Two containers of a slot never run on one host, unless updates are start-first.
///
/// It keeps its own account of where each slot ran, and does not read the swarm's.
final class DataOracle {
    /// A slot as it was when last seen with one running task on an available node.
    private static final class Settled {
        private final Task task;
        /// The node's record as last seen.
        private Node node;
        /// When the node was last seen available, in virtual µs.
        private long availableAtUs;
        /// Whether the node has been drained or removed since then.
        private boolean givenUp;
        /// Whether it has been away for long enough.
        private boolean awaited;

        Settled(Task task, Node node, long nowUs) {
            this.task = task;
            this.node = node;
            this.availableAtUs = nowUs;
        }
    }

    private final ClusterWorld world;
    private final String name;
    private final long patienceUs;
    private final boolean overlaps;
    private final TreeMap<Long, Settled> slots = new TreeMap<>();
    /// The tasks that were seen with a node.
    private final TreeSet<TaskId> placed = new TreeSet<>();
    /// The tasks that were seen running although they should stop.
    private final TreeSet<TaskId> stopped = new TreeSet<>();
    private long checkedIndex;

    /// `patienceUs` is how long a node must be away before a slot may leave it.
    DataOracle(ClusterWorld world, String name, long patienceUs, boolean overlaps) {
        this.world = world;
        this.name = name;
        this.patienceUs = patienceUs;
        this.overlaps = overlaps;
    }

    /// Checks the state after an entry, when the first manager has applied it. It must see each
    /// entry: a drain can come and go within milliseconds.
    void onApplied(View view) {
        if (view.index() > checkedIndex) {
            checkedIndex = view.index();
            view.serviceNamed(name).ifPresent(service -> check(service, view));
        }
    }

    private void check(Service service, View view) {
        if (!overlaps) {
            world.hosts().forEach(this::checkOneWriter);
        }
        slots.values().forEach(slot -> follow(slot, view.node(slot.node.id())));
        List<Task> tasks = view.tasksOf(service.id());
        for (Task task : tasks) {
            Settled slot = slots.get(task.slot());
            if (task.nodeId().isPresent() && placed.add(task.id()) && slot != null) {
                Violation.unless(slot.givenUp || slot.awaited
                        || task.nodeId().get().equals(slot.node.id()),
                        task.containerName() + " has left its data on " + slot.node.id());
            }
        }
        for (Task task : tasks) {
            List<Task> others = tasks.stream()
                    .filter(other -> other.slot() == task.slot() && other != task).toList();
            checkShutdown(task, others, service);
            Optional<Node> node = task.nodeId().flatMap(view::node).filter(DataOracle::available);
            if (node.isPresent() && wanted(task) && task.state() == TaskState.RUNNING
                    && others.stream().noneMatch(DataOracle::wanted)) {
                slots.put(task.slot(), new Settled(task, node.get(), world.time.nowUs()));
            }
        }
    }

    /// Notes the reasons to leave a node.
    private void follow(Settled slot, Optional<Node> now) {
        Node node = now.orElse(slot.node);
        boolean away = !available(node) || !available(slot.node);
        slot.givenUp |= now.isEmpty() || node.spec().availability() == Node.Availability.DRAIN;
        slot.awaited |= away && world.time.nowUs() - slot.availableAtUs >= patienceUs;
        slot.availableAtUs = available(node) ? world.time.nowUs() : slot.availableAtUs;
        slot.node = node;
    }

    /// Checks a task when it is first seen running although it should stop.
    private void checkShutdown(Task task, List<Task> others, Service service) {
        Settled slot = slots.get(task.slot());
        if (slot != null && slot.task.id().equals(task.id()) && task.state() == TaskState.RUNNING
                && task.desiredState() == TaskState.SHUTDOWN && stopped.add(task.id())) {
            boolean asked = slot.givenUp || task.status().run() > 0
                    || !task.spec().equals(service.spec().taskTemplate());
            Violation.unless(asked || others.stream().anyMatch(other ->
                    other.firstVersion().index() > task.firstVersion().index()
                    && !other.state().before(TaskState.RUNNING)),
                    task.containerName() + " was shut down, and no replacement has run");
        }
    }

    private void checkOneWriter(SimHost host) {
        TreeSet<String> writers = new TreeSet<>();
        for (Container container : host.engine.containers()) {
            if (container.alive() && container.name().startsWith(name + ".")) {
                String slot = container.name().substring(0, container.name().lastIndexOf('.'));
                Violation.unless(writers.add(slot), "host " + host.number + " runs two containers "
                        + "on the volume of " + slot);
            }
        }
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
