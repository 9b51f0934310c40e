package swarm.core.orchestrator;

import java.util.List;
import java.util.Optional;
import swarm.core.model.DataWait;
import swarm.core.model.Node;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskSpec;
import swarm.core.model.TaskState;
import swarm.core.orchestrator.TaskTimers.Phase;
import swarm.core.slots.NewTask;
import swarm.core.slots.SlotState;

/// The rules by which a slot passes from one task to the next: when the old task stops, and when
/// the new one starts. They are the same after an update, a drain, a lost node and a move.
///
/// A running task stops for a replacement that runs or, with stop-first, that its node has
/// prepared. If the replacement may lack the data, running is not enough: it must prove itself.
///
/// Departs: Docker stops the old task before the new one has a node or its image. It also stops
/// the tasks of a lost or drained node at once (moby issue 34139).
record Handover(SlotState slot, TaskTimers timers, long now) {
    private static final long NANOS_PER_MS = 1_000_000;
    /// How long a task must run to prove itself: longer than most programs need to find that their
    /// data is missing. A slower one needs a health check, which delays the state RUNNING.
    private static final long PROOF_MS = 30_000;
    /// How long a node that is back has to report that its task has ended.
    private static final long REPORT_MS = 2_000;
    /// How long a task on a drained node waits for a replacement that does not get to run.
    private static final long DRAIN_MS = 60_000;
    /// How long it waits for one that no node can take. Another node's daemon may be restarting.
    private static final long SCHEDULE_MS = 10_000;
    /// How long a task without data waits for an old one beyond that one's grace period.
    private static final long STOP_MS = 60_000;

    /// Returns the task that has passed its probation. A return to the home goes first.
    Optional<Task> proved() {
        return slot.wanted().reversed().stream()
                .filter(task -> task.nodeId().isPresent() && !task.state().terminal()).findFirst()
                .filter(task -> slot.storage(task).hasData() && slot.record().isOnProbation(task)
                        && phase(task) == Phase.RUNNING && !awaitsRollback(task)
                        && passed(task, PROOF_MS));
    }

    /// Returns whether a rollback has yet to replace a task.
    boolean awaitsRollback(Task task) {
        return slot.service().rollingBack() && isOutdated(task);
    }

    /// Returns whether a task with data belongs on another node: its own no longer meets the
    /// constraints, or its home has changed, or has become available since the task was created.
    /// A task on probation that must not run twice stays where it is. A slot's first task ends its
    /// start first: it may have written, and the slot has no home yet.
    boolean isMisplaced(Task task) {
        TaskSpec spec = slot.service().spec().taskTemplate();
        if (!slot.storage(task).hasData() || slot.view().nodeOf(task).isEmpty()) {
            return false;
        }
        Node own = slot.view().nodeOf(task).get();
        boolean repeatable = task.jobIteration().isEmpty() && slot.mayRestart(task);
        if (repeatable && own.schedulable() && !spec.allows(own) && !task.spec().allows(own)) {
            return task.state() != TaskState.STARTING || slot.storage(task) != Storage.LOCAL
                    || slot.home(task).isPresent();
        }
        return slot.isAway(task) && slot.home(task).flatMap(slot.view()::node)
                .filter(home -> !home.drained() && (spec.allows(home)
                        || task.desiredState() == TaskState.READY && task.spec().allows(home)))
                .filter(home -> !slot.record().isOnProbation(task) || repeatable && isBack(home)
                        && task.firstVersion().index() < Math.max(home.version().index(),
                                slot.service().specVersion().index())).isPresent();
    }

    private boolean isBack(Node home) {
        return home.reports()
                && (home.schedulableAsHome() || slot.holder().filter(Task::serves).isPresent());
    }

    /// Returns whether a task must stop because its node is drained or removed, or is down before
    /// the task may start. A replicated job's task that may have begun ends where it is.
    boolean isEvicted(Task task) {
        return task.nodeId().isPresent() && slot.view().nodeOf(task).map(node -> {
            if (task.desiredState() == TaskState.READY) {
                return node.invalid();
            }
            return node.drained() && (task.jobIteration().isPresent() && task.slot() > 0
                    ? node.down() && slot.mayRestart(task) : !outlastsDrain(task));
        }).orElse(true);
    }

    /// Returns whether a task is lost, and a later one has had the slot's data and has just ended.
    boolean isOutlived(Task task) {
        return isUnreachable(task) && slot.holder().filter(holder -> holder.wanted()
                && holder.state().finished() && Task.BY_AGE.compare(task, holder) < 0).isPresent();
    }

    /// Returns whether a task on a drained node runs on while its replacement starts. A task with
    /// data does not, so that its slot never has two writers.
    boolean outlastsDrain(Task task) {
        if (!startFirst() || phase(task) != Phase.DRAINING || slot.storage(task).hasData()
                || task.slot() == 0 || !slot.mayRestart(task)
                || slot.wanted().stream().anyMatch(other -> phase(other) == Phase.RUNNING)) {
            return false;
        }
        Task last = slot.last();
        boolean unschedulable = passed(task, SCHEDULE_MS) && last.state() == TaskState.PENDING
                && last.wanted() && !last.status().err().isEmpty();
        boolean replaceable = last.wanted() || slot.mayRestart(last);
        return replaceable && !unschedulable && !passed(task, DRAIN_MS);
    }

    /// Returns the wanted tasks that the slot no longer needs.
    List<Task> superfluous() {
        List<Task> wanted = slot.wanted();
        if (wanted.size() < 2) {
            return List.of();
        }
        List<Task> running = wanted.stream().filter(this::mayKeepSlot).toList();
        return running.isEmpty() ? replaced(wanted) : duplicates(wanted, running);
    }

