package sim.oracles;

/// One client's read or write of a register, from the call to the answer. A write stores its id and
/// returns the id that was there before; a read only returns the id.
public final class Operation {
    /// The number of the register.
    public final int key;
    public final int client;

    /// The id to be written; 0 for a read.
    final long written;
    public final long invokedUs;

    /// When the answer arrived; Long.MAX_VALUE until then, and forever if it never arrives.
    public long returnedUs = Long.MAX_VALUE;

    /// The id that was in the register.
    public long found;

    /// Creates an operation that has just begun.
    public Operation(int client, int key, long written, long invokedUs) {
        this.client = client;
        this.key = key;
        this.written = written;
        this.invokedUs = invokedUs;
    }

    /// Whether this is a write.
    public boolean isWrite() {
        return written != 0;
    }

    /// Whether the answer has arrived.
    public boolean isKnown() {
        return returnedUs != Long.MAX_VALUE;
    }

    @Override public String toString() {
        String what = isWrite() ? "write " + written : "read";
        String end = isKnown() ? returnedUs / 1000 + " found " + found : "?";
        return "client " + client + " key " + key + " " + what + " " + invokedUs / 1000 + " to "
                + end;
    }
}
