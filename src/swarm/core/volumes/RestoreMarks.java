package swarm.core.volumes;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.core.model.Cluster;
import swarm.core.model.Epoch;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.View;

/// Marks the nodes that have not reported since the swarm was restored, and finds the slots that
/// wait for them. A mark is a problem in the node's description, and the node's report removes it.
///
/// Each node owes the list of its volumes. Until it registers, a worker also owes its tasks, and a
/// former manager has to leave and join again, which ends its tasks.
///
/// Leaves to others: what follows from a report ([LaterMoves]).
public final class RestoreMarks {
    private static final Problem OWES_TASKS =
            Problem.Kind.UNHEARD.of("not heard since the swarm was restored");
    private static final Problem OWES_JOIN =
            Problem.Kind.UNHEARD.of("has not joined again since the swarm was restored");
    private static final Problem OWES_VOLUMES =
            Problem.Kind.UNHEARD.of("has not listed its volumes since the swarm was restored");
    private static final Node.Plugin LOCAL_VOLUMES = new Node.Plugin("Volume", "local");

    private RestoreMarks() { }

    /// Returns the changes that mark the nodes of a swarm that has just been restored on `self`.
    public static List<Change> mark(View restored, NodeId self, Instant now) {
        return restored.nodes().stream()
                .filter(node -> !node.id().equals(self) && !isGone(node, restored))
                .filter(node -> !marksFor(node).isEmpty())
                .map(node -> withProblems(joinedBy(node, now), marksFor(node)))
                .<Change>map(Change.Update::new).toList();
    }

    /// A node whose clock was ahead at its join must not look as if it had joined again.
    private static Node joinedBy(Node node, Instant now) {
        return node.withJoinedMs(Math.min(node.joinedMs(), now.toEpochMilli()));
    }

    /// Any other node that is down in the backup may have come back, and taken a slot.
    private static boolean isGone(Node node, View view) {
        boolean hasSuccessor = node.down() && view.nodeTable().named(node.description().hostname())
                .stream().anyMatch(namesake -> !namesake.down());
        return node.left() || hasSuccessor;
    }

    /// In a backup from before the first list, only its engine tells that a node has volumes.
    private static List<Problem> marksFor(Node node) {
        boolean hasVolumes = node.listsVolumes()
                || node.description().engine().plugins().contains(LOCAL_VOLUMES);
        if (node.spec().role() == Node.Role.WORKER) {
            return hasVolumes ? List.of(OWES_TASKS, OWES_VOLUMES) : List.of(OWES_TASKS);
        }
        return hasVolumes ? List.of(OWES_JOIN, OWES_VOLUMES) : List.of();
    }

    public static boolean isMarked(Node node) {
        return owesTasks(node) || owesJoin(node) || owesVolumes(node);
    }

    public static boolean owesTasks(Node node) {
        return node.description().problems().contains(OWES_TASKS);
    }

    public static boolean owesJoin(Node node) {
        return node.description().problems().contains(OWES_JOIN);
    }

    static boolean owesVolumes(Node node) {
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
    /// the manager's new address. A user chooses a home only then, so that no report undoes that.
    public static Optional<Node> awaitedBy(SlotState slot) {
        boolean waits = slot.record().hasUnknownHome() || isInDoubt(slot);
        return waits ? firstMarked(slot.view()) : Optional.empty();
    }

    static Optional<Node> firstMarked(View view) {
        return view.nodes().stream().filter(RestoreMarks::isMarked).findFirst();
    }

    /// Returns whether only other nodes can tell if a pinned slot has moved after the backup.
    static boolean isInDoubt(SlotState slot) {
        Epoch epoch = slot.view().cluster().map(Cluster::epoch).orElse(Epoch.NONE);
        boolean isInBackup = epoch.isForced() && !slot.record().createdAt().isAfter(epoch.since());
        if (!isInBackup || !slot.isPinned(slot.ownTask())) {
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
        return node.id().text().equals(epoch.by()) || owesJoin(node) || hasJoinedAgain;
    }
}
