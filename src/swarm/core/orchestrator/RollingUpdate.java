package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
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
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateConfig;
import swarm.core.model.UpdateStatus;
import swarm.core.model.Version;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Updates one service to one spec version, `parallelism` slots at a time. A slot is done when its
/// new task runs and the delay has passed. New tasks that fail within the monitoring time count
/// towards the failure ratio; too many failures pause the update or roll it back. After the last
/// slot the update keeps monitoring, then it is complete. Only slots that changed are checked.
final class RollingUpdate {
    private static final long NANOS_PER_MS = 1_000_000;
    /// Minimum monitoring time after the delay.
    private static final long BEYOND_DELAY_MS = 1_000;

    private final Version spec;
    private final Restarter restarter;
    private final SlotIndex slotIndex = new SlotIndex();
    /// The tasks that the service had at the beginning, and that are not in `slotIndex` yet.
    private Iterator<Task> unread;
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

        /// Returns whether an old task stops before its replacement runs. It does not if the
        /// replacement has to wait for the node, which has the data and accepts no task now. Nor
        /// does it on a node that cannot start containers, if no other node can take the slot.
        boolean stopFirst(Task old) {
            boolean awaited = Storage.of(old, service).hasData() && old.state() == TaskState.RUNNING
                    && view.nodeOf(old).filter(node -> !node.engineError().isEmpty()
                            || !node.schedulable() && service.spec().taskTemplate().allows(node))
                            .isPresent();
            boolean last = old.state() == TaskState.RUNNING
                    && view.nodeOf(old).filter(Node::lacksEngineRules).isPresent() && !canMove(old);
            return config().orderOrStopFirst() == UpdateConfig.Order.STOP_FIRST && !awaited
                    && !last;
        }

