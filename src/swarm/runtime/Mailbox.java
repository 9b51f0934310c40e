package swarm.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A bounded queue of inputs for the thread that owns a state machine. A sender that finds the
/// queue full waits, which slows it down to the machine's pace. The owner takes all inputs at once,
/// so that one sync serves everything that waited.
public final class Mailbox<T> {
    /// Room for one input from every client connection and agent of a manager.
    private static final int CAPACITY = 4_096;

    /// The inputs that the owner has not taken yet.
    private List<T> waiting = new ArrayList<>();
    /// The thread that takes the inputs; empty before its first call.
    private Optional<Thread> owner = Optional.empty();
    /// Set once: no more inputs are accepted, and the owner must stop.
    private boolean closed;

    /// Adds an input, and waits for room. Returns false if the mailbox is closed, or the
    /// sender is interrupted before there is room. The owner itself must not call this: it
    /// could wait for itself forever.
    public synchronized boolean put(T item) {
        Invariant.check(!owner.equals(Optional.of(Thread.currentThread())),
                "the owner of a mailbox puts nothing into it: {}", owner);
        boolean room = Time.await(this, Long.MAX_VALUE,
                () -> closed || waiting.size() < CAPACITY);
        if (room && !closed) {
            waiting.add(item);
            notifyAll();
        }
        return room && !closed;
    }

    /// Waits for an input, `deadline` or the close of the mailbox, and returns all inputs.
    public synchronized List<T> take(long deadline) {
        owner = Optional.of(Thread.currentThread());
        Time.await(this, deadline, () -> closed || !waiting.isEmpty());
        List<T> all = waiting;
        waiting = new ArrayList<>();
        notifyAll();
        return all;
    }

    /// Whether the owner should continue.
    public synchronized boolean open() {
        return !closed;
    }

    /// Closes the mailbox: `put` returns false, and the owner wakes up.
    public synchronized void close() {
        closed = true;
        notifyAll();
    }
}
