package swarm.core.links;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import swarm.runtime.Backoff;
import swarm.runtime.NodeTimeouts;

/// Decides for the link to one member of raft when to dial, when to close, and which messages are
/// dropped. The link is dialled in advance and replaced when it has failed, so that there is one
/// when it is needed. Messages wait in a bounded queue, and are dropped when a link or a dial
/// fails: raft repeats what matters, and outdated messages would only delay it.
///
/// The other end acknowledges a few times a second that it receives messages. TCP backs off for
/// seconds when packets were lost for two seconds, and for minutes when they were lost for longer.
/// A link in use without acknowledgements is therefore closed and replaced. If the new link
/// opens at the first dial, the member was only slow, and its acknowledgements may take longer.
public final class RaftLinkPolicy {
    /// The shortest interval of acknowledgements, and that of checks while one is awaited.
    public static final long ACK_MS = 250;

    /// The maximum of waiting bytes: the appends that raft allows in
    /// flight, and as many heartbeats.
    private static final long QUEUE_BYTES_MAX = 32L << 20;
    private static final int QUEUE_MAX = 4_096;
    /// How often the wait for an acknowledgement is doubled at most, and the age of a link after
    /// which it begins again.
    private static final int DOUBLINGS_MAX = 3;
    private static final long STABLE_MS = 60_000;
    private static final long RETRY_MS = 50;
    private static final long RETRY_MAX_MS = 400;
    /// Delay before the next dial if the other end has refused the link.
    private static final long REFUSED_MS = 2_000;

    private final Supplier<NodeTimeouts> settings;
    private final Backoff retry = new Backoff(RETRY_MS, RETRY_MAX_MS);
    /// The messages that wait, and the number of their bytes.
    private List<byte[]> queue = new ArrayList<>();
    private long queuedBytes;
    /// The number of dials that have timed out since a link was last opened.
    private int timeouts;
    /// When the link was opened, in monotonic ms; NEVER if there is none.
    private long openedAt = NEVER;
    /// Since when messages are sent without an acknowledgement; NEVER if there was one.
    private long unacknowledgedSince = NEVER;
    /// When the last send ended; NEVER during a send.
    private long sentAt;
    /// How often the wait for an acknowledgement is doubled now.
    private int doublings;
    /// Whether the last link was closed for its silence, and no dial has failed since.
    private boolean silenced;
    /// Whether the other end has refused this member's messages on the last link.
    private boolean refused;
    /// Whether the other end has opened a link to this member since the last dial began.
    private boolean called;
    /// The process of the member that last opened a link to this one; 0 before the first.
    private long caller;
    /// Whether the member may have restarted since the link was opened or acknowledged.
    private boolean outdated;
    /// When the member's last message has arrived, on its own link, in monotonic ms.
    private long receivedAt = Long.MIN_VALUE;

    public RaftLinkPolicy(Supplier<NodeTimeouts> settings) {
        this.settings = settings;
    }

    /// Adds a message if there is room; drops it otherwise.
    public void offer(byte[] message) {
        if (queue.size() < QUEUE_MAX && queuedBytes < QUEUE_BYTES_MAX) {
            queue.add(message);
            queuedBytes += message.length;
        }
    }

    public boolean hasMessages() {
        return !queue.isEmpty();
    }

    /// Returns the time of the next dial while there is no link, whether or not messages wait.
    public long dialAt() {
        return called ? 0 : retry.notBefore();
    }

    /// Begins a dial. Returns the number of earlier dials that have timed out.
    public int beginDial() {
        called = false;
        return timeouts;
    }

    /// Handles a link from the member's process `boot`. The member is running, so the next dial
    /// need not wait.
    public void onCalled(long boot) {
        called = true;
        outdated |= caller != boot;
        caller = boot;
    }

    public void onOpened(long now) {
        openedAt = now;
        timeouts = 0;
        retry.succeeded();
        unacknowledgedSince = NEVER;
        refused = false;
        outdated = false;
        doublings = silenced ? Math.min(doublings + 1, DOUBLINGS_MAX) : doublings;
        silenced = false;
    }

    /// Handles a failed dial, or the end of the link.
    public void onFailure(boolean timedOut, long now) {
        timeouts += timedOut ? 1 : 0;
        silenced &= openedAt != NEVER;
        openedAt = NEVER;
        drain();
        retry.failed(now);
        if (refused) {
            retry.defer(now + REFUSED_MS);
        }
    }

    /// Removes and returns the waiting messages. The caller sends them, and calls `onSent`.
    public List<byte[]> beginSend(long now) {
        if (unacknowledgedSince == NEVER || idle(now)) {
            unacknowledgedSince = now;
        }
        sentAt = NEVER;
        return drain();
    }

    public void onSent(long now) {
        sentAt = now;
    }

    public void onAcknowledged() {
        outdated = false;
        unacknowledgedSince = NEVER;
    }

    public void onReceived(long now) {
        receivedAt = now;
    }

    /// Whether the member has sent nothing for two heartbeats. Only then is the manager notified
    /// of acknowledgements, which would otherwise wake it for nothing.
    public boolean isSilent(long now) {
        return receivedAt < now - 2 * settings.get().restingHeartbeatMs();
    }

    public void onRefused() {
        refused = true;
    }

    /// Returns whether the link stays open. It does not when acknowledgements have stopped, even
    /// while a send is blocked. Nor does an idle link to a member that has restarted: a power cut
    /// closes no link, and the first vote on it would be lost.
    public boolean check(long now) {
        if (now - openedAt > STABLE_MS && unacknowledgedSince == NEVER) {
            doublings = 0;
        }
        silenced = unacknowledgedSince <= now - (replyMs() << doublings) && !idle(now);
        return !silenced && !(outdated && idle(now));
    }

    /// Returns the longest time until the next call of `check`. While no acknowledgement is
    /// awaited, none can be overdue sooner than the limit of silence.
    public long checkInMs(long now) {
        return unacknowledgedSince == NEVER || idle(now) ? replyMs() : ACK_MS;
    }

    /// The last messages before an idle period need no acknowledgement.
    private boolean idle(long now) {
        return now - sentAt > replyMs();
    }

    private long replyMs() {
        return settings.get().replyMs();
    }

    private List<byte[]> drain() {
        List<byte[]> all = queue;
        queue = new ArrayList<>();
        queuedBytes = 0;
        return all;
    }
}
