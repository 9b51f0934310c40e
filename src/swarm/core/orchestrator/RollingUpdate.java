package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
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
    /// The last new task that has failed, until the failure ratio is checked.
    private Optional<Task> culprit = Optional.empty();
    /// Slots with outdated tasks, as of their last check.
    private final TreeSet<Slot> outdatedSlots = new TreeSet<>();
    /// Those of them that [#launch] has to look at: the others wait for an event of their tasks.
    private final TreeSet<Slot> nextSlots = new TreeSet<>();
    /// Slots whose new task is starting.
    private final TreeSet<Slot> startingSlots = new TreeSet<>();
    /// Slots that only wait for the delay, and when each is done, earliest first.
    private final SequencedMap<Slot, Long> settlingSlots = new LinkedHashMap<>();
    /// Whether a wanted task of the new spec was seen.
    private boolean anyNew;
    /// Tasks of the new spec, whichever loop created them, and since when they
    /// run. NEVER until they do.
    private final TreeMap<TaskId, Long> newTasks = new TreeMap<>();
    /// Slots in which a new task failed. The update does not wait for its replacement.
    private final TreeSet<Slot> failures = new TreeSet<>();
    /// All slots that were outdated or had a new task. The failure ratio is
    /// relative to their number.
    private final TreeSet<Slot> all = new TreeSet<>();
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
        UpdateConfig config = context.config();
        return failures.contains(Slot.of(task)) && !context.service.rollingBack()
                && config.actionOrPause() == UpdateConfig.FailureAction.ROLLBACK
                && (failures.size() + 1.0) / all.size() > config.maxFailureRatio()
                && (!startingSlots.isEmpty() || moment.nowMs() < monitoredUntil);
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
        return settlingSlots.isEmpty() ? completeAt
                : Math.min(completeAt, settlingSlots.firstEntry().getValue());
    }

    /// Returns the next changes. Empty while the update only waits.
    List<Transaction> step(Service service, View view, Moment moment) {
        Context context = new Context(service, view, moment);
        if (service.updatePaused()) {
            over = true;
            return List.of();
        }
        List<Transaction> wanted = checkSlots(context);
        surveyed |= !dirty.hasDirty();
        if (surveyed && culprit.isPresent()) {
            if ((double) failures.size() / all.size() > context.config().maxFailureRatio()
                    && context.config().actionOrPause() != UpdateConfig.FailureAction.CONTINUE) {
                return fail(culprit.get(), context);
            }
            culprit = Optional.empty();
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
        for (int i = 0; i < ControlLoop.CHECKS_MAX && dirty.hasDirty()
                && wanted.size() < ControlLoop.BATCH_CHANGES / 2; i++) {
            Slot slot = dirty.takeDirty(context.view);
            List<Task> present = present(slot, context);
            if (context.underWay()) {
                culprit = failed(slot, context).or(() -> culprit);
                follow(slot, present, context);
                if (awaitsRestart(present, context)) {
                    wanted.add(replace(slot, present, context));
                }
            }
            classify(slot, present, context);
        }
        return wanted;
    }

    /// Notes whether a slot has outdated tasks, and whether it can be replaced. A slot whose new
    /// tasks have used up their attempts keeps its old task.
    private void classify(Slot slot, List<Task> present, Context context) {
        long outdated = present.stream().filter(context::isOutdated).count();
        anyNew |= present.stream().anyMatch(task ->
                task.wanted() && task.specVersion().equals(spec));
        outdatedSlots.remove(slot);
        nextSlots.remove(slot);
        if (outdated > 0) {
            outdatedSlots.add(slot);
            all.add(slot);
            if (outdated == present.size() && !failures.contains(slot)) {
                nextSlots.add(slot);
            }
        }
    }

    /// Starts the update. An update with nothing to replace gets no status, except for
    /// a global service without tasks: it is reported complete, because clients could
    /// not tell from its tasks.
    private List<Transaction> begin(Context context) {
        over = outdatedSlots.isEmpty() && !overtaken(context);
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
            if (task.wanted() && task.specVersion().equals(spec)) {
                all.add(slot);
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
        String because = " due to failure or early termination of task " + task.id();
        Optional<ServiceSpec> previous = context.service.previousSpec();
        if (context.service.rollingBack()) {
            return context.status(UpdateStatus.State.ROLLBACK_PAUSED, "rollback paused" + because);
        }
        boolean back = context.config().actionOrPause() == UpdateConfig.FailureAction.ROLLBACK;
        if (!back || previous.isEmpty()) {
            return context.status(UpdateStatus.State.PAUSED, "update paused" + because);
        }
        Optional<String> obstacle = Rollback.obstacle(context.service, context.view);
        if (obstacle.isPresent()) {
            return context.status(UpdateStatus.State.PAUSED,
                    "update paused" + because + "; " + obstacle.get());
        }
        return List.of(Transaction.update(PortAllocator.allocate(
                context.service.rolledBack(previous.get(),
                        new UpdateStatus(UpdateStatus.State.ROLLBACK_STARTED,
                                Optional.of(context.moment.wallClock()), Optional.empty(),
                                "update rolled back" + because)), context.view)));
    }

    /// Updates `startingSlots`. A slot whose new task is no longer starting
    /// is done after the delay.
    private void follow(Slot slot, List<Task> present, Context context) {
        boolean coming = !failures.contains(slot) && present.stream().anyMatch(task ->
                task.specVersion().equals(spec) && task.state().before(TaskState.RUNNING));
        if (coming && !settlingSlots.containsKey(slot)) {
            startingSlots.add(slot);
        } else if (startingSlots.remove(slot)) {
            settlingSlots.put(slot, context.moment.nowMs() + context.delayMs());
            if (!failures.contains(slot)) {
                monitoredUntil = context.moment.nowMs()
                        + context.config().monitorNs() / NANOS_PER_MS;
            }
        }
    }

    /// Returns whether the slot's task has still to be started in the version that is being rolled
    /// back. It is replaced at once, because the slot's turn may come later than that start.
    private static boolean awaitsRestart(List<Task> present, Context context) {
        return context.service.rollingBack() && !present.isEmpty()
                && present.stream().allMatch(task -> context.isOutdated(task)
                        && (task.desiredState() == TaskState.READY
                                || task.state().before(TaskState.STARTING)));
    }

    private List<Transaction> launch(Context context) {
        while (!settlingSlots.isEmpty()
                && settlingSlots.firstEntry().getValue() <= context.moment.nowMs()) {
            settlingSlots.pollFirstEntry();
        }
        long parallelism = context.config().parallelism();
        List<Transaction> wanted = new ArrayList<>();
        for (Iterator<Slot> slots = nextSlots.iterator(); slots.hasNext(); ) {
            Slot slot = slots.next();
            if (parallelism > 0 && startingSlots.size() + settlingSlots.size() >= parallelism
                    || wanted.size() >= ControlLoop.BATCH_CHANGES / 3) {
                break;
            }
            List<Task> present = present(slot, context);
            if (present.stream().noneMatch(context::isOutdated)) {
                outdatedSlots.remove(slot);
                slots.remove();
            } else if (!startingSlots.contains(slot) && !settlingSlots.containsKey(slot)
                    && present.stream().allMatch(context::isOutdated)) {
                wanted.add(replace(slot, present, context));
            }
        }
        return wanted;
    }

    private Transaction replace(Slot slot, List<Task> old, Context context) {
        boolean startFirst = SlotState.of(context.service, slot, context.view).startsFirst()
                && !awaitsRestart(old, context);
        Change.Create next = NewTask.create(slot, context.service,
                startFirst ? TaskState.RUNNING : TaskState.READY, context.view, context.moment);
        newTasks.put(new TaskId(next.object().key()), NEVER);
        settlingSlots.remove(slot);
        startingSlots.add(slot);
        return Transaction.of(next);
    }

    /// Ends the update once its monitoring time is over. An update that replaced
    /// nothing is not monitored.
    private List<Transaction> complete(Context context) {
        if (!outdatedSlots.isEmpty() || !startingSlots.isEmpty() || !settlingSlots.isEmpty()) {
            completeAt = NEVER;
            return List.of();
        }
        if (completeAt == NEVER) {
            completeAt = context.moment.nowMs() + (newTasks.isEmpty() ? 0 : context.watchMs());
        }
        over = context.moment.nowMs() >= completeAt;
        return over ? completed(context) : List.of();
    }

    private static List<Transaction> completed(Context context) {
        return context.service.rollingBack()
                ? context.status(UpdateStatus.State.ROLLBACK_COMPLETED, "rollback completed")
                : context.status(UpdateStatus.State.COMPLETED, "update completed");
    }
}
