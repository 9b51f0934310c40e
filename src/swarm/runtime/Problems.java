package swarm.runtime;

import java.util.EnumMap;
import java.util.function.Consumer;

/// The current problems of a node, at most one from each source. Each part of the node writes its
/// own entry, and the whole table is what the node shows to its users and reports to the managers.
/// The idea is that of Tailscale's `health.Tracker`.
///
/// Threads: any. The listener is called by one thread at a time, in the order of the changes.
public final class Problems {
    /// The parts of a node that can have a problem, in the order in which they are shown.
    public enum Source {
        /// The node cannot become a manager.
        ROLE,
        /// Published ports cannot be opened.
        PORTS,
        /// Tasks may not reach those of other nodes.
        NETWORKS,
        /// The relay does not work.
        RELAY,
        /// Tasks cannot have their secrets and configs.
        FILES
    }

    private final Consumer<String> listener;
    /// Guarded by this. A source without a problem has no entry.
    private final EnumMap<Source, String> entries = new EnumMap<>(Source.class);
    /// All entries in one line; written with them.
    private String text = "";

    /// `listener` is called with all problems in one line after each change.
    public Problems(Consumer<String> listener) {
        this.listener = listener;
    }

    /// Replaces the problem of a source. An empty text removes it.
    public synchronized void set(Source source, String problem) {
        entries.compute(source, (_, _) -> problem.isEmpty() ? null : problem);
        String joined = String.join("; ", entries.values());
        if (!joined.equals(text)) {
            text = joined;
            listener.accept(joined);
        }
    }
}