        private boolean canMove(Task old) {
            return old.slot() > 0 && Storage.of(old, service) != Storage.LOCAL
                    && view.nodes().stream().anyMatch(node -> node.schedulable()
                            && node.engineError().isEmpty() && !node.lacksEngineRules()
                            && service.spec().taskTemplate().allows(node));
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

    RollingUpdate(Service service, Restarter restarter, View view) {
        this.spec = service.specVersion();
        this.restarter = restarter;
        this.unread = view.tasksOf(service.id()).iterator();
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
    SlotIndex slots() {
        return slotIndex;
    }

    /// Returns whether the last step has left tasks or slots for the next one.
    boolean unfinished() {
        return !over && (unread.hasNext() || slotIndex.hasDirty());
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
        for (int i = 0; i < ControlLoop.CHECKS_MAX && unread.hasNext(); i++) {
            slotIndex.add(unread.next());
        }
        if (unread.hasNext()) {
            return List.of();
        }
        // An iterator keeps its whole view in memory.
        unread = Collections.emptyIterator();
        List<Transaction> wanted = checkSlots(context);
        surveyed |= !slotIndex.hasDirty();
        if (surveyed && culprit.isPresent()) {
            if ((double) failures.size() / all.size() > context.config().maxFailureRatio()
                    && context.config().actionOrPause() != UpdateConfig.FailureAction.CONTINUE) {
                return fail(culprit.get(), context);
            }
            culprit = Optional.empty();
        }
        if (!wanted.isEmpty() || slotIndex.hasDirty()) {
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
        for (int i = 0; i < ControlLoop.CHECKS_MAX && slotIndex.hasDirty()
                && wanted.size() < ControlLoop.BATCH_CHANGES / 2; i++) {
            Slot slot = slotIndex.takeDirty();
            List<Task> present = present(slot, context);
            classify(slot, present, context);
            if (context.underWay()) {
                culprit = failed(slot, context).or(() -> culprit);
                follow(slot, present, context);
                wanted.addAll(stopOld(present, context));
                if (awaitsRestart(present, context)) {
                    wanted.add(replace(slot, present, context));
                }
            }
        }
        return wanted;
    }

    /// Notes whether a slot has outdated tasks, and whether it can be replaced. A task with data
    /// can cease to be outdated without an event, when the slot's data moves to it.
    private void classify(Slot slot, List<Task> present, Context context) {
        long outdated = present.stream().filter(context::isOutdated).count();
        anyNew |= present.stream().anyMatch(task ->
                SlotOrder.wanted(task) && task.specVersion().equals(spec));
        outdatedSlots.remove(slot);
        nextSlots.remove(slot);
        if (outdated > 0) {
            outdatedSlots.add(slot);
            all.add(slot);
            if (outdated == present.size() || present.stream().anyMatch(Storage::concerns)) {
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
                        SlotOrder.wanted(task) && open(Slot.of(task), context));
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
        boolean justChanged = service.updateStatus().isEmpty() && context.moment.wallClock()
                .isBefore(service.updatedAt().plusMillis(context.watchMs()));
        return justChanged && anyNew && service.previousSpec().filter(before ->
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
        List<Task> tasks = open(slot, context) ? slotIndex.tasks(slot, context.view) : List.of();
        List<Task> wanted = SlotOrder.wanted(tasks);
        return !wanted.isEmpty() || slot.slot() == 0 ? wanted
                : restarter.restarts().finished(context.service, tasks).stream().toList();
    }

    /// Returns the new task that ended within the monitoring time, if it is the
    /// first failure of its slot.
    private Optional<Task> failed(Slot slot, Context context) {
        Optional<Task> failed = Optional.empty();
        long now = context.moment.nowMs();
        for (Task task : slotIndex.tasks(slot, context.view)) {
            if (SlotOrder.wanted(task) && task.specVersion().equals(spec)) {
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

    /// Shuts down outdated tasks in a slot that has a new one. With start-first the new task
    /// must be running. With stop-first they are shut down at once, because an old task may keep
    /// the new one from running. For a task with data, see [Handover].
    private List<Transaction> stopOld(List<Task> present, Context context) {
        List<Task> renewed = present.stream().filter(task -> !context.isOutdated(task)).toList();
        boolean runs = renewed.stream().anyMatch(task -> task.state() == TaskState.RUNNING
                && !SlotReconciler.onUnreachableNode(task, context.view));
        return renewed.isEmpty() ? List.of() : present.stream()
                .filter(task -> context.isOutdated(task) && (runs || context.stopFirst(task)))
                .filter(task -> renewed.stream().noneMatch(next ->
                        Handover.needsProof(task, next, context.service, context.view)))
                .map(task -> Transaction.updateTask(task.withDesired(TaskState.SHUTDOWN))).toList();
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
        boolean stopFirst = old.stream().allMatch(context::stopFirst)
                || awaitsRestart(old, context);
        Change.Create next = NewTask.create(slot, context.service,
                stopFirst ? TaskState.READY : TaskState.RUNNING, context.view, context.moment);
        TaskId id = new TaskId(next.object().key());
        List<Change> changes = new ArrayList<>(List.of(next));
        (stopFirst ? old : superseded(old, context)).stream().filter(SlotOrder::wanted)
                .forEach(task -> changes.add(
                        new Change.TaskUpdate(task.withDesired(TaskState.SHUTDOWN))));
        if (stopFirst) {
            restarter.start(id, context.moment);
        }
        newTasks.put(id, NEVER);
        settlingSlots.remove(slot);
        startingSlots.add(slot);
        return Transaction.of(changes);
    }

    /// Returns the tasks that need not serve until the new one runs: all but the last that runs or,
    /// if none does, the last with a node. Otherwise each of several quick updates leaves one.
    /// With data the first that runs is kept, because the others have not proved themselves.
    private static List<Task> superseded(List<Task> old, Context context) {
        List<Task> reachable = old.stream().filter(task ->
                !SlotReconciler.onUnreachableNode(task, context.view)).toList();
        boolean data = Storage.of(old.getFirst(), context.service).hasData();
        Optional<Task> serving = (data ? reachable : reachable.reversed()).stream().filter(task ->
                task.state() == TaskState.RUNNING).findFirst()
                .or(() -> reachable.reversed().stream().filter(task -> task.nodeId().isPresent())
                        .findFirst());
        return reachable.stream().filter(task -> !serving.equals(Optional.of(task))).toList();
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
