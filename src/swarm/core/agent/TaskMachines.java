package swarm.core.agent;

import static swarm.runtime.Deadline.NEVER;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import swarm.core.agent.PendingCalls.Lane;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Dependency;
import swarm.core.model.Problem;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;

/// The machines of a node's tasks. Most tasks run or have ended, and change only when an input
/// concerns them. Their machines are idle, and a step of the agent advances only the others. So
/// are machines that wait for other calls, or for a secret or config: a node may get thousands of
/// tasks at once.
///
/// Invariant: an idle machine does not change. A caller wakes the machine that it changes, and all
/// of them if it changes something that running or ended tasks depend on.
final class TaskMachines {
    /// By task. Added by assignments; removed when the task is no longer assigned and its container
    /// was removed.
    private final SortedMap<TaskId, TaskMachine> all = new TreeMap<>();

    /// Those that are not idle.
    private final SortedMap<TaskId, TaskMachine> active = new TreeMap<>();

    /// The idle ones by the id of their container.
    private final SortedMap<String, TaskMachine> idle = new TreeMap<>();

    /// The idle ones that wait for room for a call, by its lane.
    private final Map<Lane, TreeSet<TaskId>> queued = new EnumMap<>(Lane.class);
    /// The idle ones that wait for a secret or config, by its id. Some may have been woken since.
    private final Map<String, TreeSet<TaskId>> awaiting = new TreeMap<>();

    /// The order in which tasks get room for a call. After a boot all containers are inspected,
    /// and the history must not delay the tasks that need a replacement. Tasks that hang take
    /// turns, so that one whose share is back is not kept waiting by the retries of the others.
    private final Comparator<TaskId> order;

    private final PendingCalls calls;
    private final HungTasks hung;
    private final DependencyStore held;

    TaskMachines(PendingCalls calls, HungTasks hung, DependencyStore held) {
        this.calls = calls;
        this.hung = hung;
        this.held = held;
        this.order = Comparator.comparing(this::hasEnded).thenComparingLong(hung::lastTriedAt)
                .thenComparing(Comparator.naturalOrder());
    }

    void add(TaskMachine machine) {
        all.put(machine.id(), machine);
        active.put(machine.id(), machine);
    }

    Set<TaskId> ids() {
        return all.keySet();
    }

    /// Returns all machines, to be read.
    Collection<TaskMachine> all() {
        return all.values();
    }

    /// Returns the machine of a task, to be read.
    Optional<TaskMachine> find(TaskId id) {
        return Optional.ofNullable(all.get(id));
    }

    Collection<TaskMachine> active() {
        return active.values();
    }

    /// Makes the machine of a task active, and returns it.
    Optional<TaskMachine> wake(TaskId id) {
        Optional<TaskMachine> found = find(id);
        found.ifPresent(machine -> {
            active.put(id, machine);
            machine.containerId().ifPresent(idle::remove);
            queued.values().forEach(tasks -> tasks.remove(id));
        });
        return found;
    }

    /// Makes all machines active, and returns them.
    Collection<TaskMachine> wakeAll() {
        active.putAll(all);
        idle.clear();
        queued.clear();
        awaiting.clear();
        return active();
    }

    /// Makes the machines active whose container has this id or this name, and returns them.
    List<TaskMachine> wakeFor(String containerId, String name) {
        Optional.ofNullable(idle.get(containerId)).map(TaskMachine::id).ifPresent(this::wake);
        wake(new TaskId(name.substring(name.lastIndexOf('.') + 1)));
        return active().stream().filter(machine -> machine.hasContainer(containerId)
                || machine.task().containerName().equals(name)).toList();
    }

    /// Makes the machines active that wait for this secret or config.
    void wakeFor(Dependency file) {
        Optional.ofNullable(awaiting.remove(file.id())).ifPresent(ids -> ids.forEach(this::wake));
    }

    /// Lets the active machines `advance`, and then the queued ones while their lanes have room.
    void advanceAll(Consumer<TaskMachine> advance) {
        active.keySet().stream().sorted(order).map(all::get).forEach(advance);
        queued.forEach((lane, tasks) -> {
            while (!tasks.isEmpty() && calls.room(lane)) {
                advance.accept(wake(tasks.first()).orElseThrow());
            }
        });
    }

