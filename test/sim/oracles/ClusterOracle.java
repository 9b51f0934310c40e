package sim.oracles;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import sim.InitialLog;
import sim.SimHost;
import sim.SimManager;
import sim.worlds.ClusterWorld;
import sim.worlds.Releases;
import sim.worlds.Site;
import sim.worlds.Users;
import swarm.core.manager.ManagerEvent;
import swarm.core.manager.ManagerOutput;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceMode;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskSpec;
import swarm.core.model.TaskState;
import swarm.core.model.TlsInfo;
import swarm.core.model.UpdateStatus;
import swarm.core.raft.MemberId;
import swarm.core.store.Snapshot;
import swarm.core.store.View;

/// Checks what must hold in the cluster world, at every step and at rest. It uses only what
/// managers publish and engines do, and shares no code with what it checks.
public final class ClusterOracle {
    /// Prefix of services whose tasks end again and again. Only what is left over
    /// of these tasks is checked.
    static final String CRASHING_PREFIX = "crash";
    /// Maximum number of tasks kept of one slot, or of one node for a service without slots. It
    /// includes the running task and one that is being replaced.
    private static final int SLOT_TASKS_MAX = 5 + 2;
    /// The same at any time: while leaders change, several tasks may wait to be forgotten.
    private static final int SLOT_TASKS_MAX_BUSY = SLOT_TASKS_MAX + 5;

    /// Tasks are checked when the index is a multiple of this, and at rest.
    private static final int CHECK_INTERVAL = 7;
    /// The factor of both intervals in a world with a site, where each check takes longer.
    private static final int SITE_INTERVALS = 10;
    /// The whole state is compared when the index is a multiple of this, and at rest.
    /// Writing the state as text takes longer than all other checks, and states that
    /// differ once stay different.
    private static final int COMPARE_INTERVAL = 100 * CHECK_INTERVAL;

    /// The states in which an update has ended. After a paused update another one must follow.
    private static final Set<UpdateStatus.State> UPDATE_ENDED =
            EnumSet.of(UpdateStatus.State.COMPLETED, UpdateStatus.State.ROLLBACK_COMPLETED);

    private final ClusterWorld world;
    /// The digest of the committed state by index, from the first manager that applied it.
    private final TreeMap<Long, Integer> states = new TreeMap<>();
    private final TreeMap<String, String> answers = new TreeMap<>();
    /// The last seen state of each task, and the index of that state.
    private HashMap<TaskId, Task> tasks = new HashMap<>();
    private final TreeSet<TaskId> removedTasks = new TreeSet<>();
    private long checkedIndex;
    private long leaders;
    /// The service that was last found not at rest. It is checked before all others.
    private Optional<ServiceId> restless = Optional.empty();

    public ClusterOracle(ClusterWorld world) {
        this.world = world;
    }

    public long leaders() {
        return leaders;
    }

    public long tasks() {
        return tasks.size() + removedTasks.size();
    }

    /// Runs after each round of a manager. Only the history of the first epoch is checked here.
    public void afterRound(SimManager manager, boolean led) {
        View now = manager.manager.committed();
        int factor = world.site.isPresent() ? SITE_INTERVALS : 1;
        if (now.index() == manager.view().index() || now.index() % (factor * CHECK_INTERVAL) > 0
                || !manager.host.epochs.epoch().equals(InitialLog.EPOCH)) {
            return;
        }
        checkTasks(now);
        if (now.index() % (factor * COMPARE_INTERVAL) == 0) {
            compareStates(manager, led);
        }
    }

    private void compareStates(SimManager manager, boolean led) {
        View now = manager.manager.committed();
        int digest = 7;
        for (byte[] part : Snapshot.write(now)) {
            for (byte b : part) {
                digest = 31 * digest + b;
            }
        }
        Integer before = states.putIfAbsent(now.index(), digest);
        world.timeline.mix(world.time.nowUs());
        world.timeline.mix(digest);
        Violation.unless(before == null || before == digest, "manager " + manager.host.number
                + (led ? ", the leader," : "") + " has another state at index " + now.index());
    }

