package swarm.core.scheduler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import swarm.core.model.DataLocation;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Assigns pending tasks to nodes. Identical tasks (same service and spec version) are placed
/// together. A task that fits on no node stays pending with the reason in its status, and is tried
/// again when a node or another task changes. Tasks created for a certain node are only confirmed.
/// Tasks with data come first, and [DataAffinity] decides whether they may go to any node.
/// (swarmkit design/scheduler.md, manager/scheduler)
public final class Scheduler implements ControlLoop {
    private static final String ASSIGNED = "scheduler assigned task to node";
    private static final String NO_ADDRESS = "a network of the service has no free address";
    private static final String CONFIRMED = "scheduler confirmed task can run on preassigned node";

    private final TreeMap<NodeId, NodeInfo> nodes = new TreeMap<>();
    /// The nodes that have registered with this leader in a release that obeys settings of the
    /// host. Not stored, because the log may only have what the oldest manager can read.
    private final TreeSet<NodeId> obeying = new TreeSet<>();
    private final DataLocations locations = new DataLocations();
    private final DataAffinity affinity = new DataAffinity(locations, nodes);
    /// Tasks with data to schedule. Those that may go to any node are passed on to `pending`.
    private final TreeSet<TaskId> pendingWithData = new TreeSet<>();
    /// Tasks with data that were not assigned. Tried again after a change.
    private final TreeSet<TaskId> waitingWithData = new TreeSet<>();
    /// Tasks to schedule, by service and spec version.
    private final TreeMap<String, TreeSet<TaskId>> pending = new TreeMap<>();
    /// Tasks that fitted on no node, by service and spec version. Tried again after a change.
    private final TreeMap<String, TreeSet<TaskId>> unplaceable = new TreeMap<>();
    /// Tasks added to their node's counts when they were placed, until the change is applied.
    private final TreeSet<TaskId> placed = new TreeSet<>();
    /// Tasks that were shut down before they had a node. The scheduler reports their
    /// end, because no agent can.
    private final TreeSet<TaskId> cancelled = new TreeSet<>();
    /// The nodes for the tasks that are being placed, kept between batches. Dropped when all are
    /// placed or when anything else changed a node's counts.
    private Optional<PlacementTree> tree = Optional.empty();
    /// The time of the last decision in monotonic ms. Failures reported since then get this time.
    private long lastNow;

    @Override public void onStart(View view, Moment moment) {
        lastNow = moment.nowMs();
        view.nodes().forEach(node -> nodes.put(node.id(), new NodeInfo(node, obeying)));
        locations.onStart(view);
    }

    @Override public void onStart(Task task, View view, Moment moment) {
        add(task);
    }

    @Override public void onEvent(StoreEvent event, View view) {
        switch (event) {
            case StoreEvent.Created(Task task) -> add(task);
            case StoreEvent.Updated(Task before, Task task) -> change(before, task);
            case StoreEvent.Deleted(Task task) -> {
                locations.onDeleted(task);
                info(task).ifPresent(node -> node.remove(task));
                if (!task.state().terminal()) {
                    retry();
                }
            }
            case StoreEvent.Deleted(Node node) -> {
                nodes.remove(node.id());
                obeying.remove(node.id());
                retry();
            }
            case StoreEvent.Created(Node node) -> changed(node, view);
            case StoreEvent.Updated(Node before, Node node) -> {
                affinity.onNode(before, node);
                changed(node, view);
            }
            // The time to wait for data may have changed.
            case StoreEvent.Updated(Service _, Service _) -> retryWithData();
            // After these two, a network may have a free address again.
            case StoreEvent.Deleted(Service service) -> {
                locations.onDeleted(service);
                retry();
            }
            case StoreEvent.Updated(Network _, Network _) -> retry();
            case StoreEvent.Created _, StoreEvent.Updated _, StoreEvent.Deleted _ -> { }
        }
        if (event.object() instanceof DataLocation) {
            locations.onSaved();
        }
        locations.update(view);
    }

    /// Takes the news that a node has registered, and whether it obeys settings of the host.
    public void onRegistered(NodeId node, boolean obeys) {
        if (obeys ? obeying.add(node) : obeying.remove(node)) {
            retry();
        }
    }

    private void changed(Node node, View view) {
        NodeInfo info = nodes.get(node.id());
        if (info == null) {
            NodeInfo made = new NodeInfo(node, obeying);
            view.tasksOn(node.id()).forEach(made::add);
            nodes.put(node.id(), made);
        } else {
            info.update(node);
        }
        retry();
    }

    private void add(Task task) {
        locations.onTask(task);
        if (pending(task) && DataLocation.isKeptFor(task)) {
            pendingWithData.add(task.id());
        } else if (pending(task)) {
            enqueue(task);
        } else if (task.state().before(TaskState.ASSIGNED)) {
            cancelled.add(task.id());
        } else {
            info(task).ifPresent(node -> node.add(task));
        }
    }

