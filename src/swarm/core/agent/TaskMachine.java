package swarm.core.agent;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.ContainerSpec;
import swarm.core.model.Node;
import swarm.core.model.Placement;
import swarm.core.model.Problem;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.runtime.Backoff;
import swarm.runtime.Invariant;

/// Runs one task on its node: makes the engine calls of its [TaskRun], repeats those that fail,
/// stops and removes the container, and begins another run if no manager answers.
///
/// Only inspections are trusted: a call without an answer, an event and a restart of the agent each
/// cause one. Once an inspection has shown that the container is our own, calls refer to it by its
/// id.
///
/// Invariants: (run, state) only increases; at most one call is in progress; a container does not
/// keep running if its task has ended or is to end. (swarmkit agent/exec/controller.go,
/// agent/task.go)
final class TaskMachine {
    /// Interval between inspections of a container that is becoming healthy or being removed.
    private static final long POLL_MS = 1_000;

    private static final long RETRY_MS = 1_000;
    private static final long RETRY_MAX_MS = 8_000;

    /// How often a task is prepared again because its image or network is missing. One prune can
    /// take the network and later the image; what is still missing then cannot be made.
    private static final int REPAIRS_MAX = 2;

    /// How long a task that should stop runs on after the last node has stopped routing clients to
    /// it, so that it answers the requests in progress. Departs: Docker waits two seconds in all,
    /// whatever the other nodes have applied.
    private static final long LEAVE_MS = 1_000;
    /// The longest that it runs on in all. It covers an election and a node's missed heartbeats.
    private static final long LEAVE_MAX_MS = 10_000;

    private final ObservedContainer observed;
    private final LocalRestarts restarts;
    private final TaskBoot boot;
    private final Backoff backoff = new Backoff(RETRY_MS, RETRY_MAX_MS);

    /// Replaced by [#onHost].
    private AgentConfig self;

    /// The last assignment from a manager. Replaced by [#assign].
    private Task task;

    /// The status on this node, and when its state was entered, in monotonic ms.
    private TaskStatus status;
    private long enteredAt;

    /// The statuses that the agent has not taken yet, in order.
    private final List<TaskStatus> moves = new ArrayList<>();

    /// Replaced by [#startOver].
    private TaskRun run;

    /// How often the task was prepared again, up to [#REPAIRS_MAX].
    private int repairs;

    /// The data that the container can write to. Templates may name the platform, so this is
    /// replaced by the plan.
    private List<String> volumes;

    /// True if the task is no longer assigned. Its container is removed, and then this machine.
    private boolean forgotten;

    /// The number of the last call, and the call itself while it is in progress.
    private long callId;
    private Optional<EngineCall> call = Optional.empty();

    /// When to inspect a container that changes by itself, in monotonic ms. MAX_VALUE if it does
    /// not.
    private long pollAt = Long.MAX_VALUE;

    /// When to stop the container, and the limit of that time, in monotonic ms. MAX_VALUE until the
    /// task should stop.
    private long leaveAt = Long.MAX_VALUE;
    private long leaveBy = Long.MAX_VALUE;

    TaskMachine(AgentConfig self, SavedTasks.SavedTask savedTask, boolean doubted, long now) {
        this.self = self;
        this.task = savedTask.task();
        this.status = savedTask.status();
        this.enteredAt = now;
        this.observed = new ObservedContainer(doubted);
        this.restarts = new LocalRestarts(status().run(), now);
        this.boot = new TaskBoot(savedTask.boot());
        this.run = new TaskRun(observed, boot);
        this.volumes = ContainerPlan.volumes(task, self, Node.Description.EMPTY.platform());
        run.mayHaveRun = state().after(TaskState.READY);
    }

    Task task() {
        return task;
    }

    TaskId id() {
        return task.id();
    }

    TaskStatus status() {
        return status;
    }

    SavedTasks.SavedTask saved() {
        return new SavedTasks.SavedTask(task, status(), boot.last());
    }

    /// Returns whether the boot to save has changed since the previous call.
    boolean takeBootChange() {
        return boot.takeChange();
    }

