package swarm.core.volumes;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.core.model.Cluster;
import swarm.core.model.Epoch;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.model.SlotRecord;
import swarm.core.model.SlotRoles;
import swarm.core.model.WantedTask;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.View;

/// Finds the slots that have left their home after the backup from which the swarm was restored.
/// They would otherwise start on the old copy of their data. Each instance has what one node knows.
///
/// The restore marks the workers, because they remember the time after the backup. The first
/// registration of each one removes its mark, and names the tasks that it has. A pinned slot loses
/// its home if another node has started its task, or if the home no longer has one. So it does if
/// the restored host has a new copy of its volume. It then waits for `service move`. The word of a
/// worker moves nothing: it may be outdated too, and a task brings secrets.
///
/// Limit: a move is missed if it went to a node that is neither marked nor the restored host,
/// unless the home is marked and has the task in the backup.
public record LaterMoves(Node node, View view) {
    /// A node that returns later than this after the restore stops no task elsewhere. That task
    /// has the newer data by then, and the leader may have deleted the node's own old tasks.
    private static final Duration LATE = Duration.ofDays(1);
    private static final Problem MARK =
            Problem.Kind.UNHEARD.of("not heard since the swarm was restored");

    /// Returns the changes that mark the workers of a swarm that has just been restored.
    public static List<Change> markWorkers(View restored) {
        return restored.nodes().stream()
                .filter(node -> node.spec().role() == Node.Role.WORKER && !node.down())
                .<Change>map(node -> new Change.Update(
                        node.withDescription(node.description().withProblems(List.of(MARK)))))
                .toList();
    }

    public static boolean isMarked(Node node) {
        return Problem.Kind.UNHEARD.isIn(node.description().problems());
    }

    /// Returns a worker for whose report the slot's first task on the restored host waits. That
    /// host remembers nothing. A worker that is down may only lack the manager's new address.
    public static Optional<Node> awaitedBy(SlotState slot) {
        Epoch epoch = slot.view().cluster().map(Cluster::epoch).orElse(Epoch.NONE);
        boolean isOnRestoredHost =
                epoch.isForced() && slot.record().node().text().equals(epoch.by());
        boolean hasRunSince = slot.tasks().stream()
                .anyMatch(task -> task.hasRun() && task.createdAt().isAfter(epoch.since()));
        if (!isOnRestoredHost || hasRunSince || !slot.isPinned(slot.ownTask())) {
            return Optional.empty();
        }
        return slot.view().nodes().stream().filter(LaterMoves::isMarked).findFirst();
    }

    /// Returns the changes that follow from the tasks of a marked node.
    public List<Change> fromTasks(List<WantedTask> tasks, Instant now) {
        boolean isLate = now.isAfter(view.cluster().orElseThrow().epoch().since().plus(LATE));
        return withUnknownHome(isLate ? left(tasks) : Stream.concat(arrived(tasks), left(tasks)),
                node.description().hostname());
    }

    /// Returns the changes that follow from the volumes that the restored host has got after the
    /// backup. Such a copy may be a stray one, so a home that will report decides instead.
    public List<Change> fromVolumes(List<String> added, String hostname) {
        Stream<SlotRecord> homes = view.slotRecords().stream()
                .filter(record -> record.volumes().stream().anyMatch(added::contains));
        return withUnknownHome(pinnedElsewhere(homes).filter(slot -> !isWantedAtMarkedHome(slot)),
                hostname);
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
        return view.node(slot.record().node()).filter(LaterMoves::isMarked).filter(home ->
                slot.tasks().stream().anyMatch(task -> task.wanted() && task.isOn(home)))
                .isPresent();
    }

    private Stream<SlotState> pinnedElsewhere(Stream<SlotRecord> records) {
        return records.filter(record -> !record.node().equals(node.id()))
                .flatMap(record -> pinned(record).stream());
    }

    private Optional<SlotState> pinned(SlotRecord record) {
        return view.serviceNamed(record.serviceName()).filter(service -> !service.isJob())
                .flatMap(service -> record.slotIn(service)
                        .map(slot -> SlotState.of(service, slot, view)))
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
