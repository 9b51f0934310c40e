package swarm.core.manager;

import java.util.List;
import java.util.Optional;
import swarm.core.raft.Entry;
import swarm.core.raft.Raft;
import swarm.core.store.Store;
import swarm.core.store.View;

/// The view that a manager shows until it learns how much of its log is committed: the snapshot and
/// every entry of the log. Without it a manager that is started alone after a power cut would know
/// no other manager. The last writes in this view may still be lost, but no client has received a
/// refusal of one of them.
public final class LastKnownView {
    /// The view of a log. `index` and `term` of the log's last entry identify the log.
    private record Cached(long index, long term, View view) { }

    private final View start;
    /// The cached view. Built on demand; empty once a leader or a commit is known.
    private Optional<Cached> known = Optional.empty();

    /// Creates the view of a manager that starts with the snapshot `start`.
    LastKnownView(View start) {
        this.start = start;
    }

    /// Returns the committed view if a leader or a commit is known; otherwise
    /// the view of the whole log.
    View or(View committed, Raft raft) {
        if (committed != start || raft.leader().isPresent()) {
            known = Optional.empty();
            return committed;
        }
        if (known.filter(log -> log.index() == raft.lastIndex()
                && log.term() == raft.lastTerm()).isEmpty()) {
            known = Optional.of(new Cached(raft.lastIndex(), raft.lastTerm(),
                    replayed(start, raft.after(start.index()))));
        }
        return known.get().view();
    }

    /// Returns the view after the given entries, which must follow it directly.
    public static View replayed(View before, List<Entry> entries) {
        View view = before;
        for (Entry entry : entries) {
            view = entry.kind() == Entry.Kind.COMMAND
                    ? Store.replay(view, entry.index(), entry.data()).view()
                    : Store.skip(view, entry.index());
        }
        return view;
    }
}