    /// Takes an assignment. The desired state never goes back. If this machine was restored from
    /// old data, the manager may have a later run: its status is then taken, and the container
    /// inspected.
    void assign(Task assigned) {
        if (assigned.desiredState().before(task.desiredState())) {
            return;
        }
        task = assigned;
        boot.onAssigned();
        run.mayHaveRun |= assigned.status().newerThan(status())
                && assigned.state().after(TaskState.READY);
        if (assigned.status().run() > status().run()) {
            status = assigned.status();
            observed.markStale();
        }
    }

    /// Returns the container as last inspected; empty if there is none, or it was not inspected.
    Optional<Container> container() {
        return observed.shown();
    }

    /// Takes the node's present addresses, its boot, and whether its kernel forwards the traffic of
    /// other nodes to the container. The task is not RUNNING until the kernel does.
    void onHost(AgentConfig config, Optional<String> presentBoot, boolean routed) {
        self = config;
        observed.setRouted(routed);
        if (boot.onEngine(presentBoot)) {
            onContainerEvent();
        }
    }

    /// Marks the task as no longer assigned.
    void forget() {
        forgotten = true;
    }

    boolean forgotten() {
        return forgotten;
    }

    /// True if nothing is left to do for a task that is no longer assigned.
    boolean finished() {
        return forgotten && settled() && observed.id().isEmpty();
    }

    /// True if the task's container is created, and is not yet reported as running.
    boolean starting() {
        return !forgotten && (state() == TaskState.READY || state() == TaskState.STARTING);
    }

    /// True if the task is to end and its container may still run.
    boolean ending() {
        return mustEnd() && (observed.alive() || !settled());
    }

    /// True unless the container is known not to run.
    boolean mayRun() {
        return observed.alive() || !settled() && !observed.ended();
    }

    Writers.Writer writer() {
        return new Writers.Writer(task.containerName(), volumes);
    }

    /// Whether a status must be saved before the next call, so that the task is not repeated.
    boolean mustRemember(TaskStatus status) {
        return status.state() == TaskState.COMPLETE
                || status.state() == TaskState.STARTING && canFinish();
    }

    /// Whether an exit with 0 is the end of the task's slot.
    private boolean canFinish() {
        return task.jobIteration().isPresent()
                || task.spec().restart().conditionOrAny() != RestartPolicy.Condition.ANY;
    }

    /// Requests an inspection, because the container has changed or may have.
    void onContainerEvent() {
        if (!state().before(TaskState.STARTING)) {
            observed.markStale();
        }
    }

    /// Handles the return of the engine: the container may have changed, and calls may succeed
    /// again.
    void engineBack() {
        onContainerEvent();
        backoff.succeeded();
    }

    /// Ends the task without its engine if its container is among the `ended`, or does not exist.
    /// Exceptions:
    /// - A start that is in progress may still succeed.
    /// - A task that has not started and would not be replaced loses nothing by waiting.
    void onEngineLost(EngineMonitor.Loss loss, EngineAnswer.Ended ended, long now,
            Instant wallClock) {
        boolean ran = state() == TaskState.RUNNING;
        long waitMs = EngineMonitor.waitMs(task, ran, ended.liveRestore());
        if (now - loss.since() < waitMs || forgotten || state().terminal()
                || !containerId().map(ended.containerIds()::contains).orElse(true)
                || call.filter(EngineCall.Start.class::isInstance).isPresent()) {
            return;
        }
        if (task.shouldStop()) {
            enter(status().reached(wallClock, TaskState.SHUTDOWN), now);
        } else if (ran) {
            Optional<String> seen =
                    observed.ended() ? observed.failure(run.unhealthy) : Optional.empty();
            interrupt(wallClock, TaskState.FAILED, seen.orElse(
                    "the container has ended, and its engine is lost: " + loss.why()), now);
        } else if (task.spec().restart().conditionOrAny() != RestartPolicy.Condition.NONE) {
            interrupt(wallClock, TaskState.REJECTED,
                    "cannot start the container: " + loss.why(), now);
        }
        observed.markStale();
    }

    /// Returns the id of the task's container, as last observed, saved or stored by a manager.
    Optional<String> containerId() {
        return observed.id().or(() -> status().containerStatus()
                .or(task.status()::containerStatus).map(TaskStatus.ContainerStatus::containerId));
    }

