package swarm.io.transport;

import static swarm.runtime.Deadline.NEVER;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.raft.MemberId;
import swarm.io.wire.Link;
import swarm.runtime.Time;

/// Sends messages to one member of raft. The messages wait in a bounded queue. A thread sends
/// them on a link, which it keeps open in advance and replaces when it has failed. Messages
/// that wait while there is no link are dropped: raft repeats what matters, and outdated
/// messages would only delay it.
///
/// The other end acknowledges a few times a second that it receives messages. TCP backs off for
/// seconds when packets were lost for two seconds, and for minutes when they were lost for longer.
/// A link in use without acknowledgements is therefore closed and replaced. If the new link
/// opens at the first dial, the member was only slow, and its acknowledgements may take longer.
final class RaftLink implements AutoCloseable {
    /// The maximum of waiting bytes: the appends that raft allows in
    /// flight, and as many heartbeats.
    private static final long QUEUE_BYTES_MAX = 32L << 20;
    private static final int QUEUE_MAX = 4_096;
    /// How long a link may be in use without an acknowledgement. Longer than a leader waits for a
    /// majority, because needless dials overload a busy machine.
    private static final long SILENT_MS = 1_500;
    /// The most that this time grows to, and the age of a link after which it begins again.
    private static final long SILENT_MAX_MS = 12_000;
    private static final long STABLE_MS = 60_000;
    private static final long CHECK_MS = 250;
    private static final long RETRY_MS = 50;
    private static final long RETRY_MAX_MS = 400;
    /// Delay before the next dial if the other end has refused the link.
    private static final long REFUSED_MS = 2_000;
    private static final long GOODBYE_MS = 200;

    private final MemberId peer;
    private final RaftLinks links;
    private final Thread thread;
    /// The messages that wait.
    private List<byte[]> queue = new ArrayList<>();
    /// The number of bytes in the queue.
    private long queued;
    /// Set once: the thread must stop.
    private boolean closed;
    /// The link in use. It is replaced as soon as it fails, so that there is one when it is needed.
    private Optional<Link> current = Optional.empty();
    /// Since when messages are sent without an acknowledgement, in monotonic ms; NEVER if there was
    /// one. Set by the sending thread, and reset to NEVER by the reading one.
    private volatile long unheardSince = NEVER;
    /// When the last send ended, in monotonic ms; NEVER during a send. Set by the sending thread.
    private volatile long spokeAt;
    /// How long the link may now be without an acknowledgement. Set by the reading thread.
    private volatile long silentMs = SILENT_MS;
    /// Whether the last link was closed for its silence, and no dial has failed since.
    private volatile boolean silenced;
    /// Whether the other end has refused this member's messages. Set by the reading thread.
    private volatile boolean refused;
    /// Whether the other end has opened a link to this member since the last dial. It is running
    /// then, so the next dial need not wait.
    private boolean called;

    RaftLink(MemberId peer, RaftLinks links) {
        this.peer = peer;
        this.links = links;
        this.thread = Thread.ofPlatform().name("raft-" + peer).start(this::run);
    }

    /// Adds a message if there is room; drops it otherwise.
    synchronized void offer(byte[] message) {
        if (queue.size() < QUEUE_MAX && queued < QUEUE_BYTES_MAX) {
            queue.add(message);
            queued += message.length;
            notifyAll();
        }
    }

    /// Dials again at once, because the member has just opened a link and may have just started.
    synchronized void retryNow() {
        called = true;
        notifyAll();
    }

    private void run() {
        long retryMs = RETRY_MS;
        int timeouts = 0;
        while (!endsWithin(0)) {
            boolean opened = false;
            try (Link link = links.open(peer, timeouts)) {
                opened = true;
                timeouts = 0;
                use(Optional.of(link));
                retryMs = RETRY_MS;
                unheardSince = NEVER;
                refused = false;
                Thread.ofVirtual().name(thread.getName() + "-heard").start(() -> readAcks(link));
                sendQueued(link);
            } catch (IOException lost) {
                timeouts += lost instanceof InterruptedIOException ? 1 : 0;
                silenced &= opened;
                drain();
                endsWithin(refused ? REFUSED_MS : retryMs);
                retryMs = Math.min(2 * retryMs, RETRY_MAX_MS);
            }
        }
    }

    private synchronized void use(Optional<Link> link) {
        current = link;
        notifyAll();
    }

    private void sendQueued(Link link) throws IOException {
        for (List<byte[]> next = take(); !next.isEmpty(); next = take()) {
            long now = Time.now();
            if (unheardSince == NEVER || now - spokeAt > SILENT_MS) {
                unheardSince = now;
            }
            spokeAt = NEVER;
            link.sendAll(next);
            spokeAt = Time.now();
        }
        link.goodbye();
    }

    /// Closes the link when acknowledgements stop, even while a send is blocked. The last messages
    /// before an idle period need no acknowledgement.
    private void readAcks(Link link) {
        long stableAt = Time.now() + STABLE_MS;
        silentMs = silenced ? Math.min(2 * silentMs, SILENT_MAX_MS) : silentMs;
        silenced = false;
        try (link) {
            while (unheardSince > Time.now() - silentMs - Time.slackMs()
                    || Time.now() - spokeAt > SILENT_MS) {
                hear(link);
                if (Time.now() > stableAt && unheardSince == NEVER) {
                    silentMs = SILENT_MS;
                }
            }
            silenced = true;
        } catch (IOException gone) {
            // The sending thread finds the link ended, and dials again.
        } finally {
            synchronized (this) {
                use(current.filter(used -> used != link));
            }
        }
    }

    private void hear(Link link) throws IOException {
        try {
            byte[] frame = link.receive(CHECK_MS);
            if (frame.length > 1) {
                refused = true;
                links.refused(new String(frame, StandardCharsets.UTF_8));
                throw new IOException("refused");
            }
            if (frame.length == 1) {
                unheardSince = NEVER;
            }
        } catch (SocketTimeoutException quiet) {
            // The caller decides how long the other end may be silent.
        }
    }

    /// Waits for messages and returns all of them; empty once this link is closed for good.
    private synchronized List<byte[]> take() throws IOException {
        Time.await(this, NEVER, () -> closed || current.isEmpty() || !queue.isEmpty());
        if (current.isEmpty()) {
            throw new IOException("the link has ended");
        }
        List<byte[]> all = drain();
        return closed ? List.of() : all;
    }

    private synchronized List<byte[]> drain() {
        List<byte[]> all = queue;
        queue = new ArrayList<>();
        queued = 0;
        return all;
    }

    /// Waits until the time is over or the other end connects. Returns
    /// whether the thread must stop.
    private synchronized boolean endsWithin(long ms) {
        Time.await(this, Time.now() + ms, () -> closed || called);
        called = false;
        return closed;
    }

    /// Closes the link, with a goodbye if the other end accepts it in time.
    @Override public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        try {
            thread.join(GOODBYE_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        synchronized (this) {
            current.ifPresent(Link::close);
        }
    }
}