    /// After a paused update an outdated task with data may keep its slot too: the new version must
    /// not go on starting on its volume.
    private boolean mayKeepSlot(Task task) {
        boolean overtaken = !slot.record().isOnProbation(task) && slot.holder()
                .filter(holder -> holder.serves() && elsewhere(holder, task)).isPresent();
        return runs(task) && !overtaken && !outlastsDrain(task) && !isMisplaced(task)
                && (!isOutdated(task)
                        || slot.storage(task).hasData() && slot.service().updatePaused());
    }

    /// The oldest of the `running` tasks keeps the slot. While none of them is on a node that is
    /// READY, those on other nodes stay, in case the connection is lost again. That does not
    /// hold with data, where only one may write.
    private List<Task> duplicates(List<Task> wanted, List<Task> running) {
        Task oldest = running.getFirst();
        if (running.size() > 1 && slot.storage(oldest) == Storage.SHARED
                && !passed(oldest, REPORT_MS)) {
            return List.of();
        }
        Optional<Task> kept = running.stream().filter(task -> slot.storage(task).hasData()
                || slot.view().nodeOf(task).orElseThrow().status().state() == Node.State.READY)
                .findFirst();
        return wanted.stream().filter(task -> kept.isEmpty()
                ? task.nodeId().isEmpty() || task != oldest && !elsewhere(task, oldest)
                : task != kept.get() && !awaitsProof(task, kept.get())).toList();
    }

    private boolean awaitsProof(Task old, Task next) {
        return old.serves() && Task.BY_AGE.compare(old, next) < 0 && elsewhere(old, next)
                && slot.storage(next).hasData() && slot.record().isOnProbation(next)
                && (slot.storage(old) == Storage.LOCAL
                        || slot.storage(old) == Storage.SHARED && phase(old) == Phase.LOST)
                || slot.mayHaveRunBefore(old, next);
    }

    /// Returns the tasks that make way for the newest one, which does not run yet. One of them
    /// serves for as long as possible: the last that runs or, with data, the first. If the newest
    /// one was rolled back, it makes way itself.
    private List<Task> replaced(List<Task> wanted) {
        Task next = wanted.getLast();
        if (isLeaving(next)) {
            return isOutdated(next) && !next.serves() && wanted.stream()
                    .anyMatch(task -> runs(task) && !isOutdated(task)) ? List.of(next) : List.of();
        }
        List<Task> old = wanted.stream()
                .filter(task -> isLeaving(task) && phase(task) != Phase.LOST).toList();
        boolean prepared = phase(next) == Phase.COMING && !next.state().before(TaskState.READY);
        Optional<Task> serving = (slot.storage(next).hasData() ? old : old.reversed()).stream()
                .filter(Task::serves).findFirst()
                .or(() -> old.reversed().stream().filter(task -> task.nodeId().isPresent()
                        && task.desiredState() != TaskState.READY
                        && !(startFirst() && slot.storage(task).hasData())
                        && (next.desiredState() != TaskState.READY && startFirst()
                                || task.state() == TaskState.STARTING)).findFirst())
                .filter(task -> !(prepared && stopsFirst(task)));
        return old.stream().filter(task -> serving.filter(kept -> kept == task).isEmpty()).toList();
    }

    /// Returns whether a wanted task has to end before its replacement starts.
    boolean stopsFirst(Task old) {
        return phase(old) != Phase.LOST && (!startFirst() && isOutdated(old) || isMisplaced(old));
    }

    /// Returns whether the slot's other tasks allow a task to start.
    boolean mayStart(Task next) {
        return slot.view().tasksIn(slot.slot()).stream()
                .noneMatch(old -> !old.id().equals(next.id()) && delays(old, next));
    }

    private boolean delays(Task old, Task next) {
        boolean data = slot.storage(old).hasData() && slot.storage(next).hasData();
        return switch (phase(old)) {
            case ENDED -> false;
            case LOST -> next.nodeId().isPresent() && (!elsewhere(old, next)
                    || data && slot.mayWriteUnseen(old) && !passed(old, lostWaitMs(old)));
            case STOPPING -> data || !startFirst() && !passed(old,
                    Math.max(0, old.spec().container().graceNs()) / NANOS_PER_MS + STOP_MS);
            case COMING, DRAINING, RUNNING -> stopsFirst(old) || data && !isOutdated(old)
                    || !startFirst() && isOutdated(next);
        };
    }

    /// Returns how long a task on a lost node delays one on another node. With local data the two
    /// have different volumes, so the wait has a limit.
    private long lostWaitMs(Task old) {
        long waitMs = DataWait.of(slot.service().spec(), slot.storage(old)).ms();
        return slot.storage(old) == Storage.SHARED ? waitMs : Math.min(waitMs, STOP_MS);
    }

    /// Returns whether a task may still run on a node that is down.
    boolean isUnreachable(Task task) {
        return task.desiredState() != TaskState.READY && !task.state().terminal()
                && slot.view().nodeOf(task).filter(Node::down).isPresent();
    }

    boolean isOutdated(Task task) {
        return slot.isTransferred(task) || NewTask.isOutdated(task, slot.service(), slot.view());
    }

    boolean passed(Task task, long ms) {
        return timers.passed(task, slot, ms, now);
    }

    private boolean isLeaving(Task task) {
        return isOutdated(task) || isMisplaced(task);
    }

    private boolean runs(Task task) {
        return task.serves() && slot.view().nodeOf(task).filter(node -> !node.down()).isPresent();
    }

    private boolean startFirst() {
        return slot.startsFirst();
    }

    private Phase phase(Task task) {
        return Phase.of(task, slot);
    }

    private static boolean elsewhere(Task one, Task other) {
        return !one.nodeId().equals(other.nodeId());
    }
}