    boolean hasContainer(String id) {
        return containerId().filter(id::equals).isPresent();
    }

    /// True if this node created the container for this task. A user may have renamed it since.
    boolean owns(Container container) {
        return hasContainer(container.id()) || container.name().equals(task.containerName())
                && task.id().text().equals(container.labels().get(Container.TASK))
                && ContainerLabels.of(self.clusterId(), self.node())
                        .equals(container.labels().get(ContainerLabels.LABEL));
    }

    /// Compares the container with the engine's list of all containers. Requests an inspection if
    /// they differ.
    void listed(Optional<Container> found) {
        if (observed.differsFrom(found)) {
            found.filter(renamed -> !renamed.name().equals(task.containerName()))
                    .ifPresent(renamed -> observed.onInspected(renamed, true));
            if (state().after(TaskState.PREPARING)) {
                observed.markStale();
            }
        }
    }

    /// Returns the statuses since the last call, in order.
    List<TaskStatus> takeMoves() {
        List<TaskStatus> taken = List.copyOf(moves);
        moves.clear();
        return taken;
    }

    /// Sets the time at which a task that should stop does. `routed` tells whether some node may
    /// still route clients to it. Called before each [#advance].
    void planStop(boolean routed, long now) {
        if (task.shouldStop()) {
            boolean found = !status().portStatus().inner().isEmpty() || !task.networks().isEmpty();
            leaveBy = Math.min(leaveBy, now + (found ? LEAVE_MAX_MS : 0));
            leaveAt = Math.min(leaveBy, routed ? leaveBy : Math.min(leaveAt, now + LEAVE_MS));
        }
    }

    /// Takes every step that needs no engine call. If `alone`, an ended task may begin a new run.
    void advance(long now, Instant wallClock, boolean alone, Placement.Platform platform,
            DependencyStore held) {
        if (now >= pollAt) {
            pollAt = Long.MAX_VALUE;
            observed.markStale();
        }
        if (now >= rerunAt(alone)) {
            restarts.began(now);
            startOver(wallClock, status().run() + 1);
        }
        if (settled() && !mustEnd() && !run.mayHaveRun && (wasPruned() || hasLostFiles())) {
            recreate(wallClock);
        }
        boolean moved = true;
        while (moved) {
            moved = !forgotten
                    && (step(now, wallClock) || planContainer(platform, held, wallClock, now));
        }
        pollIfChanging(now);
        boolean awaitsResult = !state().terminal()
                && (observed.ended() || observed.leaving());
        if (settled() && (observed.alive() || boot.confirmed() && !awaitsResult)) {
            boot.renew();
        }
    }

    /// Whether the prepared container was removed.
    private boolean wasPruned() {
        return starting() && (observed.id().isEmpty() || observed.leaving());
    }

    /// Whether the prepared container binds secrets or configs from the memory of an earlier boot.
    private boolean hasLostFiles() {
        ContainerSpec spec = task.spec().container();
        return boot.isNew() && observed.shown().isPresent() && !observed.ofOtherRun(status().run())
                && !(spec.secrets().isEmpty() && spec.configs().isEmpty());
    }

    /// Whether the task cannot run before a manager has assigned it again, see [TaskBoot].
    boolean awaitsManager() {
        return boot.known() && !boot.confirmed() && !forgotten && !task.shouldStop();
    }

    /// Abandons a pull, which can take hours, if the task is to end; returns the call's number.
    Optional<Long> abandonPull() {
        if (call.filter(EngineCall.EnsureImage.class::isInstance).isEmpty() || !mustEnd()) {
            return Optional.empty();
        }
        call = Optional.empty();
        return Optional.of(callId);
    }

