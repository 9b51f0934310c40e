package swarm.runtime;

/// The turn of a virtual thread in a loop that may never block. Virtual threads are not
/// time-sliced, so a few such loops would take all carriers, and heartbeats would wait.
/// Owned by one thread.
public final class TimeSlice {
    /// The sleep after it then costs a twentieth of the time.
    private static final long SLICE_MS = 20;

    /// When the present turn is over, in monotonic ms.
    private long endMs = Time.now() + SLICE_MS;

    /// Lets other threads run if the turn is over. It sleeps, because after `Thread.yield` the same
    /// thread would often be the next one to run.
    public void yieldIfOver() {
        if (Time.now() >= endMs) {
            Time.pause(1);
            endMs = Time.now() + SLICE_MS;
        }
    }
}