    /// Checks that a task's state never goes back within a run, that its desired state never goes
    /// back, that it keeps its node, and that a removed task does not return. The
    /// number of tasks in a place has a bound, however often nodes come and go. Each update may add
    /// one task to it, whose removal a silent node has yet to confirm.
    private void checkTasks(View now) {
        if (now.index() <= checkedIndex) {
            return;
        }
        checkedIndex = now.index();
        NetworkOracle.checkAddresses(now);
        HashMap<TaskId, Task> present = HashMap.newHashMap(tasks.size());
        HashMap<List<?>, Integer> slots = HashMap.newHashMap(tasks.size());
        HashSet<List<?>> updates = new HashSet<>();
        for (Task task : now.tasks()) {
            List<?> place =
                    List.of(task.serviceId(), task.slot() > 0 ? task.slot() : task.nodeId());
            boolean leftByUpdate = task.desiredState() == TaskState.REMOVE
                    && !task.state().terminal() && updates.add(List.of(place, task.specVersion()));
            int inSlot = slots.merge(place, leftByUpdate ? 0 : 1, Integer::sum);
            Violation.unless(inSlot <= SLOT_TASKS_MAX_BUSY,
                    () -> "too many tasks in " + slot(task) + " of " + task.serviceName());
            present.put(task.id(), task);
            Task before = tasks.remove(task.id());
            if (before == null) {
                Violation.unless(!removedTasks.contains(task.id()), task.id() + " has come back");
            } else if (before != task) {
                checkTransition(before, task);
            }
        }
        removedTasks.addAll(tasks.keySet());
        tasks = present;
    }

    private static void checkTransition(Task before, Task task) {
        long runs = task.status().run() - before.status().run();
        boolean forward = before.desiredState().compareTo(task.desiredState()) <= 0
                && (runs > 0 || runs == 0 && before.state().compareTo(task.state()) <= 0);
        if (!forward || before.nodeId().isPresent() && !before.nodeId().equals(task.nodeId())) {
            throw new Violation("task " + task.id() + " was " + before + " and is " + task);
        }
    }

    public void onEvent(SimManager manager, ManagerEvent event) {
        if (event instanceof ManagerEvent.Leading) {
            leaders++;
        }
        if (event instanceof ManagerEvent.Refused refused) {
            throw new Violation("manager " + manager.host.number + ": " + refused);
        }
    }

    /// Checks that raft has removed the member of a manager that stops for good. A member that
    /// stops earlier counts as failed, and the swarm tolerates fewer other failures.
    public void onManagerStopped(SimHost host) {
        host.raftId.ifPresent(id -> Violation.unless(world.leader().filter(leader ->
                leader.manager.configuration().contains(id)).isEmpty(), "host " + host.number
                + " stops its manager while raft still counts member " + id));
    }

    /// Checks that a write that was acknowledged never gets another answer. The status 202
    /// acknowledges nothing: it has the request repeated, and never reaches a client.
    public void onAnswer(String requestId, ManagerOutput output) {
        if (output instanceof ManagerOutput.Answer(long _, var answer) && answer.status() < 300
                && answer.status() != 202) {
            String answered = answer.status() + new String(answer.body());
            String before = answers.putIfAbsent(requestId, answered);
            Violation.unless(before == null || before.equals(answered), "write " + requestId
                    + " was answered " + before + ", and then " + answered);
        }
    }

    // Rest.

    /// Returns the reasons why the cluster is not at rest; empty if it is.
    public String whyNotAtRest() {
        Optional<SimManager> leader = world.leader();
        if (leader.isEmpty()) {
            return "there is no leader";
        }
        View view = leader.get().view();
        List<String> reasons = new ArrayList<>(checkHosts(leader.get(), view));
        if (world.users.pending() > 0) {
            reasons.add(world.users.pending() + " requests pending");
        }
        if (world.site.filter(Site::isBusy).isPresent()) {
            reasons.add("a stack is being deployed");
        }
        if (world.membership.isChanging()) {
            reasons.add("a host is joining or leaving");
        }
        if (!reasons.isEmpty()) {
            return reasons.getFirst();
        }
        return checkServices(restless.flatMap(view::service).stream().toList(), view)
                .or(() -> checkContainers(view).stream().findFirst())
                .or(() -> checkServices(view.services(), view))
                .or(() -> view.tasks().stream()
                        .filter(task -> view.service(task.serviceId()).isEmpty()).findFirst()
                        .map(task -> "the service of task " + task.id() + " was removed"))
                .or(() -> NetworkOracle.checkHosts(world.hosts(), view).stream().findFirst())
                .orElse("");
    }

