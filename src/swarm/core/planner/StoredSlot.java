package swarm.core.planner;

import java.util.Optional;
import swarm.core.model.NodeId;
import swarm.core.model.Roles.Phase;
import swarm.core.model.TaskId;
import swarm.core.model.Version;

/// The stored state of one replica. Only the [Transition] gives roles to tasks. The methods `onX`
/// are the changes that others may make. Others also count the restarts that an agent reports, and
/// the attempts that leave their window.
///
/// - `version`: the spec of the current task, and of its restarts.
/// - `current`: the task that does the work.
/// - `candidate`: the task that is to take its place.
/// - `attempts`: the restarts of this version within the policy's window; 0 without a limit.
///
/// Invariants: a task has at most one role. A finished slot has no current task. A task that
/// loses its role is shut down, and is among the stopping tasks of the [Facts] until it ends.
public record StoredSlot(Version version, Turn turn, Optional<TaskId> current,
        Optional<Candidate> candidate, Phase phase, long attempts, Optional<Home> home) {

    public record Candidate(TaskId id, Version version) { }

    public static StoredSlot empty(Version version) {
        return new StoredSlot(version, new Turn.None(), Optional.empty(), Optional.empty(),
                Phase.OPEN, 0, Optional.empty());
    }

    /// Returns the version that a candidate must have.
    public Version nextVersion() {
        return switch (turn) {
            case Turn.Update(Version next) -> next;
            case Turn.Rollback(Version previous) -> previous;
            case Turn.None _, Turn.Rebalance _ -> version;
        };
    }

    public boolean hasTurn() {
        return !(turn instanceof Turn.None);
    }

    public boolean changesVersion() {
        return !nextVersion().equals(version);
    }

    boolean isFinished() {
        return phase.isFinished();
    }

    /// Returns whether nothing is left but the home.
    boolean isReset() {
        return equals(empty(version).withHome(home).withRoles(Optional.empty(), Optional.empty()));
    }

    /// Gives a turn, replaces it, or takes it back.
    public StoredSlot onTurn(Turn next) {
        return new StoredSlot(version, next, current, candidate, phase, attempts, home);
    }

    /// Handles `service move`, which also accepts the data that was left on other nodes.
    public StoredSlot onMove(NodeId node) {
        return withHome(Optional.of(Home.at(node).withMoved(true)));
    }

    public StoredSlot onDelayOver() {
        return phase == Phase.DELAYED ? withPhase(Phase.OPEN) : this;
    }

    StoredSlot withVersion(Version next) {
        return new StoredSlot(next, turn, current, candidate, phase, attempts, home);
    }

    StoredSlot withRoles(Optional<TaskId> current, Optional<Candidate> candidate) {
        return new StoredSlot(version, turn, current, candidate, phase, attempts, home);
    }

    StoredSlot withPhase(Phase next) {
        return new StoredSlot(version, turn, current, candidate, next, attempts, home);
    }

    StoredSlot withAttempts(long next) {
        return new StoredSlot(version, turn, current, candidate, phase, next, home);
    }

    StoredSlot withHome(Optional<Home> next) {
        return new StoredSlot(version, turn, current, candidate, phase, attempts, next);
    }
}
