package swarm.runtime;

/// The timeouts between nodes. Each is a multiple of one unit: the swarm's heartbeat period
/// (`--dispatcher-heartbeat`), but at least 1 s and at most 10 s. swarm-swarm(1) has the main ones.
///
/// A timeout guesses that a silent peer is lost, so slow hosts need longer ones. Three kinds of
/// time do not grow with the unit:
/// - the reaction to evidence, such as a refused connection;
/// - the intervals of retries, which would only delay a recovery;
/// - the probes that turn traffic away, because the peer's kernel answers them.
public record NodeTimeouts(long unitMs) {
    public static final NodeTimeouts SHORTEST = new NodeTimeouts(0);
    public static final NodeTimeouts LONGEST = new NodeTimeouts(Long.MAX_VALUE);
    /// Those of a new swarm: a node may be away for 10 s, as in Docker.
    public static final NodeTimeouts STANDARD = new NodeTimeouts(4_000);
    /// The interval at which an agent checks its standby links to the other managers.
    public static final long STANDBY_MS = 20_000;

    public NodeTimeouts {
        unitMs = Math.clamp(unitMs, 1_000, 10_000);
    }

    /// Returns the silence after which a node is down: three heartbeats, of which the last may be
    /// late by half a period. This period has no bounds, unlike the unit.
    public static long nodeDownMs(long periodMs) {
        return 3 * periodMs + periodMs / 2;
    }

    /// The least time that a follower waits for its leader, and a leader for a majority.
    public long electionMs() {
        return unitMs;
    }

    /// The interval of a leader's heartbeats while nothing changes.
    public long restingHeartbeatMs() {
        return unitMs / 4;
    }

    /// How long a leader waits for a follower's reply before it sends the entries again.
    public long resendMs() {
        return 2 * unitMs / 5;
    }

    /// How long a link may be in use without a reply. Longer than an election timeout, because
    /// needless dials overload a busy machine.
    public long replyMs() {
        return 3 * unitMs / 2;
    }

    /// The wait for a peer's first message in a handshake.
    public long handshakeMs() {
        return 5 * unitMs;
    }

    /// How long a request waits for a leader.
    public long leaderMs() {
        return 5 * unitMs;
    }

    /// How long a request waits for its outcome.
    public long requestMs() {
        return 10 * unitMs;
    }

    /// How long after the loss of the quorum writes still wait for silent managers, whose links
    /// may return. With the shortest unit they fail at once.
    public long quorumGraceMs() {
        return requestMs() - SHORTEST.requestMs();
    }

    /// How long a stream of logs, of an image or of `exec` may be silent.
    public long streamMs() {
        return Math.max(15_000, nodeDownMs(unitMs));
    }

    /// The interval at which a node lists its containers, and the wait for its engine's answer.
    public long engineMs() {
        return Math.min(5 * unitMs, 20_000);
    }

    /// A disk is slow if its syncs take this long, because an election needs two in turn.
    public long slowSyncMs() {
        return unitMs / 2;
    }
}
