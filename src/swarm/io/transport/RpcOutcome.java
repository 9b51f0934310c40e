package swarm.io.transport;

import swarm.core.protocol.RpcReply;

/// What has become of a request to another manager. Without a reply, the caller must know whether
/// the request was sent: only a write that was not sent may be reported as refused.
public sealed interface RpcOutcome {
    record Replied(RpcReply reply) implements RpcOutcome { }

    /// The manager could not be reached, and has not received the request.
    record NotSent() implements RpcOutcome { }

    /// No reply came in time. The manager may have performed the request, or may still do so.
    record Unanswered() implements RpcOutcome { }
}
