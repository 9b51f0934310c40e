package swarm.core.api;

import swarm.core.store.View;

/// A read: a pure function of a committed view. It runs on the connection's own thread once the
/// view is recent enough, so it may take as long as it needs.
public interface Query {
    /// Returns the response to the client.
    ApiResponse answer(View view, QuorumStatus quorum);

    /// A read that refuses by throwing.
    interface Handler {
        ApiResponse answer(View view, QuorumStatus quorum) throws ApiException;
    }
}
