package swarm.core.model;

import java.time.Instant;
import java.util.Optional;

/// The status of an update or rollback, as Docker's API shows it.
public record UpdateStatus(State state, Optional<Instant> startedAt,
        Optional<Instant> completedAt, String message) {

    /// The states in Docker's API.
    public enum State {
        UPDATING, PAUSED, COMPLETED, ROLLBACK_STARTED, ROLLBACK_PAUSED, ROLLBACK_COMPLETED
    }

    public boolean isPaused() {
        return state == State.PAUSED || state == State.ROLLBACK_PAUSED;
    }
}