    private List<String> checkHosts(SimManager leader, View view) {
        List<String> reasons = new ArrayList<>();
        TreeSet<MemberId> joined = new TreeSet<>();
        for (SimHost host : world.hosts()) {
            host.raftId.ifPresent(joined::add);
            Optional<Node> record = view.node(host.node);
            if (!host.inSwarm || record.isEmpty()) {
                reasons.add("host " + host.number + " has not joined");
            } else if (record.get().status().state() != Node.State.READY) {
                reasons.add("host " + host.number + " is " + record.get().status());
            } else if (!record.get().engineError().isEmpty()) {
                reasons.add("host " + host.number + " has no engine: "
                        + record.get().engineError());
            } else if (!record.get().manager().map(manager -> new MemberId(manager.raftId()))
                    .equals(host.raftId)) {
                reasons.add("host " + host.number + " has raft id " + host.raftId
                        + ", and its node record " + record.get().manager());
            } else if (host.raftId.isPresent()
                    != (record.get().spec().role() == Node.Role.MANAGER)) {
                reasons.add("host " + host.number + " does not have its desired role "
                        + record.get().spec().role());
            }
            host.manager().filter(m -> m.view().index() != view.index()).ifPresent(m ->
                    reasons.add("manager " + host.number + " has " + m.view().index() + " of "
                            + view.index()));
        }
        if (view.nodes().size() != world.hosts().size()) {
            reasons.add("the node records are " + view.nodes().stream().map(Node::id).toList());
        }
        TlsInfo root = view.cluster().orElseThrow().tlsInfo();
        if (view.cluster().get().rootRotationInProgress() || view.nodes().stream()
                .anyMatch(node -> !node.description().tlsInfo().equals(root))) {
            reasons.add("a node has no certificate of the new root yet, or trusts another root");
        }
        if (!Users.allActive(view)) {
            reasons.add("a node is not active");
        }
        var members = leader.manager.configuration();
        if (!joined.equals(new TreeSet<>(members.voters())) || !members.learners().isEmpty()) {
            reasons.add("the raft ids are " + joined + ", and the members of raft " + members);
        }
        return reasons;
    }

    /// Returns why the first of the services that is not at rest is not.
    private Optional<String> checkServices(List<Service> services, View view) {
        for (Service service : services) {
            String name = service.spec().name();
            List<String> reasons = name.startsWith(CRASHING_PREFIX) ? List.of()
                    : name.startsWith(Site.WAITING_PREFIX) ? checkWaiting(service, view)
                    : service.jobStatus().isPresent() ? checkJob(service, view)
                    : checkRunning(service, view);
            if (!reasons.isEmpty()) {
                restless = Optional.of(service.id());
                return Optional.of(reasons.getFirst());
            }
        }
        return Optional.empty();
    }

    private static List<String> checkRunning(Service service, View view) {
        List<String> reasons = new ArrayList<>();
        String name = service.spec().name();
        service.updateStatus().map(UpdateStatus::state)
                .filter(state -> !UPDATE_ENDED.contains(state))
                .ifPresent(state -> reasons.add("the update of " + name + " is " + state));
        if (!Releases.runs(service)) {
            reasons.add(name + " has a version that does not run");
        }
        TreeMap<String, Integer> slots = new TreeMap<>();
        for (Task task : view.tasksOf(service.id())) {
            boolean live = task.desiredState().before(TaskState.COMPLETE)
                    && task.state().before(TaskState.COMPLETE);
            if (live && (task.state() != TaskState.RUNNING || !task.specVersion()
                    .equals(service.specVersion()) && changedSince(task, service, view))) {
                reasons.add("a task of " + name + " is not running as wanted: " + task.id()
                        + " " + task.slot() + " on " + task.nodeId() + " " + task.status());
            }
            if (live) {
                slots.merge(slot(task), 1, Integer::sum);
            }
        }
        if (slots.values().stream().anyMatch(n -> n > 1)
                || slots.size() != slotCount(service, view)) {
            reasons.add(name + " has " + slots + " of " + slotCount(service, view));
        }
        return reasons;
    }

