package swarm.io.transport;

import static swarm.runtime.Deadline.NEVER;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import swarm.core.links.RaftLinkPolicy;
import swarm.core.manager.ManagerInput;
import swarm.core.raft.MemberId;
import swarm.io.wire.Link;
import swarm.runtime.Time;

/// Sends messages to one member of raft. One thread dials and sends, and another one reads the
/// acknowledgements. [RaftLinkPolicy] decides for both, under this object's lock.
final class RaftLink implements AutoCloseable {
    private static final long GOODBYE_MS = 200;

    private final MemberId peer;
    private final RaftLinks links;
    private final Thread thread;
    private final RaftLinkPolicy policy;
    /// Set once: the thread must stop.
    private boolean closed;
    /// The link in use; empty once it has ended.
    private Optional<Link> current = Optional.empty();

    RaftLink(MemberId peer, RaftLinks links) {
        this.peer = peer;
        this.links = links;
        this.policy = new RaftLinkPolicy(links::timeouts);
        this.thread = Thread.ofPlatform().name("raft-" + peer).start(this::run);
    }

    /// Queues a message, which may be dropped.
    synchronized void offer(byte[] message) {
        policy.offer(message);
        notifyAll();
    }

    /// Handles a link that the member has opened to this one.
    synchronized void onCalled(long boot) {
        policy.onCalled(boot);
        notifyAll();
    }

    synchronized void onReceived() {
        policy.onReceived(Time.now());
    }

    private void run() {
        while (awaitDial()) {
            try (Link link = links.open(peer, beginDial())) {
                use(link);
                Thread.ofPlatform().name("raft-acks-" + peer).start(() -> readAcks(link));
                sendQueued(link);
            } catch (IOException lost) {
                synchronized (this) {
                    policy.onFailure(lost instanceof InterruptedIOException, Time.now());
                }
                links.tell(new ManagerInput.LinkFailed(peer));
            }
        }
    }

    /// Waits for the time of the next dial. Returns false if the thread must stop.
    private synchronized boolean awaitDial() {
        Time.await(this, policy.dialAt(), () -> closed || policy.dialAt() <= Time.now());
        return !closed;
    }

    private synchronized int beginDial() {
        return policy.beginDial();
    }

    private synchronized void use(Link link) {
        current = Optional.of(link);
        policy.onOpened(Time.now());
    }

    private void sendQueued(Link link) throws IOException {
        for (List<byte[]> next = take(); !next.isEmpty(); next = take()) {
            link.sendAll(next);
            synchronized (this) {
                policy.onSent(Time.now());
            }
        }
        link.goodbye();
    }

    /// Waits for messages and returns all of them; empty once this link is closed for good.
    private synchronized List<byte[]> take() throws IOException {
        Time.await(this, NEVER, () -> closed || current.isEmpty() || policy.hasMessages());
        if (current.isEmpty()) {
            throw new IOException("the link has ended");
        }
        return closed ? List.of() : policy.beginSend(Time.now());
    }

    /// Reads until the link ends or must be closed. Closing it also ends a send that is blocked.
    private void readAcks(Link link) {
        try (link) {
            while (staysOpen()) {
                hear(link);
            }
        } catch (IOException gone) {
            // The sending thread finds the link ended, and dials again.
        } finally {
            synchronized (this) {
                current = current.filter(used -> used != link);
                notifyAll();
            }
        }
    }

    private synchronized boolean staysOpen() {
        return policy.check(Time.now());
    }

    private synchronized long checkInMs() {
        return policy.checkInMs(Time.now());
    }

    private synchronized boolean isSilent() {
        return policy.isSilent(Time.now());
    }

    private void hear(Link link) throws IOException {
        try {
            byte[] frame = link.receive(checkInMs());
            if (frame.length > 1) {
                synchronized (this) {
                    policy.onRefused();
                }
                links.refused(new String(frame, StandardCharsets.UTF_8));
                throw new IOException("refused");
            }
            if (frame.length == 1) {
                synchronized (this) {
                    policy.onAcknowledged();
                }
                if (isSilent()) {
                    links.tell(new ManagerInput.Acknowledged(peer));
                }
            }
        } catch (SocketTimeoutException quiet) {
            // The policy decides how long the other end may be silent.
        }
    }

    /// Closes the link, with a goodbye if the other end accepts it in time.
    @Override public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        Time.awaitEnd(thread, GOODBYE_MS);
        synchronized (this) {
            current.ifPresent(Link::close);
        }
    }
}
