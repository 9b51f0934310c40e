package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Node;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.slots.SlotState;

/// Measures how long each task has been in its [Phase], and tells when to check its slot again. A
/// new leader begins each measurement again: a wait may become longer, but no clock can shorten it.
final class TaskTimers {
    /// The condition of a task and its node. The first that applies counts.
    enum Phase {
        /// The node is down or removed. For a task with data also: it has lost its engine.
        LOST,
        ENDED,
        STOPPING,
        /// The task does not run yet.
        COMING,
        /// The task runs on a drained node.
        DRAINING,
        RUNNING;

        static Phase of(Task task, SlotState slot) {
            Optional<Node> node = slot.view().nodeOf(task);
            if (task.state().terminal() && task.state() != TaskState.ORPHANED) {
                return ENDED;
            }
            if (task.nodeId().isPresent() && node.filter(found ->
                    found.reports() || !found.down() && !slot.storage(task).hasData()).isEmpty()) {
                return LOST;
            }
            if (task.state().terminal() || task.shouldStop()) {
                return task.state().terminal() || node.isEmpty() ? ENDED : STOPPING;
            }
            if (task.state() != TaskState.RUNNING) {
                return COMING;
            }
            return node.filter(Node::drained).isPresent() ? DRAINING : RUNNING;
        }
    }

    /// A phase of one run of a task, and its beginning in monotonic ms.
    private record Timer(Phase phase, long run, long sinceMs) { }

    /// The tasks that are lost, or whose time was asked for in their present phase.
    private final TreeMap<TaskId, Timer> timers = new TreeMap<>();
    /// The slots to check again at each time.
    private final TreeMap<Long, TreeSet<Slot>> due = new TreeMap<>();

    /// Notes the phases of a slot's tasks. Must be called whenever they may have changed.
    void observe(SlotState slot, long now) {
        for (Task task : slot.tasks()) {
            if (timers.containsKey(task.id()) || Phase.of(task, slot) == Phase.LOST) {
                sinceMs(task, slot, now);
            }
        }
    }

    /// Returns whether a task has been in its phase for `ms`.
    boolean passed(Task task, SlotState slot, long ms, long now) {
        long passedMs = now - sinceMs(task, slot, now);
        return passedMs >= ms || ms < NEVER / 2 && reached(now + ms - passedMs, slot.slot(), now);
    }

    private long sinceMs(Task task, SlotState slot, long now) {
        return timers.merge(task.id(), new Timer(Phase.of(task, slot), task.status().run(), now),
                (old, fresh) -> old.phase == fresh.phase && old.run == fresh.run ? old : fresh)
                .sinceMs;
    }

    /// Returns whether a time has come. If not, the slot is checked again then.
    boolean reached(long atMs, Slot slot, long now) {
        if (now < atMs) {
            due.computeIfAbsent(atMs, _ -> new TreeSet<>()).add(slot);
        }
        return now >= atMs;
    }

    void forget(TaskId task) {
        timers.remove(task);
    }

    /// Removes and returns the slots in which a wait has ended.
    List<Slot> takeDue(long now) {
        List<Slot> slots = new ArrayList<>();
        while (!due.isEmpty() && due.firstKey() <= now) {
            slots.addAll(due.pollFirstEntry().getValue());
        }
        return slots;
    }

    long deadline() {
        return due.isEmpty() ? NEVER : due.firstKey();
    }
}
