package swarm.core.api;

import swarm.core.store.View;

/// A read: a pure function of a committed view. It runs on the connection's own thread once the
/// view is recent enough, so it may take as long as it needs.
public interface Query {
    /// Returns the response to the client, or refuses by throwing.
    ApiResponse read(View view, QuorumStatus quorum) throws ApiException;

    /// Returns the response to the client, which may be a refusal.
    default ApiResponse answer(View view, QuorumStatus quorum) {
        try {
            return read(view, quorum);
        } catch (ApiException refused) {
            return refused.answer();
        }
    }
}