    /// Checks that a service that fits on no node has a task in each slot, which says why it waits.
    private static List<String> checkWaiting(Service service, View view) {
        List<Task> live = view.tasksOf(service.id()).stream()
                .filter(task -> task.desiredState().before(TaskState.COMPLETE)).toList();
        boolean waits = live.size() == slotCount(service, view) && live.stream().allMatch(task ->
                task.state() == TaskState.PENDING && !task.status().err().isEmpty());
        return waits ? List.of() : List.of(service.spec().name() + " has the tasks "
                + live.stream().map(Task::status).toList());
    }

    /// Checks that a job has completed in each of its slots and has no task left to run.
    private static List<String> checkJob(Service job, View view) {
        List<String> reasons = new ArrayList<>();
        TreeSet<String> completed = new TreeSet<>();
        for (Task task : view.tasksOf(job.id())) {
            if (task.state().before(TaskState.COMPLETE)) {
                reasons.add("a task of " + job.spec().name() + " has not ended: " + task);
            } else if (task.state() == TaskState.COMPLETE && task.jobIteration()
                    .equals(job.jobStatus().map(Service.JobStatus::jobIteration))
                    && task.nodeId().filter(id -> task.slot() > 0 || view.node(id).isPresent())
                    .isPresent()) {
                completed.add(slot(task));
            }
        }
        if (completed.size() != slotCount(job, view)) {
            reasons.add(job.spec().name() + " has completed in " + completed + " of "
                    + slotCount(job, view));
        }
        return reasons;
    }

    /// As in Docker, a task need not be replaced for constraints that its node meets.
    private static boolean changedSince(Task task, Service service, View view) {
        TaskSpec wanted = service.spec().taskTemplate();
        return !task.spec().withPlacement(wanted.placement()).equals(wanted)
                || view.nodeOf(task).filter(wanted::allows).isEmpty();
    }

    private static String slot(Task task) {
        return task.slot() > 0 ? "slot " + task.slot()
                : "node " + task.nodeId().map(Object::toString).orElse("none");
    }

    private static long slotCount(Service service, View view) {
        return switch (service.spec().mode().orElseThrow()) {
            case ServiceMode.Replicated some -> some.replicas().orElse(1L);
            case ServiceMode.ReplicatedJob job -> job.totalCompletions().orElse(1L);
            case ServiceMode.Global _, ServiceMode.GlobalJob _ -> view.nodes().size();
        };
    }

    /// Checks that exactly the desired tasks run, each once, and that no other container is left.
    private List<String> checkContainers(View view) {
        List<String> reasons = new ArrayList<>();
        for (SimHost host : world.hosts()) {
            TreeSet<String> wanted = new TreeSet<>();
            TreeSet<String> known = new TreeSet<>();
            for (Task task : view.tasksOn(host.node)) {
                known.add(task.containerName());
                if (task.desiredState() == TaskState.RUNNING
                        && task.state() == TaskState.RUNNING
                        && !task.serviceName().startsWith(CRASHING_PREFIX)) {
                    wanted.add(task.containerName() + " as " + task.status().containerStatus()
                            .orElseThrow().containerId());
                }
            }
            for (var container : host.engine.containers()) {
                if (!known.contains(container.name())) {
                    reasons.add("host " + host.number + " has container " + container.name()
                            + " and no task for it");
                }
                if (container.alive() && !container.name().startsWith(CRASHING_PREFIX)
                        && !wanted.remove(container.name() + " as " + container.id())) {
                    reasons.add("host " + host.number + " runs " + container.name()
                            + " without a task that runs");
                }
            }
            if (!wanted.isEmpty()) {
                reasons.add("host " + host.number + " does not run " + wanted);
            }
        }
        return reasons;
    }

    /// Checks what must hold at rest without waiting.
    public void checkAtRest() {
        world.hosts().stream().flatMap(host -> host.manager().stream())
                .forEach(manager -> compareStates(manager, manager.manager.isLeading()));
        View view = world.leader().orElseThrow().view();
        checkTasks(view);
        for (Service service : view.services()) {
            TreeMap<String, Integer> slots = new TreeMap<>();
            view.tasksOf(service.id()).forEach(task -> slots.merge(slot(task), 1, Integer::sum));
            slots.forEach((slot, n) -> Violation.unless(n <= SLOT_TASKS_MAX, slot + " of "
                    + service.spec().name() + " has " + n + " tasks"));
        }
    }
}
