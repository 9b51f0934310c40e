package swarm.core.api;

import java.util.List;
import swarm.core.store.Change;

/// The result of a write operation.
public sealed interface WriteResult {
    /// Nothing is changed; `answer` is the error for the client.
    record Refuse(ApiResponse answer) implements WriteResult { }

    /// The changes are applied together; the client gets the answer when they are committed.
    record Propose(List<Change> changes, ApiResponse answer) implements WriteResult {
        /// Proposes one change, and an answer without a body.
        Propose(Change change, int status) {
            this(List.of(change), ApiResponse.empty(status));
        }
    }
}
