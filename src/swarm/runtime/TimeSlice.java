package swarm.runtime;

/// The turn of a virtual thread in a loop that may never block. Virtual threads are not
/// time-sliced, so a few such loops would take all carriers, and heartbeats would wait.
/// Owned by one thread.
public final class TimeSlice {
    /// The sleep after it then costs a twentieth of the time.
    private static final long SLICE_MS = 20;

    /// When the present turn is over, in monotonic ms.
    private long endMs = Time.now() + SLICE_MS;

    /// Lets other threads run if the turn is over. A carrier of the JDK serves one queue until that
    /// is empty. Busy threads that only sleep would keep the queue of timers full, and those that
    /// only yield another one. So a thread does both, and passes quickly through the first.
    public void yieldIfOver() {
        if (Time.now() >= endMs) {
            Time.pause(1);
            Thread.yield();
            endMs = Time.now() + SLICE_MS;
        }
    }
}
