package swarm.core.volumes;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.core.model.Node;
import swarm.core.model.SlotRecord;
import swarm.core.model.SlotRoles;
import swarm.core.model.WantedTask;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.View;

/// Finds the slots that have left their home after the backup from which the swarm was restored.
/// They would otherwise start on the old copy of their data. Each instance has what one node knows.
///
/// Each node with one of the [RestoreMarks] reports once:
///
/// - A worker names its tasks when it registers. A pinned slot loses its home if another node has
///   started its task, or if the home no longer has one.
/// - A former manager, and the restored host, have forgotten their tasks. Their pinned slots lose
///   their home if any other node has a *spare* copy: one that no live slot of that host uses. It
///   may be an old one, but a move back to it leaves no trace once the task has stopped there.
///
/// The slot then waits for `service move`. The word of a node moves nothing: it may be outdated
/// too, and a task brings secrets.
///
/// Limit: a move from a manager is missed if its target does not report before the last mark is
/// gone. A node that has joined after the backup has no mark. If the target names no task, the
/// move is also missed if the slot has only paths, or the copy there is not a spare one.
public record LaterMoves(Node node, View view) {
    /// A node that returns later than this after the restore stops no task elsewhere. That task
    /// has the newer data by then, and the leader may have deleted the node's own old tasks.
    private static final Duration LATE = Duration.ofDays(1);

    /// Returns the changes that follow from the tasks of a marked worker.
    public List<Change> fromTasks(List<WantedTask> tasks, Instant now) {
        boolean isLate = now.isAfter(view.cluster().orElseThrow().epoch().since().plus(LATE));
        return withUnknownHome(isLate ? left(tasks) : Stream.concat(arrived(tasks), left(tasks)),
                node.description().hostname());
    }

    /// Returns the changes that follow from the copies on the restored host. A home that will
    /// report decides instead.
    public List<Change> fromVolumes(List<String> copies, String hostname) {
        return withUnknownHome(usersOf(spare(copies, hostname))
                .filter(slot -> !isWantedAtMarkedHome(slot)), hostname);
    }

    /// Returns the changes that follow from the copies in a node's first list since the restore. A
    /// new node counts too, because it may be a manager that has lost its key.
    List<Change> fromFirstList(List<String> copies) {
        if (copies.isEmpty() || RestoreMarks.firstMarked(view).isEmpty()) {
            return List.of();
        }
        String hostname = node.description().hostname();
        return withUnknownHome(usersOf(spare(copies, hostname)).filter(RestoreMarks::isInDoubt),
                hostname);
    }

    /// Returns the copies that no live slot uses on this node, or on an earlier node of its host.
    private List<String> spare(List<String> copies, String hostname) {
        List<String> used = view.slotRecords().stream()
                .filter(record -> record.node().equals(node.id())
                        || record.hostname().equals(hostname))
                .filter(record -> slotOf(record).filter(SlotState::isLive).isPresent())
                .flatMap(record -> record.volumes().stream()).toList();
        return copies.stream().filter(name -> !used.contains(name)).toList();
    }

    /// Returns the pinned slots that have one of these volumes on another node.
    private Stream<SlotState> usersOf(List<String> volumes) {
        return pinnedElsewhere(view.slotRecords().stream()
                .filter(record -> record.volumes().stream().anyMatch(volumes::contains)));
    }

    /// Returns the slots of other homes that have started a task here after the backup.
    private Stream<SlotState> arrived(List<WantedTask> tasks) {
        return pinnedElsewhere(tasks.stream()
                .filter(task -> task.mayStart() && !isStartedInBackup(task))
                .map(WantedTask::slot).distinct().flatMap(key -> view.slotRecord(key).stream()));
    }

    /// A task that the leader has stopped is older than the backup too.
    private boolean isStartedInBackup(WantedTask task) {
        return view.task(task.id()).filter(known -> known.mayStart() || !known.wanted())
                .isPresent();
    }

    /// Returns the slots of this home that have a task here in the backup, and none now.
    private Stream<SlotState> left(List<WantedTask> tasks) {
        List<String> kept = tasks.stream().map(WantedTask::slot).toList();
        return view.slotRecordsOn(node.id()).stream().filter(record -> !kept.contains(record.key()))
                .flatMap(record -> pinned(record).stream()).filter(this::isWantedAtMarkedHome);
    }

    private boolean isWantedAtMarkedHome(SlotState slot) {
        return view.node(slot.record().node()).filter(RestoreMarks::owesTasks).filter(home ->
                slot.tasks().stream().anyMatch(task -> task.wanted() && task.isOn(home)))
                .isPresent();
    }

    private Stream<SlotState> pinnedElsewhere(Stream<SlotRecord> records) {
        return records.filter(record -> !record.node().equals(node.id()))
                .flatMap(record -> pinned(record).stream());
    }

    private Optional<SlotState> slotOf(SlotRecord record) {
        return view.serviceNamed(record.serviceName()).flatMap(service -> record.slotIn(service)
                .map(slot -> SlotState.of(service, slot, view)));
    }

    private Optional<SlotState> pinned(SlotRecord record) {
        return slotOf(record).filter(slot -> !slot.service().isJob())
                .filter(slot -> slot.home(slot.ownTask()).isPresent())
                .filter(slot -> slot.isPinned(slot.ownTask()));
    }

    private static List<Change> withUnknownHome(Stream<SlotState> slots, String reporter) {
        return slots.flatMap(slot -> slot
                .withRecord(slot.record().withUnknownHome(slot.ownTask(), reporter))
                .withRoles(slot.roles().withHome(SlotRoles.HomeState.NONE)).save().stream())
                .toList();
    }
}