    /// Returns the call that leads to the next step, if one can be made now.
    Optional<EngineCall> nextCall(long now) {
        if (call.isPresent() || !backoff.due(now)) {
            return Optional.empty();
        }
        if (observed.isStale()) {
            return Optional.of(new EngineCall.Inspect(observed.id().orElse(task.containerName()),
                    run.mayHaveRun && canFinish() && !mustEnd()));
        }
        if (observed.alive() && mustEnd()) {
            boolean leaves = task.shouldStop() && !run.unhealthy && now < leaveAt;
            return leaves ? Optional.empty() : observed.id()
                    .map(id -> new EngineCall.Stop(id, task.spec().container().graceNs()));
        }
        boolean leftOver = state() == TaskState.PREPARING
                && observed.ofOtherRun(status().run());
        if (forgotten || leftOver) {
            return observed.id().map(EngineCall.Remove::new);
        }
        return mustEnd() ? Optional.empty() : run.nextCall(task, status());
    }

    /// Records that the call from [#nextCall] was made.
    void onCallStarted(long id, EngineCall made) {
        callId = id;
        call = Optional.of(made);
        run.mayHaveRun |= made instanceof EngineCall.Start;
        if (made instanceof EngineCall.Inspect) {
            observed.onInspecting();
        }
    }

    /// Handles the answer to a call. The answer to an abandoned call is ignored.
    void onAnswer(long id, EngineAnswer answer, long now, Instant wallClock) {
        if (id != callId || call.isEmpty()) {
            return;
        }
        EngineCall made = call.get();
        call = Optional.empty();
        switch (answer) {
            case EngineAnswer.Failed failed -> onFailure(made, failed, now, wallClock);
            case EngineAnswer.Inspected inspected -> onSeen(inspected.container(), wallClock);
            case EngineAnswer.Created created -> observed.onCreated(created.containerId());
            case EngineAnswer.Done _ -> onDone(made);
            case EngineAnswer.InProgress waits -> explain(waits.message());
            case EngineAnswer.Described _, EngineAnswer.Listed _, EngineAnswer.Ended _ -> { }
        }
        if (!(answer instanceof EngineAnswer.Failed)) {
            backoff.succeeded();
        }
    }

    /// Has another container created in place of one that could not be started.
    void recreate(Instant wallClock) {
        startOver(wallClock, status().run() + 1);
    }

    /// Returns when [#advance] is due if nothing happens before.
    long deadline(long now, boolean alone) {
        long again = call.isPresent() ? Long.MAX_VALUE : backoff.deadline(now);
        long stop = now < leaveAt ? leaveAt : Long.MAX_VALUE;
        return Math.min(Math.min(again, pollAt), Math.min(rerunAt(alone), stop));
    }

    /// Returns when an ended task begins a new run; MAX_VALUE if it does not.
    private long rerunAt(boolean alone) {
        return alone && boot.confirmed() && state().terminal() && settled() && !forgotten
                ? restarts.dueAt(task, state(), enteredAt) : Long.MAX_VALUE;
    }

    private TaskState state() {
        return status().state();
    }

    private boolean settled() {
        return call.isEmpty() && !observed.isStale();
    }

    private boolean mustEnd() {
        return forgotten || task.shouldStop() || run.unhealthy || state().terminal();
    }

    private boolean step(long now, Instant wallClock) {
        Optional<TaskStatus> next = run.nextStatus(task, status(), settled(), wallClock);
        return next.isPresent() && enter(next.get(), now);
    }

    /// Plans an inspection if the next step depends on a change that the engine may not report.
    private void pollIfChanging(long now) {
        boolean changing = state() == TaskState.STARTING && observed.alive()
                ? observed.awaitsHealth()
                : state().after(TaskState.READY) && observed.leaving();
        if (changing && settled() && !forgotten && !task.shouldStop() && !state().terminal()) {
            pollAt = Math.min(pollAt, now + POLL_MS);
        }
    }

    /// Plans the container once its image and its files are present. Returns true if the plan
    /// failed, which ends the task.
    private boolean planContainer(Placement.Platform platform, DependencyStore held,
            Instant wallClock, long now) {
        if (state() != TaskState.PREPARING || task.shouldStop()
                || !run.hasImage || run.plan.isPresent() || held.missingFor(task).isPresent()) {
            return false;
        }
        try {
            run.plan = Optional.of(ContainerPlan.of(task, status().run(), self, platform, held));
            volumes = ContainerPlan.volumes(task, self, platform);
            return false;
        } catch (DependencyStore.UnusableException wrong) {
            return end(wallClock, TaskState.REJECTED, wrong.getMessage(), now);
        }
    }

