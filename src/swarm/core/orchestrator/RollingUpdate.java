package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateConfig;
import swarm.core.model.UpdateStatus;
import swarm.core.model.Version;
import swarm.core.orchestrator.SlotPhases.Phase;
import swarm.core.slots.NewTask;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Updates one service to one spec version, `parallelism` slots at a time. A slot is done when its
/// new task runs and the delay has passed. New tasks that fail within the monitoring time count
/// towards the failure ratio; too many failures pause the update or roll it back. After the last
/// slot the update keeps monitoring, then it is complete. Only slots that changed are checked.
///
/// The update only creates tasks. When the old ones stop is decided by the [Handover].
final class RollingUpdate {
    private static final long NANOS_PER_MS = 1_000_000;
    /// Minimum monitoring time after the delay.
    private static final long BEYOND_DELAY_MS = 1_000;

    private final Version spec;
    /// Whether this update began with the change of the spec, and not later.
    private final boolean justChanged;
    private final DirtySlots dirty;
    /// Whether each slot has been checked once. Before that the failure ratio is not known.
    private boolean surveyed;
    /// The last new task that has failed.
    private Optional<Task> culprit = Optional.empty();
    /// The slots that were outdated or had a new task. The failure ratio is relative to them.
    private final SlotPhases phases = new SlotPhases();
    /// Whether a wanted task of the new spec was seen.
    private boolean anyNew;
    /// Tasks of the new spec, whichever loop created them, and since when they
    /// run. NEVER until they do.
    private final TreeMap<TaskId, Long> newTasks = new TreeMap<>();
    /// Slots in which a new task failed. The update does not wait for its replacement.
    private final TreeSet<Slot> failures = new TreeSet<>();
    /// End of the monitoring time of the last new task that began to run. MIN_VALUE before that.
    private long monitoredUntil = Long.MIN_VALUE;
    /// End of the monitoring after the last slot. NEVER while a slot is left to replace.
    private long completeAt = NEVER;
    /// Whether nothing is left to do for this spec.
    private boolean over;

    /// The input of one step.
    private record Context(Service service, View view, Moment moment) {
        boolean underWay() {
            return service.rollingBack() || service.updateIs(UpdateStatus.State.UPDATING);
        }

        UpdateConfig config() {
            return service.updateConfig();
        }

        long delayMs() {
            return config().delay() / NANOS_PER_MS;
        }

        /// Returns how long a new task is monitored once it runs. It is longer than the delay:
        /// otherwise the next slot would start before a failure in this one could count.
        long watchMs() {
            long monitor = config().monitorNs() / NANOS_PER_MS;
            return delayMs() >= monitor ? delayMs() + BEYOND_DELAY_MS : monitor;
        }

        boolean isOutdated(Task task) {
            return NewTask.isOutdated(task, service, view);
        }

        List<Transaction> status(UpdateStatus.State state, String message) {
            Optional<Instant> now = Optional.of(moment.wallClock());
            boolean complete = state == UpdateStatus.State.COMPLETED
                    || state == UpdateStatus.State.ROLLBACK_COMPLETED;
            return List.of(Transaction.update(service.withUpdateStatus(new UpdateStatus(state,
                    service.updateStatus().flatMap(UpdateStatus::startedAt).or(() -> now),
                    complete ? now : Optional.empty(), message))));
        }
    }

    RollingUpdate(Service service, View view, boolean justChanged) {
        this.justChanged = justChanged;
        this.spec = service.specVersion();
        this.dirty = new DirtySlots(service.id());
        dirty.touchAll(view);
    }

    /// Returns whether this update leads to the service's current spec.
    boolean isFor(Service service) {
        return service.specVersion().equals(spec);
    }

    boolean over() {
        return over;
    }

    /// Returns whether the restart of a failed task waits, because the failure of another new task
    /// would roll this version back. A start that a node has received cannot be taken back in time.
    boolean holds(Task task, View view, Moment moment) {
        Context context = new Context(view.service(task.serviceId()).orElseThrow(), view, moment);
        return failures.contains(Slot.of(task)) && !context.service.rollingBack()
                && context.config().actionOrPause() == UpdateConfig.FailureAction.ROLLBACK
                && tooMany(failures.size() + 1, context)
                && (!phases.in(Phase.STARTING).isEmpty() || moment.nowMs() < monitoredUntil);
    }

    private boolean tooMany(int failed, Context context) {
        return context.config().actionOrPause() != UpdateConfig.FailureAction.CONTINUE
                && (double) failed / phases.size() > context.config().maxFailureRatio();
    }

    /// Returns the service's slots. The caller marks those that the next step must check again.
    DirtySlots slots() {
        return dirty;
    }

    /// Returns whether the last step has left slots for the next one.
    boolean unfinished() {
        return !over && dirty.hasDirty();
    }

    /// Returns when the next step is due if nothing changes before.
    long deadline() {
        return Math.min(completeAt, phases.deadline());
    }

