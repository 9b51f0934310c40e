package swarm.node.manager;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import swarm.core.api.SwarmEvent;
import swarm.runtime.Time;

/// The last events of the swarm, as this manager has applied them. There may be any number of
/// readers. Each remembers the log index up to which it has read. The buffer waits for no reader; a
/// reader that falls too far behind gets an exception.
public final class EventBuffer implements AutoCloseable {
    /// The maximum of events in the buffer. Docker keeps 256, but a new leader may change the
    /// records of all nodes at once, and no reader could keep up with that.
    private static final int KEPT_MAX = 4_096;

    /// The events, oldest first; guarded by this.
    private final Deque<SwarmEvent> kept = new ArrayDeque<>();
    /// The index of the newest event that was dropped, 0 for none; guarded by this.
    private long dropped;
    /// The index of the newest event or, before the first one, of the last log entry at the start.
    /// Events up to that entry are past events; guarded by this.
    private long newest;
    /// Set when this node is no longer a manager; guarded by this.
    private boolean closed;

    public EventBuffer(long startIndex) {
        newest = startIndex;
    }

    synchronized void add(List<SwarmEvent> events) {
        for (SwarmEvent event : events) {
            kept.addLast(event);
            newest = Math.max(newest, event.index());
        }
        while (kept.size() > KEPT_MAX) {
            dropped = kept.removeFirst().index();
        }
        notifyAll();
    }

    public synchronized long newest() {
        return newest;
    }

    /// Returns all events after the index; 0 means all events in the buffer. Waits for
    /// an event until the deadline, in monotonic milliseconds. Returns an empty list
    /// if there is none by then.
    ///
    /// @throws IOException if this reader has missed events, or the buffer is closed
    public synchronized List<SwarmEvent> after(long index, long deadline)
            throws IOException, InterruptedException {
        for (long now = Time.now(); now < deadline && !closed
                && (kept.isEmpty() || kept.getLast().index() <= index); now = Time.now()) {
            wait(deadline - now);
        }
        if (closed) {
            throw new IOException("the manager on this node has stopped");
        }
        if (index > 0 && dropped > index) {
            throw new IOException("more than " + KEPT_MAX + " events wait for this client");
        }
        return kept.stream().filter(event -> event.index() > index).toList();
    }

    @Override public synchronized void close() {
        closed = true;
        notifyAll();
    }
}
