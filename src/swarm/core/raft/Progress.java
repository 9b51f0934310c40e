package swarm.core.raft;

import java.util.ArrayDeque;

/// A leader's record of one follower: nextIndex and matchIndex of Figure 2, and the mode
/// in which entries are sent.
///
/// - PROBE: one message at a time, until the leader knows up to where the logs agree.
/// - REPLICATE: messages are sent without waiting for replies, up to a maximum in flight.
/// - SNAPSHOT: the leader's log no longer has the entries that the follower needs, so the snapshot
///   is sent chunk by chunk.
///
/// Invariants: match < next. `inFlight` has only messages of REPLICATE, in
/// order of their last index.
final class Progress {
    enum Mode { PROBE, REPLICATE, SNAPSHOT }

    final MemberId member;

    /// Distinguishes replies to this session from replies to an earlier one (F27).
    final long session;

    /// The current mode.
    private Mode mode = Mode.PROBE;

    /// matchIndex: index of the last entry known to be on the follower's disk. Never decreases; a
    /// follower that has lost entries gets a new Progress.
    private long match;

    /// nextIndex: index of the first entry of the next message.
    private long next;

    /// The last index of each unanswered message of REPLICATE.
    private final ArrayDeque<Long> inFlight = new ArrayDeque<>();

    /// PROBE, SNAPSHOT: whether a message is unanswered.
    private boolean waiting;

    /// Time when the oldest unanswered message was sent or the last reply arrived, in ms.
    private long waitingSinceMs;

    /// Time of the follower's last message in this term, in ms.
    private long heardMs;

    /// Whether a dial to the follower was refused after that message.
    private boolean stopped;

    /// The last heartbeat round that the follower answered, and the last one sent
    /// before the message of PROBE.
    private long round;
    private long probedRound;

    /// SNAPSHOT: the snapshot that is sent, and the offset of the unanswered chunk.
    private SnapshotMeta snapshot = SnapshotMeta.NONE;
    private long offset;

    Progress(MemberId member, long session, long next, long now) {
        this.member = member;
        this.session = session;
        this.next = next;
        this.heardMs = now;
    }

    Mode mode() {
        return mode;
    }

    long match() {
        return match;
    }

    long next() {
        return next;
    }

    long heardMs() {
        return heardMs;
    }

    long round() {
        return round;
    }

    SnapshotMeta snapshot() {
        return snapshot;
    }

    long offset() {
        return offset;
    }

    void heard(long now) {
        heardMs = now;
        stopped = false;
    }

    void onStopped() {
        stopped = true;
    }

    boolean isActiveSince(long sinceMs) {
        return !stopped && heardMs >= sinceMs;
    }

    void onHeartbeatReply(long heartbeatRound) {
        round = Math.max(round, heartbeatRound);
    }

    /// Whether another message may be sent. Chunks of a snapshot are sent only after a reply.
    boolean maySend(int inFlightMax) {
        return switch (mode) {
            case PROBE -> !waiting;
            case REPLICATE -> inFlight.size() < inFlightMax;
            case SNAPSHOT -> false;
        };
    }

    /// Records that a message with the entries up to `lastIndex` is sent. `heartbeats` is the
    /// number of the last heartbeat round.
    void sent(long lastIndex, long now, long heartbeats) {
        if (mode == Mode.REPLICATE) {
            if (inFlight.isEmpty()) {
                waitingSinceMs = now;
            }
            inFlight.add(lastIndex);
            next = lastIndex + 1;
        } else {
            waiting = true;
            waitingSinceMs = now;
            probedRound = heartbeats;
        }
    }

    /// Whether the message of PROBE was lost: a heartbeat sent after it was answered,
    /// but the message was not.
    boolean onProbeLost() {
        return mode == Mode.PROBE && waiting && round > probedRound;
    }

    /// Records that the logs agree up to `index`. Returns false if that is not new.
    boolean accepted(long index, long now) {
        if (index < match || mode == Mode.SNAPSHOT && index == match) {
            return false;
        }
        match = index;
        waitingSinceMs = now;
        while (!inFlight.isEmpty() && inFlight.peek() <= index) {
            inFlight.poll();
        }
        if (mode == Mode.REPLICATE) {
            next = Math.max(next, match + 1);
        } else {
            mode = Mode.REPLICATE;
            waiting = false;
            next = match + 1;
        }
        return true;
    }

    /// Whether a refusal of the entries after `previousIndex` is current. It is outdated if a
    /// later reply overtook it.
    boolean isCurrentRejection(long previousIndex) {
        return switch (mode) {
            case PROBE -> previousIndex == next - 1 && previousIndex > match;
            case REPLICATE -> previousIndex > match;
            case SNAPSHOT -> false;
        };
    }

    /// Whether a refusal of the entries after `previousIndex` shows that the follower has lost
    /// entries: it refuses the message that begins right after the match index.
    boolean isLoss(long previousIndex) {
        return mode == Mode.PROBE && waiting && previousIndex == match && next == match + 1;
    }

    /// Returns to PROBE, starting at `newNext`, but never at or before the match index.
    void probe(long newNext) {
        mode = Mode.PROBE;
        waiting = false;
        inFlight.clear();
        next = Math.max(match + 1, newNext);
    }

    /// Records that a chunk of a snapshot is sent.
    void onChunkSent(SnapshotMeta meta, long from, long now) {
        mode = Mode.SNAPSHOT;
        inFlight.clear();
        waiting = true;
        waitingSinceMs = now;
        snapshot = meta;
        offset = from;
    }

    /// Whether a message has been unanswered for at least `resendMs`.
    boolean overdue(long now, long resendMs) {
        boolean owes = mode == Mode.REPLICATE ? !inFlight.isEmpty() : waiting;
        return owes && now - waitingSinceMs >= resendMs;
    }
}