    /// Returns the next changes. Empty while the update only waits. It begins, gives slots their
    /// turn and completes only when the phase of every slot is known.
    List<Transaction> step(Service service, View view, Moment moment) {
        Context context = new Context(service, view, moment);
        if (service.updatePaused()) {
            over = true;
            return List.of();
        }
        List<Transaction> wanted = checkSlots(context);
        surveyed |= !dirty.hasDirty();
        if (surveyed && culprit.isPresent() && tooMany(failures.size(), context)) {
            return fail(culprit.get(), context);
        }
        if (!wanted.isEmpty() || dirty.hasDirty()) {
            return wanted;
        }
        if (!context.underWay()) {
            return begin(context);
        }
        wanted.addAll(launch(context));
        return wanted.isEmpty() ? complete(context) : wanted;
    }

    /// Checks the next slots that have changed, and returns what they need.
    private List<Transaction> checkSlots(Context context) {
        List<Transaction> wanted = new ArrayList<>();
        phases.endDelays(context.moment.nowMs()).forEach(dirty::touch);
        for (int i = 0; i < ControlLoop.CHECKS_MAX && dirty.hasDirty()
                && wanted.size() < ControlLoop.BATCH_CHANGES / 2; i++) {
            Slot slot = dirty.takeDirty(context.view);
            List<Task> present = present(slot, context);
            if (context.underWay()) {
                culprit = failed(slot, context).or(() -> culprit);
            }
            advance(slot, present, context);
            if (awaitsRestart(present, context)) {
                wanted.add(replace(slot, present, context));
            }
        }
        return wanted;
    }

    /// Gives a slot the phase that its tasks have reached. Only time ends a delay.
    private void advance(Slot slot, List<Task> present, Context context) {
        Phase before = phases.of(slot);
        Phase reached = phase(slot, present, context);
        boolean hasNew = present.stream().anyMatch(this::isNew);
        boolean started = before == Phase.STARTING && reached != Phase.STARTING;
        long now = context.moment.nowMs();
        anyNew |= hasNew;
        if (started && !failures.contains(slot)) {
            monitoredUntil = now + context.config().monitorNs() / NANOS_PER_MS;
        }
        if (started && context.delayMs() > 0) {
            phases.delay(slot, now + context.delayMs());
        } else if (before != Phase.DELAYED && (reached != before || hasNew)) {
            phases.set(slot, reached);
        }
    }

    private Phase phase(Slot slot, List<Task> present, Context context) {
        boolean failed = failures.contains(slot);
        if (context.underWay() && !failed && present.stream().anyMatch(task ->
                isNew(task) && task.state().before(TaskState.RUNNING))) {
            return Phase.STARTING;
        }
        long outdated = present.stream().filter(context::isOutdated).count();
        if (outdated == 0) {
            return Phase.DONE;
        }
        return outdated < present.size() ? Phase.REMAINING : failed ? Phase.FAILED : Phase.WAITING;
    }

    private boolean isNew(Task task) {
        return task.wanted() && task.specVersion().equals(spec);
    }

    /// Starts the update. An update with nothing to replace gets no status, except for
    /// a global service without tasks: it is reported complete, because clients could
    /// not tell from its tasks.
    private List<Transaction> begin(Context context) {
        over = phases.allEnded() && !overtaken(context);
        if (!over) {
            return context.status(UpdateStatus.State.UPDATING, "update in progress");
        }
        boolean nowhere = context.service.spec().modeOrReplicated() instanceof ServiceMode.Global
                && context.view.tasksOf(context.service.id()).stream().noneMatch(task ->
                        task.wanted() && open(Slot.of(task), context));
        boolean unsaid = context.service.previousSpec().isPresent()
                && context.service.updateStatus().isEmpty();
        return nowhere && unsaid ? completed(context) : List.of();
    }

    /// Returns whether the tasks are already new although the spec has just changed,
    /// because all old ones were lost at that time. Nothing is left to replace, but the
    /// new tasks are monitored.
    ///
    /// Departs: Docker does not monitor an update that has nothing to replace.
    private boolean overtaken(Context context) {
        Service service = context.service;
        return justChanged && anyNew && service.updateStatus().isEmpty()
                && service.previousSpec().filter(before ->
                        !before.taskTemplate().equals(service.spec().taskTemplate())).isPresent();
    }

    /// Returns whether the slot's tasks may be replaced. A node that currently accepts no tasks
    /// keeps its old ones until it does.
    private static boolean open(Slot slot, Context context) {
        return slot.slot() > 0 || slot.node().flatMap(context.view::node)
                .filter(Node::schedulable).isPresent();
    }

    /// Returns the wanted tasks of a slot or, if its replica has finished for good, the last task.
    private List<Task> present(Slot slot, Context context) {
        if (!open(slot, context)) {
            return List.of();
        }
        SlotState state = SlotState.of(context.service, slot, context.view);
        return state.finished() && slot.slot() > 0 && !context.service.rollingBack()
                ? List.of(state.last()) : state.wanted();
    }

