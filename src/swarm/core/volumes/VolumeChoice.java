package swarm.core.volumes;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.SlotRecord;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.Volume;
import swarm.core.model.VolumeUse;
import swarm.core.store.View;

/// The nodes for a task that does not return to a home of its own. Among the nodes that the
/// placement allows, the first line that fits counts:
///
/// 1. The home of a slot with the same volume, also of a removed service.
/// 2. A node that has the volume, or has been given a task with it.
/// 3. Any node.
///
/// `ranked` has the nodes of the first two lines, best first; those in one list are equally good.
/// A `pinned` task waits for the best ones. For other tasks they are only a preference.
///
/// Two copies of one program must not write to one volume. So the nodes where the volume is
/// `taken` by such a program are not ranked, and replicas still spread. Only pinned replicas that
/// read share a node, rather than read an empty volume.
///
/// Departs: Docker places a task without regard to volumes.
public record VolumeChoice(List<List<Node>> ranked, SortedSet<NodeId> taken, boolean pinned) {
    /// How likely a copy is to have a task's data, least likely first.
    enum Rank {
        STALE,
        PRESENT,
        /// A slot has begun on an empty copy there, which `swarm status` reports.
        STALE_HOME,
        /// The home of a removed service, or of a job.
        FORMER_HOME,
        HOME,
        /// A removed service with the same program has had its home there, as before a rename.
        PREDECESSOR
    }

    /// The sums of a node's ranks. Volumes that the task writes count before those that it reads.
    /// `ownNumber` counts the homes of slots with the task's number: after a rename, each replica
    /// then finds its own data.
    private record Score(int written, int read, int ownNumber) {
        static final Comparator<Score> BEST_FIRST = Comparator.comparingInt(Score::written)
                .thenComparingInt(Score::read).thenComparingInt(Score::ownNumber).reversed();

        Score plus(Score other) {
            return new Score(written + other.written, read + other.read,
                    ownNumber + other.ownNumber);
        }
    }

    /// Chooses for a pending task of a service. `allowed` are the nodes of its placement.
    public static VolumeChoice of(Task task, Service service, Predicate<Node> allowed, View view) {
        boolean pinned = Storage.isPinnedToVolumes(task, service, view.settings());
        TreeMap<NodeId, Score> scores = new TreeMap<>();
        TreeSet<NodeId> taken = new TreeSet<>();
        for (VolumeUse use : Storage.followedVolumes(task, service)) {
            for (Copy copy : Copy.all(use.name(), view)) {
                boolean spreads = !use.writes() && !pinned && copy.isMountedByOtherReplica(task);
                if (use.writes() && copy.ownerLike(task).isPresent()) {
                    taken.add(copy.node().id());
                } else if (!spreads && allowed.test(copy.node())) {
                    scores.merge(copy.node().id(), score(copy, use, task), Score::plus);
                }
            }
        }
        scores.keySet().removeAll(taken);
        TreeMap<Score, List<Node>> byScore = new TreeMap<>(Score.BEST_FIRST);
        scores.forEach((node, score) -> byScore.computeIfAbsent(score, _ -> new ArrayList<>())
                .add(view.node(node).orElseThrow()));
        return new VolumeChoice(List.copyOf(byScore.values()), taken, pinned);
    }

    /// Returns the best nodes; empty if the task may go to any.
    public List<Node> best() {
        return ranked.isEmpty() ? List.of() : ranked.getFirst();
    }

    private static Score score(Copy copy, VolumeUse use, Task task) {
        int rank = (isOfPredecessor(copy, task) ? Rank.PREDECESSOR : rank(copy)).ordinal();
        if (use.writes()) {
            boolean ownNumber = copy.homes().stream().anyMatch(home -> home.slot() == task.slot());
            return new Score(rank, 0, ownNumber ? 1 : 0);
        }
        boolean ownHome =
                copy.homes().stream().anyMatch(home -> home.key().equals(SlotRecord.key(task)));
        return new Score(0, rank, ownHome ? 1 : 0);
    }

    private static boolean isOfPredecessor(Copy copy, Task task) {
        long former = copy.stored().map(Volume::formerProgram).orElse(0L);
        return former != 0 && !copy.isStale() && former == task.spec().program();
    }

    static Rank rank(Copy copy) {
        boolean inhabited = copy.residents().findAny().isPresent();
        if (copy.isStale()) {
            return inhabited ? Rank.STALE_HOME : Rank.STALE;
        }
        if (inhabited) {
            return Rank.HOME;
        }
        return copy.homes().isEmpty() ? Rank.PRESENT : Rank.FORMER_HOME;
    }
}