    private void onSeen(Container container, Instant wallClock) {
        boolean ours = owns(container);
        observed.onInspected(container, ours);
        if (ours && ContainerLabels.run(container) > status().run()) {
            startOver(wallClock, ContainerLabels.run(container));
        }
        if (ours && !observed.ofOtherRun(status().run()) && !observed.leaving()) {
            run.mayHaveRun = container.state() != Container.State.CREATED;
        }
        if (!state().before(TaskState.STARTING) && !state().terminal() && observed.alive()) {
            run.unhealthy |= observed.health(Container.Health.UNHEALTHY)
                    || observed.health(Container.Health.UNHEALTHY_IN_START_PERIOD)
                    && state() == TaskState.RUNNING;
        }
    }

    private void onDone(EngineCall made) {
        switch (made) {
            case EngineCall.EnsureImage _ -> run.hasImage = true;
            case EngineCall.Start _, EngineCall.Stop _ -> observed.markStale();
            case EngineCall.Remove _ -> observed.onRemoved();
            case EngineCall.Create _, EngineCall.Inspect _, EngineCall.Describe _,
                    EngineCall.ListContainers _, EngineCall.FindEnded _ -> { }
        }
    }

    private void onFailure(EngineCall made, EngineAnswer.Failed failed, long now,
            Instant wallClock) {
        boolean absent = failed.cause() == EngineAnswer.Cause.NOT_FOUND;
        boolean unknown = failed.cause() == EngineAnswer.Cause.UNAVAILABLE;
        switch (made) {
            case EngineCall.Inspect _, EngineCall.Stop _, EngineCall.Remove _ -> {
                if (absent) {
                    observed.onRemoved();
                } else {
                    retry(now);
                }
            }
            case EngineCall.EnsureImage _ ->
                rejectUnless(unknown, failed.message(), wallClock, now);
            case EngineCall.Create _, EngineCall.Start _
                    when absent && repairs < REPAIRS_MAX && !mustEnd() -> {
                repairs++;
                recreate(wallClock);
                observed.markStale();
            }
            case EngineCall.Create _ -> rejectUnless(unknown
                    || failed.cause() == EngineAnswer.Cause.CONFLICT, failed.message(), wallClock,
                    now);
            case EngineCall.Start _ -> {
                if (unknown) {
                    retry(now);
                } else {
                    run.mayHaveRun = false;
                    run.startError = Optional.of(failed.message());
                    observed.markStale();
                }
            }
            case EngineCall.Describe _, EngineCall.ListContainers _, EngineCall.FindEnded _ -> { }
        }
    }

    private void retry(long now) {
        backoff.failed(now);
        observed.markStale();
    }

    private void rejectUnless(boolean temporary, String message, Instant wallClock, long now) {
        if (temporary) {
            retry(now);
        } else if (!mustEnd()) {
            end(wallClock, TaskState.REJECTED, message, now);
        }
    }

    /// Begins a new run in the state PREPARING, where the container of the previous run is removed.
    private void startOver(Instant wallClock, long number) {
        move(TaskStatus.of(wallClock, TaskState.PREPARING, "preparing").withRun(number));
        run = new TaskRun(observed, boot);
    }

    private boolean end(Instant wallClock, TaskState state, String err, long now) {
        return enter(status().ended(wallClock, state, err), now);
    }

    private void interrupt(Instant wallClock, TaskState state, String err, long now) {
        enter(status().ended(wallClock, state, err).withProblem(Problem.Kind.INTERRUPTED.of(err)),
                now);
    }

    private boolean enter(TaskStatus next, long now) {
        enteredAt = now;
        move(observed.addedTo(next, self.address()));
        return true;
    }

    private void move(TaskStatus next) {
        Invariant.check(next.newerThan(status), "a task's (run, state) only goes forward");
        status = next;
        moves.add(next);
    }

    /// Reports what the task waits for.
    private void explain(String err) {
        TaskStatus next = status.withErr(err);
        if (next.explains(status)) {
            status = next;
            moves.add(next);
        }
    }
}
