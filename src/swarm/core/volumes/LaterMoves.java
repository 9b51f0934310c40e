package swarm.core.volumes;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.core.model.Cluster;
import swarm.core.model.Epoch;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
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
/// The restore marks the other nodes, and each one's report removes its mark:
///
/// - A worker names its tasks when it registers. A pinned slot loses its home if another node has
///   started its task, or if the home no longer has one.
/// - A former manager has to leave and join again, so only its volumes tell something, like those
///   of the restored host. A pinned slot loses its home if such a node has a new copy.
///
/// The slot then waits for `service move`. The word of a node moves nothing: it may be outdated
/// too, and a task brings secrets.
///
/// Limit: a move from a manager is missed if its target does not report before the last mark is
/// gone, or if that is a manager which had a copy in the backup.
public record LaterMoves(Node node, View view) {
    /// A node that returns later than this after the restore stops no task elsewhere. That task
    /// has the newer data by then, and the leader may have deleted the node's own old tasks.
    private static final Duration LATE = Duration.ofDays(1);
    private static final Problem OWES_TASKS =
            Problem.Kind.UNHEARD.of("not heard since the swarm was restored");
    private static final Problem OWES_VOLUMES =
            Problem.Kind.UNHEARD.of("has not listed its volumes since the swarm was restored");

    /// Returns the changes that mark the nodes of a swarm that has just been restored on `self`.
    public static List<Change> mark(View restored, NodeId self) {
        return restored.nodes().stream().filter(node -> !node.down() && !node.id().equals(self))
                .<Change>flatMap(node -> markFor(node).stream()
                        .map(mark -> new Change.Update(withProblems(node, List.of(mark)))))
                .toList();
    }

    private static Optional<Problem> markFor(Node node) {
        return node.spec().role() == Node.Role.WORKER ? Optional.of(OWES_TASKS)
                : Optional.of(OWES_VOLUMES).filter(_ -> node.listsVolumes());
    }

    public static boolean isMarked(Node node) {
        return owesTasks(node) || owesVolumes(node);
    }

    public static boolean owesTasks(Node node) {
        return node.description().problems().contains(OWES_TASKS);
    }

    public static boolean owesVolumes(Node node) {
        return node.description().problems().contains(OWES_VOLUMES);
    }

    /// Returns an agent's description with the mark that outlasts its registration, if any.
    public static Node.Description keepMark(Node stored, Node.Description reported) {
        return owesVolumes(stored) ? reported.withProblems(
                Stream.concat(reported.problems().stream(), Stream.of(OWES_VOLUMES)).toList())
                : reported;
    }

    /// Returns a node after the store has got all its volumes.
    static Node onVolumesListed(Node node) {
        return withProblems(node.withVolumesListed(), node.description().problems().stream()
                .filter(problem -> !problem.equals(OWES_VOLUMES)).toList());
    }

    private static Node withProblems(Node node, List<Problem> problems) {
        return node.withDescription(node.description().withProblems(problems));
    }

    /// Returns a node for whose report the slot's next task waits. One that is down may only lack
    /// the manager's new address.
    public static Optional<Node> awaitedBy(SlotState slot) {
        return isInDoubt(slot) ? firstMarked(slot.view()) : Optional.empty();
    }

    private static Optional<Node> firstMarked(View view) {
        return view.nodes().stream().filter(LaterMoves::isMarked).findFirst();
    }

    /// Returns whether only other nodes can tell if a pinned slot has moved after the backup.
    private static boolean isInDoubt(SlotState slot) {
        Epoch epoch = slot.view().cluster().map(Cluster::epoch).orElse(Epoch.NONE);
        if (!epoch.isForced() || !slot.isPinned(slot.ownTask())) {
            return false;
        }
        boolean hasRunSince = slot.tasks().stream()
                .anyMatch(task -> task.hasRun() && task.createdAt().isAfter(epoch.since()));
        return !hasRunSince && slot.view().node(slot.record().node())
                .filter(home -> hasForgottenItsTasks(home, epoch)).isPresent();
    }

    private static boolean hasForgottenItsTasks(Node node, Epoch epoch) {
        boolean hasJoinedAgain = !node.createdAt().isAfter(epoch.since())
                && node.joinedMs() > epoch.since().toEpochMilli();
        return node.id().text().equals(epoch.by()) || owesVolumes(node) || hasJoinedAgain;
    }

    /// Returns the changes that follow from the tasks of a marked worker.
    public List<Change> fromTasks(List<WantedTask> tasks, Instant now) {
        boolean isLate = now.isAfter(view.cluster().orElseThrow().epoch().since().plus(LATE));
        return withUnknownHome(isLate ? left(tasks) : Stream.concat(arrived(tasks), left(tasks)),
                node.description().hostname());
    }

    /// Returns the changes that follow from the volumes that the restored host has got after the
    /// backup. Such a copy may be a stray one, so a home that will report decides instead.
    public List<Change> fromVolumes(List<String> added, String hostname) {
        return withUnknownHome(usersOf(added).filter(slot -> !isWantedAtMarkedHome(slot)),
                hostname);
    }

    /// Returns the changes that follow from the new volumes in a node's first list since the
    /// restore. A new node counts too, because it may be a manager that has lost its key.
    List<Change> fromFirstList(List<String> added) {
        if (added.isEmpty() || firstMarked(view).isEmpty()) {
            return List.of();
        }
        String hostname = node.description().hostname();
        List<String> unknown = added.stream().filter(name -> !wasOn(hostname, name)).toList();
        return withUnknownHome(usersOf(unknown).filter(LaterMoves::isInDoubt), hostname);
    }

    /// Returns whether an earlier node of this host had the volume, perhaps for another replica.
    private boolean wasOn(String hostname, String volume) {
        boolean isStored = view.nodeTable().named(hostname).stream()
                .anyMatch(earlier -> view.volume(earlier.id(), volume).isPresent());
        return isStored || view.slotRecords().stream().anyMatch(record ->
                record.hostname().equals(hostname) && record.volumes().contains(volume));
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
        return view.node(slot.record().node()).filter(LaterMoves::owesTasks).filter(home ->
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
