package swarm.core.migration;

import java.util.List;
import swarm.core.model.MoveNote;
import swarm.core.model.SlotRecord;
import swarm.core.model.Volume;
import swarm.core.store.View;

/// Converts the copies that 0.14.0 or an earlier version has marked as stale, without a note.
final class StaleCopies {
    private StaleCopies() { }

    static boolean lacksNote(Volume copy) {
        return copy.stale() && copy.note().isEmpty();
    }

    /// The mark has stayed when a slot returned to its copy. So the home of a slot is old only if
    /// another service has taken the data elsewhere.
    static Volume converted(Volume copy, View view) {
        List<SlotRecord> here = view.slotRecordsWithVolume(copy.name(), copy.node());
        boolean isElsewhere = here.isEmpty() || view.slotRecordsWith(copy.name()).stream()
                .anyMatch(other -> !other.node().equals(copy.node())
                        && !other.service().equals(here.getFirst().service()));
        boolean isShared = copy.driver().filter(Volume.Driver::shared).isPresent();
        return copy.withNote(
                new MoveNote(isElsewhere && !isShared, "", "", MoveNote.EARLIER.generation()));
    }
}