    private void enqueue(Task task) {
        pending.computeIfAbsent(group(task), _ -> new TreeSet<>()).add(task.id());
    }

    private void change(Task before, Task task) {
        locations.onTask(task);
        if (pending(before) && placed.remove(task.id())) {
            return;
        }
        info(before).ifPresent(node -> node.remove(before));
        info(task).ifPresent(node -> node.add(task));
        if (pending(before) && task.state().before(TaskState.ASSIGNED) && !pending(task)) {
            cancelled.add(task.id());
        }
        if (task.shouldStop()) {
            affinity.onUnwanted(task);
        }
        boolean ended = task.state().terminal() && !before.state().terminal();
        if (ended && task.state().failure()) {
            info(task).ifPresent(node -> node.failed(task, lastNow));
        }
        if (ended || task.desiredState() != before.desiredState()) {
            retry();
        }
    }

    /// Schedules all unplaceable tasks again, because a node may have become less full.
    private void retry() {
        tree = Optional.empty();
        unplaceable.forEach((group, tasks) ->
                pending.computeIfAbsent(group, _ -> new TreeSet<>()).addAll(tasks));
        unplaceable.clear();
        retryWithData();
    }

    private void retryWithData() {
        pendingWithData.addAll(waitingWithData);
        waitingWithData.clear();
    }

    @Override public List<Transaction> decide(View view, Moment moment) {
        lastNow = moment.nowMs();
        if (!cancelled.isEmpty()) {
            List<Change> ended = end(view, moment);
            if (!ended.isEmpty()) {
                return List.of(Transaction.of(ended));
            }
        }
        locations.update(view);
        if (affinity.takeDue(moment.nowMs())) {
            retryWithData();
        }
        while (!pendingWithData.isEmpty()) {
            tree = Optional.empty();
            List<Change> changes = placeWithData(view, moment);
            if (!changes.isEmpty()) {
                return List.of(Transaction.of(changes));
            }
        }
        while (!pending.isEmpty()) {
            Map.Entry<String, TreeSet<TaskId>> group = pending.firstEntry();
            List<Task> tasks = take(group.getValue(), view);
            if (group.getValue().isEmpty()) {
                pending.remove(group.getKey());
            }
            List<Change> changes = tasks.isEmpty() ? List.of() : place(tasks, view, moment);
            if (!changes.isEmpty()) {
                return List.of(Transaction.of(changes));
            }
        }
        tree = Optional.empty();
        return locations.save(view, moment.nowMs());
    }

    @Override public long deadline() {
        return Math.min(affinity.deadline(), locations.deadline());
    }

    /// Returns the changes that set tasks without a node to SHUTDOWN.
    private List<Change> end(View view, Moment moment) {
        List<Change> ended = new ArrayList<>();
        while (!cancelled.isEmpty() && ended.size() < BATCH_CHANGES) {
            view.task(cancelled.pollFirst()).filter(task -> task.state().before(TaskState.ASSIGNED)
                    && task.desiredState() != TaskState.REMOVE).ifPresent(task ->
                    ended.add(new Change.TaskUpdate(
                            task.withStatus(task.status().withState(moment.wallClock(),
                                    TaskState.SHUTDOWN, "shutdown")))));
        }
        return ended;
    }

    /// Removes and returns the next tasks of a group that still need a node, lowest slots first.
    private static List<Task> take(TreeSet<TaskId> group, View view) {
        List<Task> tasks = new ArrayList<>();
        while (!group.isEmpty() && tasks.size() < BATCH_CHANGES) {
            view.task(group.pollFirst()).filter(Scheduler::pending).ifPresent(tasks::add);
        }
        tasks.sort(Comparator.comparing(Task::slot).thenComparing(Task::id));
        return tasks;
    }

    /// Returns the changes for the next tasks with data. It takes one task of a slot at a time,
    /// because a verdict depends on the slot's other tasks.
    private List<Change> placeWithData(View view, Moment moment) {
        List<Change> changes = new ArrayList<>();
        AddressAllocator addresses = new AddressAllocator(view);
        TreeSet<String> slots = new TreeSet<>();
        while (!pendingWithData.isEmpty() && changes.size() < BATCH_CHANGES / 2) {
            Optional<Task> task = view.task(pendingWithData.first()).filter(Scheduler::pending);
            if (task.isPresent() && !slots.add(DataLocation.key(task.get()))) {
                break;
            }
            pendingWithData.removeFirst();
            task.ifPresent(its -> changes.addAll(placeWithData(its, addresses, view, moment)));
        }
        return changes;
    }