    boolean hasRoom(TaskMachine machine, EngineCall call) {
        return calls.room(hung.lane(machine.task(), call));
    }

    /// Adds a machine's call to the outputs `made`.
    void startCall(TaskMachine machine, EngineCall call, List<AgentOutput> made) {
        PendingCalls.Caller caller = new PendingCalls.Caller.OfTask(machine.id());
        Lane lane = hung.lane(machine.task(), call);
        machine.onCallStarted(calls.start(caller, call, lane, made), call);
    }

    /// Takes any call that has given up its place.
    void onOverdue(PendingCalls.Pending overdue) {
        if (overdue.caller() instanceof PendingCalls.Caller.OfTask(TaskId id)) {
            hung.onOverdue(all.get(id).task(), overdue.call(), overdue.startedAt());
        }
    }

    /// Tells each machine which containers have `ended` while the engine is lost.
    void onEngineLost(EngineMonitor.Loss loss, EngineAnswer.Ended ended, long now,
            Instant wallClock) {
        wakeAll().forEach(machine -> machine.onEngineLost(loss, ended, now, wallClock));
    }

    private boolean hasEnded(TaskId id) {
        return all.get(id).status().state().terminal();
    }

    /// Makes a machine idle if it has nothing to do or to await but a file or room for a call.
    void idleIfPossible(TaskMachine machine, long now, boolean alone) {
        Optional<Lane> lane = machine.nextCall(now).map(call -> hung.lane(machine.task(), call));
        Optional<String> file = machine.status().state() == TaskState.PREPARING
                && !machine.forgotten() ? held.missingFor(machine.task()) : Optional.empty();
        if (machine.deadline(now, alone) == NEVER && lane.map(next -> !calls.room(next))
                .orElseGet(() -> isDone(machine) || file.isPresent())) {
            file.ifPresent(id ->
                    awaiting.computeIfAbsent(id, _ -> new TreeSet<>()).add(machine.id()));
            active.remove(machine.id());
            machine.containerId().ifPresent(id -> idle.put(id, machine));
            lane.ifPresent(next ->
                    queued.computeIfAbsent(next, _ -> new TreeSet<>(order)).add(machine.id()));
        }
    }

    private static boolean isDone(TaskMachine machine) {
        TaskState state = machine.status().state();
        return (state == TaskState.RUNNING || state.terminal()) && !machine.forgotten()
                && !machine.ending();
    }

    /// Removes the machines that have finished, and returns their tasks.
    List<TaskId> removeFinished() {
        List<TaskId> finished =
                active().stream().filter(TaskMachine::finished).map(TaskMachine::id).toList();
        finished.forEach(all::remove);
        finished.forEach(active::remove);
        return finished;
    }

    long deadline(long now, boolean alone) {
        return active().stream().mapToLong(machine -> machine.deadline(now, alone)).min()
                .orElse(NEVER);
    }

    /// Returns the problem of a node that is `alone`, without a manager that answers.
    List<Problem> problemsIf(boolean alone) {
        if (!alone) {
            return List.of();
        }
        String waiting = all().stream().anyMatch(TaskMachine::awaitsManager)
                ? ", and after a boot its tasks wait until one assigns them again" : "";
        return List.of(Problem.Kind.NO_MANAGER.of("no leader answers this node" + waiting));
    }

    /// Gives each machine its container, or none, from a list of all that this node has.
    void onListed(List<Container> containers) {
        SortedMap<String, Container> byTask = new TreeMap<>();
        for (Container container : containers) {
            String task = container.labels().getOrDefault(Container.TASK, "");
            if (wake(new TaskId(task)).filter(machine -> machine.owns(container)).isPresent()) {
                byTask.put(task, container);
            }
        }
        wakeAll().forEach(machine ->
                machine.listed(Optional.ofNullable(byTask.get(machine.id().text()))));
    }

    /// Returns the ids of the containers whose tasks have not ended.
    List<String> liveContainers() {
        return all().stream().filter(machine -> !machine.status().state().terminal())
                .flatMap(machine -> machine.containerId().stream()).toList();
    }
}
