package swarm.core.planner;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import swarm.core.model.NodeId;
import swarm.core.model.TaskId;
import swarm.core.model.Version;

/// The leader's knowledge about a slot, besides the [SlotPlan]. Elapsed time is given as a fact.
///
/// - `own`, `next`: the policies of the slot's version and of its next version.
/// - `release`: the service's version, if the slot has another. Empty for a job.
/// - `former`: in a slot without a current task, the last one of its version, once that has ended.
/// - `lateResult`: a dropped candidate of the next version that exited with 0 before its stop.
/// - `stopping`: also has the tasks that a removed service has left in a slot of the same name.
/// - `nodes`: those that the slot and its tasks name, and any that the scheduler asks about.
/// - `homeWaitOver`: the home has been down for the slot's data wait, or has had no task of the
///   slot and could not start one of the slot's own version. It ends when the home is back, or
///   runs a task of the slot.
public record Facts(Service service, Policy own, Policy next, Optional<Release> release,
        Task current, Task candidate, Task former, Optional<TaskId> lateResult, List<Task> stopping,
        Map<NodeId, NodeState> nodes, boolean homeWaitOver) {

    /// The service's present demands. A global slot has a `fixedNode`. It `holdsRestarts` of a
    /// version that is being rolled back, or has just failed in an update that may roll back.
    public record Service(boolean wantsSlot, boolean isJob, Optional<NodeId> fixedNode,
            boolean startsFirst, boolean holdsRestarts) {

        boolean isGlobal() {
            return fixedNode.isPresent();
        }
    }

    /// A version that the slot has yet to take. It `keepsTask` if it would create a task like the
    /// slot's last one. The slot's turn is `paused` with its update. It has `yielded` if the update
    /// went on to other slots while this one was down and had no node.
    public record Release(Version version, Policy policy, boolean isRollback, boolean keepsTask,
            Standing ownStanding, boolean paused, boolean yielded) { }

    /// What the slot knows of its own version.
    public enum Standing {
        /// No task of it was started.
        UNTRIED,
        /// No task of it has run for the monitoring time, or has exited with 0.
        UNPROVED,
        SERVED,
        /// It needs a secret, config or network that was removed.
        UNUSABLE
    }

    /// The task in a role. It has a node in every stage after BLOCKED.
    public record Task(Stage stage, Optional<NodeId> placement) {
        public static final Task ABSENT = new Task(Stage.ABSENT, Optional.empty());

        boolean exists() {
            return stage != Stage.ABSENT;
        }

        boolean is(Stage other) {
            return stage == other;
        }

        NodeId node() {
            return placement.orElseThrow();
        }
    }

    public enum Stage {
        /// No task has the role.
        ABSENT,
        /// The task has no node.
        PENDING,
        /// No node takes the task, but one would take a task of the slot without its turn.
        REFUSED,
        /// The task lacks only the port or the room of an old task, which is to stop first.
        BLOCKED,
        PREPARING,
        /// The task has its image and a container.
        PREPARED,
        /// The task's permission to start is stored. Its program may run from now on.
        STARTING,
        RUNNING,
        /// The task has run for 30 seconds.
        PROVED,
        /// The task is still stopping, a minute after its grace period.
        OVERDUE,
        /// The node could not prepare or start the task. Its program has never run.
        REJECTED,
        /// The program has exited with 0.
        COMPLETE,
        FAILED,
        /// The host has ended the program, as in a reboot.
        INTERRUPTED;

        boolean isBeforeStart() {
            return compareTo(STARTING) < 0;
        }

        public boolean isRunning() {
            return this == RUNNING || this == PROVED;
        }

        public boolean mayRun() {
            return this == STARTING || isRunning() || this == OVERDUE;
        }

        public boolean endedByItself() {
            return this == REJECTED || this == COMPLETE || this == FAILED;
        }
    }

    public enum NodeState {
        UP,
        /// The node keeps its tasks and gets no new ones: it is paused, or its status is Unknown.
        PAUSED,
        DRAINING,
        /// The drain has lasted for a minute, or for ten seconds with no node for the candidate.
        DRAINED,
        /// The node cannot report on its tasks.
        DOWN,
        /// The node's tasks are assumed to have ended: it has been down for the slot's wait, is
        /// both down and drained, or is removed.
        GONE;

        public boolean keepsTasks() {
            return this == UP || this == PAUSED;
        }

        public boolean isDrained() {
            return this == DRAINING || this == DRAINED;
        }

        public boolean isLost() {
            return this == DOWN || this == GONE;
        }
    }
}
