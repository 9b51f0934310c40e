package swarm.core.agent;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Fence;
import swarm.core.model.LoggedTask;
import swarm.core.model.Problem;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.routes.NodeRoutes;

/// Drives the [TaskMachine]s of a node. It advances each one with what the node knows, makes its
/// engine calls when nothing delays them, and passes its new statuses to the disk and the managers.
/// A machine knows only its own task; all that depends on other tasks or containers is here.
final class TaskDriver {
    final TaskMachines machines;
    final UnassignedContainers unassigned = new UnassignedContainers();
    private final StuckContainers stuck = new StuckContainers();
    private final HungTasks hung = new HungTasks();
    private final Writers writers = new Writers();
    private final FailedPulls failedPulls = new FailedPulls();
    private final SavedLines saves;
    /// The leader's last orders, or the saved ones.
    private final TreeMap<TaskId, Fence> fences = new TreeMap<>();

    private final PendingCalls calls;
    private final EngineMonitor engine;
    private final NodeRoutes routes;
    private final DependencyStore files;
    private final StatusReporter reporter;
    private final VolumeReporter volumes;

    /// Set by [#onHost] before any other call, and again when the host's addresses change.
    private AgentConfig self;

    TaskDriver(PendingCalls calls, EngineMonitor engine, NodeRoutes routes, DependencyStore files,
            NodeReports reports) {
        this.calls = calls;
        this.engine = engine;
        this.routes = routes;
        this.files = files;
        this.reporter = reports.statuses;
        this.volumes = reports.volumes;
        machines = new TaskMachines(calls, hung, files);
        saves = new SavedLines(machines);
    }

    void onHost(AgentConfig config) {
        self = config;
    }

    /// Creates the machine of a task that an earlier process has saved.
    void restore(SavedTasks.SavedTask saved, long now) {
        machines.add(new TaskMachine(self, saved, true, now));
        files.use.put(saved.task());
        saves.onChanged(saved.task().id());
        saved.fence().ifPresent(fence -> fences.put(fence.task(), fence));
        routes.tables().setHasFences(!fences.isEmpty());
    }

    void setFences(List<Fence> all, long now) {
        TreeSet<TaskId> concerned = new TreeSet<>(fences.keySet());
        fences.clear();
        all.forEach(fence -> fences.put(fence.task(), fence));
        concerned.addAll(fences.keySet());
        concerned.forEach(id -> machines.wake(id).ifPresent(_ -> saves.plan(id, false, now)));
        routes.tables().setHasFences(!fences.isEmpty());
    }

    void wakeFenced() {
        fences.keySet().forEach(machines::wake);
    }

    /// Creates the task's machine if there is none, and updates it. If the task was begun earlier,
    /// its container may exist already, so the new machine inspects it first.
    void assign(Task task, long now) {
        boolean begun = task.state().after(TaskState.ASSIGNED);
        if (!machines.ids().contains(task.id())) {
            String boot = begun ? "" : engine.boot().orElse("");
            machines.add(new TaskMachine(self, new SavedTasks.SavedTask(task, task.status(), boot),
                    begun, now));
        }
        TaskMachine machine = machines.wake(task.id()).orElseThrow();
        machine.assign(task);
        if (!machine.forgotten()) {
            files.use.put(machine.task());
        }
        if (machine.status().newerThan(task.status())
                || machine.status().explains(task.status())) {
            reporter.put(task.id(), machine.status());
        }
        saves.onChanged(task.id());
    }

    void forget(TaskId id) {
        machines.wake(id).ifPresent(TaskMachine::forget);
        files.use.remove(id);
        reporter.drop(id);
        saves.onChanged(id);
    }

    /// Takes the answer to a call of a task.
    void onAnswer(TaskId id, EngineCall call, AgentInput.CallFinished finished, long now,
            Instant wallClock) {
        EngineAnswer answer = finished.answer();
        failedPulls.onAnswer(call, answer, now);
        machines.wake(id).ifPresent(machine -> {
            machine.onAnswer(finished.callId(), answer, now, wallClock);
            stuck.onAnswer(machine, call, answer);
            hung.onAnswer(id, answer, now);
            if (routes.onAnswer(machine.task(), call, answer)) {
                machine.recreate(wallClock);
            }
        });
    }

