package swarm.core.manager;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.raft.Configuration;
import swarm.core.raft.Entry;
import swarm.core.raft.RaftStatus;
import swarm.core.replies.RaftReport.LogEntry;
import swarm.core.store.Command;

/// Reads a manager's log for one client of `swarm raft log`. The caller asks the manager for the
/// entries [#from] an index, passes the reply to [#read], and repeats this. The reader decodes the
/// entries, on the caller's thread; the manager only hands out references to a few of them.
///
/// An entry that is not committed yet is returned as such. When its index is committed, the entry
/// that then has the index is returned too: the same one, or that of a later leader.
public final class LogReader {
    /// So many entries before the first one to return are read for the names of removed objects.
    private static final int EARLIER_MAX = 200;

    private final ChangeText text;
    /// The first index to return.
    private final long start;
    /// The last index to return; Long.MAX_VALUE for a client that follows the log.
    private final long end;
    /// The first index that was not read as committed, and the first that was not read at all.
    private long nextCommitted;
    private long next;
    /// The entries between these two, as they were returned. `text` takes each entry only once.
    private final TreeMap<Long, LogEntry> uncommitted = new TreeMap<>();
    /// The manager's status in its last reply.
    private RaftStatus status;

    /// Creates a reader for the last `tail` entries of the log in this reply. With `follow` it
    /// reads all later ones too.
    public LogReader(ManagerOutput.RaftView first, long tail, boolean follow) {
        status = first.status();
        text = new ChangeText(first.view());
        start = status.lastIndex() - tail + 1;
        nextCommitted = Math.clamp(start, EARLIER_MAX, status.commitIndex() + EARLIER_MAX)
                - EARLIER_MAX;
        end = follow ? Long.MAX_VALUE : status.lastIndex();
    }

    /// Returns the index to ask for next.
    public long from() {
        return nextCommitted <= status.commitIndex() ? nextCommitted : next;
    }

    /// Whether all entries are returned. The log may have been truncated since the first reply.
    public boolean done() {
        return end < Long.MAX_VALUE && next > Math.min(end, status.lastIndex());
    }

    /// Returns the new entries of a reply, as the API shows them.
    public List<LogEntry> read(ManagerOutput.RaftView reply) {
        status = reply.status();
        nextCommitted = Math.max(nextCommitted, status.firstIndex());
        next = Math.max(next, nextCommitted);
        List<LogEntry> shown = new ArrayList<>();
        for (Entry entry : reply.entries()) {
            boolean committed = entry.index() <= status.commitIndex();
            if (entry.index() == (committed ? nextCommitted : next)) {
                nextCommitted += committed ? 1 : 0;
                next = Math.max(next, entry.index() + 1);
                boolean isKnown = uncommitted.containsKey(entry.index())
                        && uncommitted.get(entry.index()).term() == entry.term();
                if (!isKnown) {
                    uncommitted.put(entry.index(), describe(entry, reply.names()));
                }
                shown.add(uncommitted.get(entry.index()).withCommitted(committed));
            }
        }
        uncommitted.headMap(nextCommitted).clear();
        shown.removeIf(entry -> entry.index() < start || entry.index() > end);
        return shown;
    }

    private LogEntry describe(Entry entry, MemberNames names) {
        Optional<Command> command = entry.kind() == Entry.Kind.COMMAND
                ? MemberNames.command(entry) : Optional.empty();
        List<String> changes = switch (entry.kind()) {
            case NOOP -> List.of("a new leader begins its term");
            case CONFIGURATION -> List.of(members(Configuration.decode(entry.data()), names));
            case COMMAND -> command.map(known -> known.changes().stream().map(text::of).toList())
                    .orElse(List.of("a command that this version cannot read"));
        };
        return new LogEntry(entry.index(), entry.term(),
                command.map(known -> known.at().toString()).orElse(""), changes, false);
    }

    private static String members(Configuration members, MemberNames names) {
        return "voters " + String.join(", ", names.of(members.voters()))
                + (members.learners().isEmpty() ? ""
                : "; learners " + String.join(", ", names.of(members.learners())));
    }
}
