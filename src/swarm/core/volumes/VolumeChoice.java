package swarm.core.volumes;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.VolumeUse;
import swarm.core.slots.SlotStorage;
import swarm.core.store.View;

/// The nodes for a task that does not return to a *home*, the node where its slot has stored data.
///
/// A [Copy] is the volume of one name on one node. It is *stale* if the data is elsewhere. The
/// *offer* of a volume is the list of its copies that are not stale and that this task may use. A
/// volume without one is new, and may be created anywhere. A task is *pinned* if it waits for the
/// node with its data. It *follows* a volume if it comes for what others write, as a reader or a
/// job. A job *visits* if the data is another service's, as in a backup.
///
/// - Without pinning, the task prefers a node with its offers. A writer is offered only the copies
///   that have no other writer.
/// - A pinned task needs a node with all its offers. It must keep off the *taken* nodes: there the
///   same program, or a container that is not a task, writes to the volume. A job that visits
///   needs only the offers.
///
/// Departs: Docker places a task without regard to volumes.
public record VolumeChoice(Task task, Service service, List<List<Copy>> offers,
        SortedSet<NodeId> taken, boolean pinned) {
    /// Chooses for a pending task of a service. `allowed` are the nodes of its placement.
    public static VolumeChoice of(Task task, Service service, Predicate<Node> allowed, View view) {
        boolean pinned = Storage.isPinned(task, service, view.settings());
        boolean visits = service.isJob() && SlotStorage.of(task, service, view) != Storage.LOCAL;
        List<List<Copy>> offers = new ArrayList<>();
        TreeSet<NodeId> taken = new TreeSet<>();
        for (VolumeUse use : byImportance(task, service)) {
            List<Copy> offer = new ArrayList<>(Copy.current(use.name(), view));
            offer.removeIf(copy -> !allowed.test(copy.node()) || copy.isOfPlugin());
            if (pinned && use.writes() && !visits) {
                Copy.all(use.name(), view).stream()
                        .filter(copy -> copy.hasWriterLike(task) || copy.isBusyFor(task))
                        .forEach(copy -> taken.add(copy.node().id()));
                offer.removeIf(copy -> copy.hasWriterLike(task));
            } else if (!pinned) {
                offer.removeIf(copy -> !copy.isFreeFor(task, use));
            }
            if (use.follows(task) && offer.stream().noneMatch(Copy::isShared)) {
                offer = narrow(narrow(offer, Copy::wasWritten), Copy::isInUse);
            }
            if (!offer.isEmpty()) {
                offers.add(offer);
            }
        }
        return new VolumeChoice(task, service, offers, taken, pinned);
    }

    /// A service comes for the volumes that it writes, and a job for those that it reads.
    private static List<VolumeUse> byImportance(Task task, Service service) {
        return Storage.followedVolumes(task, service).stream()
                .sorted(Comparator.comparing(use -> use.writes() == service.isJob())).toList();
    }

    /// Returns the nodes with all offers. Without pinning, an offer yields to the earlier ones.
    public List<Node> nodes() {
        List<Node> nodes = offers.isEmpty() ? List.of() : nodesOf(offers.getFirst());
        for (List<Copy> offer : offers) {
            TreeSet<NodeId> ids = new TreeSet<>(nodesOf(offer).stream().map(Node::id).toList());
            Predicate<Node> hasCopy = node -> ids.contains(node.id());
            nodes = pinned ? nodes.stream().filter(hasCopy).toList() : narrow(nodes, hasCopy);
        }
        return nodes;
    }

    /// Returns the [#nodes] that are not taken. A former home comes before the others, so that
    /// each replica of a renamed service finds its own data.
    public List<Node> best() {
        TreeSet<NodeId> homes = new TreeSet<>();
        offers.stream().flatMap(List::stream).filter(copy -> copy.wasHomeOf(task))
                .forEach(copy -> homes.add(copy.node().id()));
        return narrow(nodes().stream().filter(node -> !taken.contains(node.id())).toList(),
                node -> homes.contains(node.id()));
    }

    /// Returns whether the nodes of a pinned task could have different data, and nothing tells
    /// which it needs: as a writer with one replica, or as a job whose volume no slot has written.
    public boolean isAmbiguous() {
        boolean writesLocally = offers.stream().map(List::getFirst)
                .anyMatch(copy -> !copy.isShared() && copy.isWrittenBy(task));
        boolean isSingle = !(service.spec().modeOrReplicated() instanceof ServiceMode.Replicated m)
                || m.replicas().orElse(1L) == 1;
        boolean visitsUnknownData = service.isJob() && offers.stream().anyMatch(offer ->
                offer.stream().noneMatch(copy -> copy.isShared() || copy.wasWritten()));
        return pinned && (isSingle && writesLocally || visitsUnknownData) && nodes().size() > 1;
    }

    /// Returns whether a task's placement allows several nodes. If not, the user has chosen.
    public static boolean isLeftToSwarm(Task task, View view) {
        return view.nodes().stream().filter(task.spec()::allows).limit(2).count() > 1;
    }

    private static List<Node> nodesOf(List<Copy> offer) {
        return offer.stream().map(Copy::node).toList();
    }

    /// Returns the items that meet a condition, or all if none does.
    static <T> List<T> narrow(List<T> items, Predicate<T> better) {
        List<T> some = items.stream().filter(better).toList();
        return some.isEmpty() ? items : some;
    }
}
