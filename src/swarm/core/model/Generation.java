package swarm.core.model;

/// When data got its home: the number of the swarm's [Epoch], and an index of the log. A restore
/// begins a higher epoch, so a later choice is newer than each move that the restore has forgotten.
public record Generation(long epoch, long index) implements Comparable<Generation> {
    /// The generation of data that has never changed its home.
    public static final Generation FIRST = new Generation(0, 0);

    public boolean isAfter(Generation other) {
        return compareTo(other) > 0;
    }

    /// Returns `now`, unless the log was set back with its disk and is behind this generation.
    public Generation next(Generation now) {
        return now.isAfter(this) ? now : new Generation(epoch, index + 1);
    }

    @Override public int compareTo(Generation other) {
        return epoch == other.epoch ? Long.compare(index, other.index)
                : Long.compare(epoch, other.epoch);
    }
}
