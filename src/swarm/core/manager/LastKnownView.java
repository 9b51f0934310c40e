package swarm.core.manager;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import swarm.core.model.StoredObject;
import swarm.core.raft.Entry;
import swarm.core.raft.Position;
import swarm.core.raft.Raft;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Store;
import swarm.core.store.View;

/// The view that a manager shows until it learns how much of its log is committed: the snapshot and
/// every entry of the log. Without it a manager that is started alone after a power cut would know
/// no other manager. The last writes in this view may still be lost, but no client has received a
/// refusal of one of them.
public final class LastKnownView {
    /// The bytes of entries to apply at a time: some milliseconds of work.
    private static final int STEP_BYTES = 128 << 10;
    private static final View NO_START = View.empty();

    /// The view of the snapshot. NO_START after the first commit, which frees its memory.
    private View start;
    /// The view so far, and the entries that it still lacks. Built on demand, in steps.
    private View known;
    private final Deque<Entry> rest = new ArrayDeque<>();
    /// The end of the log that these are from; empty before the first demand, and once a leader or
    /// a commit is known.
    private Optional<Position> end = Optional.empty();

    /// The bytes that the manager's present step has applied.
    private int stepBytes;

    /// Creates the view of a manager that starts with the snapshot `start`.
    LastKnownView(View start) {
        this.start = start;
        this.known = start;
    }

    void onStep(View committed) {
        stepBytes = 0;
        if (committed != start) {
            start = NO_START;
            known = start;
            rest.clear();
        }
    }

    /// Returns the committed view if a leader or a commit is known; otherwise the view of the log.
    /// The first call of a step applies further entries of a long log, until it [#isComplete].
    View or(View committed, Raft raft) {
        boolean needed = committed == start && raft.leader().isEmpty();
        Optional<Position> last = needed
                ? Optional.of(new Position(raft.lastIndex(), raft.lastTerm())) : Optional.empty();
        if (!last.equals(end)) {
            end = last;
            known = start;
            rest.clear();
            rest.addAll(needed ? raft.after(start.index()) : List.of());
        }
        while (stepBytes < STEP_BYTES && !rest.isEmpty()) {
            stepBytes += rest.getFirst().data().length;
            known = replayed(known, List.of(rest.removeFirst()));
        }
        return needed ? known : committed;
    }

    /// Whether the last result of [#or] was final.
    boolean isComplete() {
        return rest.isEmpty();
    }

    /// Returns the objects that an entry stores, if one of them has a field of this name. Other
    /// entries are not decoded, so a long log is searched quickly.
    static List<StoredObject> objects(Entry entry, String field) {
        List<StoredObject> objects = new ArrayList<>();
        if (!new String(entry.data(), StandardCharsets.ISO_8859_1).contains('"' + field + "\":")) {
            return objects;
        }
        for (Change change : MemberNames.command(entry).map(Command::changes).orElse(List.of())) {
            switch (change) {
                case Change.Create(StoredObject object) -> objects.add(object);
                case Change.Update(StoredObject object) -> objects.add(object);
                case Change.CreateTask _, Change.TaskUpdate _, Change.Delete _ -> { }
            }
        }
        return objects;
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
