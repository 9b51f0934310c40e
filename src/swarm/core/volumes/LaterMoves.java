package swarm.core.volumes;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.model.SlotRecord;
import swarm.core.model.SlotRoles;
import swarm.core.model.Task;
import swarm.core.model.WantedTask;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.View;

/// Finds the slots that have left their home after the backup from which the swarm was restored.
/// They would otherwise start on the old copy of their data.
///
/// The restore marks the workers, because only they remember the time after the backup. The first
/// registration of each one removes its mark, and names the tasks that it has. A pinned slot loses
/// its home if another node has started its task, or if the home no longer has one. It then waits
/// for `service move`. The word of a worker moves nothing, since a task brings secrets.
///
/// Limit: a move is missed if neither of its nodes was a worker that is up in the backup.
public record LaterMoves(Node node, List<WantedTask> tasks, View view, Instant now) {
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

    /// Returns a worker that may still report a move. No pinned task is placed until then.
    public static Optional<Node> awaited(View view) {
        if (view.cluster().filter(cluster -> cluster.epoch().isForced()).isEmpty()) {
            return Optional.empty();
        }
        return view.nodes().stream().filter(node -> isMarked(node) && !node.down()).findFirst();
    }

    /// Returns the changes that follow from the tasks of a marked node, one for each slot.
    public List<Change> changes() {
        String hostname = node.description().hostname();
        boolean isLate = now.isAfter(view.cluster().orElseThrow().epoch().since().plus(LATE));
        return (isLate ? left() : Stream.concat(arrived(), left()))
                .map(slot -> withUnknownHome(slot, hostname))
                .flatMap(slot -> slot.save().stream()).toList();
    }

    /// Returns the slots of other homes that have started a task here after the backup.
    private Stream<SlotState> arrived() {
        return tasks.stream().filter(task -> task.mayStart() && !isStartedInBackup(task))
                .map(WantedTask::slot).distinct().flatMap(key -> view.slotRecord(key).stream())
                .filter(record -> !record.node().equals(node.id()))
                .flatMap(record -> pinned(record).stream());
    }

    /// A task that the leader has stopped is older than the backup too.
    private boolean isStartedInBackup(WantedTask task) {
        return view.task(task.id()).filter(known -> known.mayStart() || !known.wanted())
                .isPresent();
    }

    /// Returns the slots of this home that have a task here in the backup, and none now.
    private Stream<SlotState> left() {
        List<String> kept = tasks.stream().map(WantedTask::slot).toList();
        return view.slotRecordsOn(node.id()).stream().filter(record -> !kept.contains(record.key()))
                .flatMap(record -> pinned(record).stream())
                .filter(slot -> slot.tasks().stream().anyMatch(this::isWantedHere));
    }

    private boolean isWantedHere(Task task) {
        return task.wanted() && task.isOn(node);
    }

    private Optional<SlotState> pinned(SlotRecord record) {
        return view.serviceNamed(record.serviceName()).filter(service -> !service.isJob())
                .flatMap(service -> record.slotIn(service)
                        .map(slot -> SlotState.of(service, slot, view)))
                .filter(slot -> slot.home(slot.ownTask()).isPresent())
                .filter(slot -> slot.isPinned(slot.ownTask()));
    }

    private static SlotState withUnknownHome(SlotState slot, String reporter) {
        return slot.withRecord(slot.record().withUnknownHome(slot.ownTask(), reporter))
                .withRoles(slot.roles().withHome(SlotRoles.HomeState.NONE));
    }
}
