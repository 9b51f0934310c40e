package swarm.core.model;

import java.time.Duration;
import java.util.Optional;

/// How long a slot waits for a lost node, as the service label [#LABEL] sets it.
/// `text` is the form in which the user wrote it.
public record DataWait(String text, long ms) {
    /// The name of the label.
    public static final String LABEL = "swarm.data-wait";

    /// Long enough for a host to reboot.
    private static final DataWait LOCAL = new DataWait("2m", 120_000);
    /// Long enough for a switch or a daemon to restart, while the old task goes on writing.
    private static final DataWait SHARED = new DataWait("30s", 30_000);
    public static final DataWait FOREVER = new DataWait("forever", Long.MAX_VALUE);

    /// Returns the wait of a service. For local data it matters only if [Storage#mayBeLeft].
    public static DataWait of(ServiceSpec spec, Storage storage) {
        return ofLabel(spec).orElse(storage == Storage.SHARED ? SHARED : LOCAL);
    }

    /// Earlier releases stored any value; an invalid one is ignored.
    static Optional<DataWait> ofLabel(ServiceSpec spec) {
        return Optional.ofNullable(spec.labels().get(LABEL)).flatMap(DataWait::parse);
    }

    /// Parses a duration such as `1m30s`, or `forever`. Empty if the text is neither.
    public static Optional<DataWait> parse(String text) {
        if (text.equals(FOREVER.text)) {
            return Optional.of(FOREVER);
        }
        return Units.nanos(text).map(ns -> new DataWait(text, Duration.ofNanos(ns).toMillis()));
    }

    /// Returns this wait, or a longer one of that length.
    public DataWait atLeast(long leastMs) {
        return ms >= leastMs ? this : new DataWait(leastMs / 1_000 + "s", leastMs);
    }

    /// Returns whether the wait has no end.
    public boolean forever() {
        return ms == Long.MAX_VALUE;
    }

    /// Returns when the wait ends, for messages.
    public String until() {
        return (forever() ? "only" : "after " + text + ", or")
                + " if the node is drained or removed (label " + LABEL + ")";
    }
}