    private List<Change> placeWithData(Task task, AddressAllocator addresses, View view,
            Moment moment) {
        return switch (affinity.decide(task, view, moment.nowMs())) {
            case DataAffinity.Verdict.Free _ -> {
                enqueue(task);
                yield List.of();
            }
            case DataAffinity.Verdict.Return(NodeInfo node) -> addresses.attach(task.spec())
                    .map(networks -> assign(task.withNetworks(networks), node, moment))
                    .or(() -> refuse(task, NO_ADDRESS)).stream().toList();
            case DataAffinity.Verdict.Wait _ -> refuse(task, "").stream().toList();
            case DataAffinity.Verdict.WaitForData(Problem problem) ->
                refuse(task, task.status().withProblem(problem)).stream().toList();
            case DataAffinity.Verdict.StopFirst(List<Task> old) -> {
                waitingWithData.add(task.id());
                yield old.stream().<Change>map(its ->
                        new Change.TaskUpdate(its.withDesired(TaskState.SHUTDOWN))).toList();
            }
        };
    }

    private List<Change> place(List<Task> tasks, View view, Moment moment) {
        Task first = tasks.getFirst();
        List<Filter> filters = Filter.of(first, view);
        PlacementTree best = tree.filter(kept -> kept.isFor(first)).orElseGet(() ->
                new PlacementTree(first, List.copyOf(nodes.values()),
                        node -> Filter.allAdmit(filters, node, first), moment.nowMs()));
        tree = Optional.of(best);
        List<Change> changes = new ArrayList<>();
        Optional<String> full = Optional.empty();
        AddressAllocator addresses = new AddressAllocator(view);
        for (Task task : tasks) {
            Optional<List<TaskNetwork>> networks = addresses.attach(task.spec());
            boolean bound = task.nodeId().isPresent();
            Optional<NodeInfo> node = networks.isEmpty() ? Optional.empty() : bound
                    ? info(task).filter(own -> Filter.allAdmit(filters, own, task))
                    : best.pick(candidate -> Filter.allAdmit(filters, candidate, task));
            if (networks.isEmpty()) {
                refuse(task, NO_ADDRESS).ifPresent(changes::add);
            } else if (node.isPresent()) {
                changes.add(assign(task.withNetworks(networks.get()), node.get(), moment));
            } else {
                String err = full.filter(_ -> !bound).orElseGet(() -> explain(task, filters));
                full = bound ? full : Optional.of(err);
                refuse(task, err).ifPresent(changes::add);
            }
        }
        return changes;
    }

    /// Assigns a task to a node and updates the node's counts at once, for the next task.
    private Change assign(Task task, NodeInfo node, Moment moment) {
        String message = task.nodeId().isPresent() ? CONFIRMED : ASSIGNED;
        Task placed = task.withNode(node.node().id()).withGenericResources(node.generic(task))
                .withStatus(TaskStatus.of(moment.wallClock(), TaskState.ASSIGNED, message));
        node.add(placed);
        this.placed.add(task.id());
        return Change.TaskUpdate.assigned(placed);
    }

    /// Stores why a task fits on no node, unless its status already says so.
    private Optional<Change> refuse(Task task, String err) {
        return refuse(task, task.status().withErr(err));
    }

    private Optional<Change> refuse(Task task, TaskStatus status) {
        (DataLocation.isKeptFor(task) ? waitingWithData
                : unplaceable.computeIfAbsent(group(task), _ -> new TreeSet<>())).add(task.id());
        return status.err().equals(task.status().err()) ? Optional.empty()
                : Optional.of(new Change.TaskUpdate(task.withStatus(status)));
    }

    /// Returns Docker's message: the reasons with their number of nodes, most nodes first.
    private String explain(Task task, List<Filter> filters) {
        int[] rejected = new int[filters.size()];
        for (NodeInfo node : nodes.values()) {
            if (task.nodeId().isEmpty() || task.nodeId().get().equals(node.node().id())) {
                IntStream.range(0, filters.size()).filter(i -> !filters.get(i).admits(node, task))
                        .findFirst().ifPresent(i -> rejected[i]++);
            }
        }
        List<String> reasons = IntStream.range(0, filters.size()).filter(i -> rejected[i] > 0)
                .boxed().sorted(Comparator.comparing(i -> -rejected[i]))
                .map(i -> filters.get(i).explain(counted(rejected[i]))).toList();
        return reasons.isEmpty() ? "no suitable node"
                : "no suitable node (" + String.join("; ", reasons) + ")";
    }

    private static String counted(int nodes) {
        return nodes == 1 ? "1 node" : nodes + " nodes";
    }

    /// Returns whether the task needs to be scheduled. A task that is no longer wanted does not.
    private static boolean pending(Task task) {
        return task.state().before(TaskState.ASSIGNED) && !task.shouldStop();
    }

    private static String group(Task task) {
        return task.serviceId() + "/" + task.specVersion().index();
    }

    private Optional<NodeInfo> info(Task task) {
        return task.nodeId().map(nodes::get);
    }
}