    /// Takes the engine's list of containers.
    void onListed(List<Container> containers, boolean hasFullSet, List<AgentOutput> out) {
        unassigned.onListed(containers, self, machines.ids(), hasFullSet, out);
        machines.onListed(containers.stream().filter(self::owns).toList());
    }

    /// Notices the calls that hang.
    void checkCalls(long now) {
        engine.loss().ifPresent(_ -> hung.onEngineLost(now));
        calls.advance(now).forEach(machines::onOverdue);
    }

    /// Takes all steps of tasks that are possible now, and adds their calls to `started`.
    void advance(long now, Instant wallClock, boolean alone, List<AgentOutput> started) {
        machines.active().forEach(writers::observe);
        machines.advanceAll(machine -> {
            changeState(machine, now, wallClock, alone);
            startCall(machine, now, started);
        });
        machines.removeFinished().forEach(routes::onTaskRemoved);
    }

    /// Changes one task's state. The machine first gets what the routes and the host know now.
    /// `writers` and `routes` then get its new state, because they may delay its start and choose
    /// its ports.
    private void changeState(TaskMachine machine, long now, Instant wallClock, boolean alone) {
        machine.abandonPull().ifPresent(calls::end);
        machine.planStop(routes.stillRouted(machine.id()), now);
        routes.observe(machine.task(), machine.status(), machine.container());
        machine.onHost(self, engine.boot(), routes.isApplied(machine.id()));
        machine.onFence(Optional.ofNullable(fences.get(machine.id())), routes.tables().cutOffMs());
        machine.advance(now, wallClock, alone, engine.platform(), files);
        writers.observe(machine);
        hung.observe(machine);
        routes.prepare(machine.task(), machine.starting());
    }

    /// Starts one task's next call to the engine, unless something delays it.
    private void startCall(TaskMachine machine, long now, List<AgentOutput> started) {
        Optional<EngineCall> next = machine.nextCall(now);
        Optional<String> delay = next.flatMap(call -> call instanceof EngineCall.Create
                ? unassigned.delay(machine, self) : failedPulls.delay(call, now))
                .or(() -> next.flatMap(call -> volumes.delay(machine.task(), call, self)));
        delay.ifPresent(machine::explainWait);
        next.filter(call -> delay.isEmpty() && machines.hasRoom(machine, call))
                .filter(call -> !mustWait(machine, call))
                .map(call -> routes.withPorts(machine.task(), call))
                .ifPresent(call -> machines.startCall(machine, call, started));
    }

    /// Returns whether the call would start a task before its networks work, or a second writer.
    private boolean mustWait(TaskMachine machine, EngineCall call) {
        Task task = machine.task();
        return call instanceof EngineCall.Start && (!routes.isApplied(task.id())
                || Storage.of(task.spec(), task.serviceLabels()).hasData()
                && unassigned.running().filter(strays -> writers.admit(machine.writer(), strays))
                        .isEmpty());
    }

    /// Collects the new statuses for the disk and the managers. A machine with one stays active,
    /// because the routes see its state only in the next step.
    void save(long now, boolean alone, List<AgentOutput> out) {
        for (TaskMachine machine : List.copyOf(machines.active())) {
            List<TaskStatus> moves = machine.takeMoves();
            if (moves.isEmpty()) {
                machines.idleIfPossible(machine, now, alone);
            }
            if (machine.takeBootChange()) {
                saves.plan(machine.id(), machine.status().state().before(TaskState.RUNNING), now);
            }
            for (TaskStatus status : moves) {
                reporter.put(machine.id(), status);
                saves.plan(machine.id(), machine.mustRemember(status), now);
                out.add(new AgentOutput.Event(new AgentEvent.TaskMoved(
                        LoggedTask.slot(machine.task(), self.hostname()), machine.id(), status)));
            }
        }
        saves.takeDue(now).ifPresent(out::add);
    }

    /// Returns the output that saves all tasks as they are now.
    AgentOutput saveNow() {
        return saves.save();
    }

    /// Returns the problems with single containers.
    List<Problem> problems(long now) {
        return Stream.of(stuck.problems(), hung.problems(now, calls.busyAt()),
                unassigned.problems(machines.all())).flatMap(List::stream).toList();
    }

    long deadline(long now, boolean alone) {
        long next = Math.min(saves.deadline(), machines.deadline(now, alone));
        return Math.min(next, Math.min(unassigned.deadline(now), failedPulls.deadline(now)));
    }
}