    /// Returns the new task that ended within the monitoring time, if it is the
    /// first failure of its slot.
    private Optional<Task> failed(Slot slot, Context context) {
        Optional<Task> failed = Optional.empty();
        long now = context.moment.nowMs();
        for (Task task : context.view.tasksIn(slot)) {
            if (isNew(task)) {
                newTasks.merge(task.id(), task.state() == TaskState.RUNNING ? now
                        : NEVER, Math::min);
            }
            long since = newTasks.getOrDefault(task.id(), Long.MIN_VALUE);
            if (task.state().finished() && since >= now - context.watchMs() && failures.add(slot)) {
                failed = Optional.of(task);
            }
        }
        return failed;
    }

    /// Applies the service's failure action. A rollback is never rolled back itself.
    private List<Transaction> fail(Task task, Context context) {
        over = true;
        Optional<ServiceSpec> previous = context.service.previousSpec();
        boolean back = context.config().actionOrPause() == UpdateConfig.FailureAction.ROLLBACK;
        if (context.service.rollingBack() || !back || previous.isEmpty()) {
            return paused(because(task), context);
        }
        Optional<String> obstacle = Rollback.obstacle(context.service, context.view);
        if (obstacle.isPresent()) {
            return paused(because(task) + "; " + obstacle.get(), context);
        }
        return List.of(Transaction.update(PortAllocator.allocate(
                context.service.rolledBack(previous.get(),
                        new UpdateStatus(UpdateStatus.State.ROLLBACK_STARTED,
                                Optional.of(context.moment.wallClock()), Optional.empty(),
                                "update rolled back" + because(task))), context.view)));
    }

    private static String because(Task failed) {
        return " due to failure or early termination of task " + failed.id();
    }

    private static List<Transaction> paused(String because, Context context) {
        return context.service.rollingBack()
                ? context.status(UpdateStatus.State.ROLLBACK_PAUSED, "rollback paused" + because)
                : context.status(UpdateStatus.State.PAUSED, "update paused" + because);
    }

    /// Returns whether the slot's task has still to be started in the version that is being rolled
    /// back. It is replaced at once, because the slot's turn may come later than that start.
    private static boolean awaitsRestart(List<Task> present, Context context) {
        return context.service.rollingBack() && !present.isEmpty()
                && present.stream().allMatch(task -> context.isOutdated(task)
                        && (task.desiredState() == TaskState.READY
                                || task.state().before(TaskState.STARTING)));
    }

    /// Gives the next slots their turn. The change of a slot's node may not have been seen yet.
    private List<Transaction> launch(Context context) {
        List<Transaction> wanted = new ArrayList<>();
        while (!phases.in(Phase.WAITING).isEmpty() && hasRoom(context.config().parallelism())
                && wanted.size() < ControlLoop.BATCH_CHANGES / 3) {
            Slot slot = phases.in(Phase.WAITING).first();
            List<Task> present = present(slot, context);
            advance(slot, present, context);
            if (phases.of(slot) == Phase.WAITING) {
                wanted.add(replace(slot, present, context));
            }
        }
        return wanted;
    }

    private boolean hasRoom(long parallelism) {
        int busy = phases.in(Phase.STARTING).size() + phases.in(Phase.DELAYED).size();
        return parallelism <= 0 || busy < parallelism;
    }

    private Transaction replace(Slot slot, List<Task> old, Context context) {
        boolean startFirst = SlotState.of(context.service, slot, context.view).startsFirst()
                && !awaitsRestart(old, context);
        Change.Create next = NewTask.create(slot, context.service,
                startFirst ? TaskState.RUNNING : TaskState.READY, context.view, context.moment);
        newTasks.put(new TaskId(next.object().key()), NEVER);
        phases.set(slot, Phase.STARTING);
        return Transaction.of(next);
    }

    /// Ends the update once its monitoring time is over. An update that replaced
    /// nothing is not monitored. One that had to leave an old task is paused, not complete.
    private List<Transaction> complete(Context context) {
        if (!phases.allEnded()) {
            completeAt = NEVER;
            return List.of();
        }
        if (completeAt == NEVER) {
            completeAt = context.moment.nowMs() + (newTasks.isEmpty() ? 0 : context.watchMs());
        }
        over = context.moment.nowMs() >= completeAt;
        if (!over) {
            return List.of();
        }
        return phases.in(Phase.FAILED).isEmpty() ? completed(context)
                : paused(because(culprit.orElseThrow()), context);
    }

    private static List<Transaction> completed(Context context) {
        return context.service.rollingBack()
                ? context.status(UpdateStatus.State.ROLLBACK_COMPLETED, "rollback completed")
                : context.status(UpdateStatus.State.COMPLETED, "update completed");
    }
}
