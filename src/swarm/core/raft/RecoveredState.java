package swarm.core.raft;

import java.util.List;
import java.util.Optional;

/// The state that a server finds on its disk when it starts: term and vote, the newest complete
/// snapshot, and the entries of its log in order. The entries may begin before the snapshot's end.
/// After a crash between the installation of a snapshot and the reset of the log, they may be
/// unrelated to the snapshot. Raft resolves that; its first outputs then begin with ResetLog.
public record RecoveredState(HardState hardState, SnapshotMeta snapshot, List<Entry> entries) {
    public RecoveredState {
        entries = List.copyOf(entries);
    }

    /// Returns the entries that continue the snapshot, or an empty list if
    /// the log is unrelated to it.
    public List<Entry> tail() {
        return RaftLog.continues(snapshot, entries) ? entries.stream()
                .filter(entry -> entry.index() > snapshot.index()).toList() : List.of();
    }

    /// Returns the state of the first server of a new cluster: one entry that makes it the only
    /// voter. The shell makes term and entry durable before it starts Raft with them.
    public static RecoveredState firstServer(MemberId self) {
        Configuration alone = new Configuration(List.of(self), List.of());
        Entry first = new Entry(1, 1, Entry.Kind.CONFIGURATION, alone.encode());
        return new RecoveredState(new HardState(1, Optional.empty()), SnapshotMeta.NONE,
                List.of(first));
    }
}
