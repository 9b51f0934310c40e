package swarm.core.scheduler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Predicate;
import swarm.core.model.Constraint;
import swarm.core.model.Placement;
import swarm.core.model.Task;

/// Chooses nodes for identical tasks, best first. Without placement preferences the best node is
/// the one with the fewest failures of the service, then with the fewest of its tasks, then with
/// the fewest tasks in total. With preferences the nodes are the leaves of a tree whose levels
/// are labels. Each task goes to the branch with the fewest tasks of the service; tasks on nodes
/// that accept no more count too. Each pick places a task or drops a node for good, so a series of
/// picks always ends. (F66 in test/FAULTS.md)
final class PlacementTree {
    private static final Comparator<Candidate> BEST_FIRST =
            Comparator.comparingInt(Candidate::faults)
                    .thenComparingInt(Candidate::ofService)
                    .thenComparingInt(candidate -> candidate.node.active())
                    .thenComparing(candidate -> candidate.node.node().id());

    private final Task task;
    private final long now;
    private final Branch root;

    /// A node, with the service's failures on it if there are many, otherwise 0, and the number
    /// of the service's tasks on it.
    private record Candidate(NodeInfo node, int faults, int ofService) { }

    /// Builds the tree of all nodes for tasks like this one. Nodes rejected by
    /// `fits` are only counted.
    PlacementTree(Task task, List<NodeInfo> nodes, Predicate<NodeInfo> fits, long now) {
        this.task = task;
        this.now = now;
        this.root = new Branch(nodes, labels(task), fits);
    }

    /// Returns whether the tree was built for tasks like this one.
    boolean isFor(Task other) {
        return task.serviceId().equals(other.serviceId())
                && task.specVersion().equals(other.specVersion());
    }

    /// Returns the best node that still fits. The caller must add the task to
    /// it before the next call.
    Optional<NodeInfo> pick(Predicate<NodeInfo> fits) {
        return root.pick(fits);
    }

    /// Returns the labels over which a task is spread, the most important first.
    static List<String> labels(Task task) {
        List<String> labels = new ArrayList<>();
        for (Placement.Preference preference : task.spec().placementOrAnywhere().preferences()) {
            preference.spread().map(Placement.Spread::spreadDescriptor).ifPresent(labels::add);
        }
        return labels;
    }

    /// Creates a candidate. Its failures count only from [NodeInfo#FAILURES_MAX] on.
    private Candidate candidate(NodeInfo node) {
        int failures = node.failures(task, now);
        return new Candidate(node, failures >= NodeInfo.FAILURES_MAX ? failures : 0,
                node.stayingOf(task.serviceId()));
    }

    /// A subtree: either nodes, or branches by the value of a label.
    private final class Branch {
        private final TreeMap<String, Branch> branches = new TreeMap<>();
        private final PriorityQueue<Candidate> nodes = new PriorityQueue<>(BEST_FIRST);
        /// The node picked last. It is outside the queue while its counts change.
        private Optional<Candidate> last = Optional.empty();
        /// Number of the service's tasks in this subtree, including those just placed.
        private int tasks;

        Branch(List<NodeInfo> below, List<String> labels, Predicate<NodeInfo> fits) {
            for (NodeInfo node : below) {
                tasks += node.node().invalid() ? 0 : node.stayingOf(task.serviceId());
            }
            if (labels.isEmpty()) {
                below.stream().filter(fits).forEach(node -> nodes.add(candidate(node)));
                return;
            }
            TreeMap<String, List<NodeInfo>> parts = new TreeMap<>();
            for (NodeInfo node : below) {
                parts.computeIfAbsent(Constraint.label(labels.getFirst(), node.node()),
                        _ -> new ArrayList<>()).add(node);
            }
            List<String> rest = labels.subList(1, labels.size());
            parts.forEach((value, part) -> branches.put(value, new Branch(part, rest, fits)));
        }

        Optional<NodeInfo> pick(Predicate<NodeInfo> fits) {
            Optional<NodeInfo> found = branches.isEmpty() ? pickNode(fits) : pickBranch(fits);
            if (found.isPresent()) {
                tasks++;
            }
            return found;
        }

        /// Picks the best node. Nodes that do not fit are dropped, because they will not fit later
        /// in this series either. The node picked last is first put back into the queue.
        private Optional<NodeInfo> pickNode(Predicate<NodeInfo> fits) {
            last.ifPresent(picked -> nodes.add(candidate(picked.node())));
            last = Optional.empty();
            while (!nodes.isEmpty() && last.isEmpty()) {
                last = Optional.of(nodes.remove()).filter(next -> fits.test(next.node()));
            }
            return last.map(Candidate::node);
        }

        /// Picks a node in the branch with the fewest tasks. Branches without a
        /// fitting node are dropped.
        private Optional<NodeInfo> pickBranch(Predicate<NodeInfo> fits) {
            while (!branches.isEmpty()) {
                String fewest = branches.entrySet().stream()
                        .min(Comparator.comparing(entry -> entry.getValue().tasks))
                        .orElseThrow().getKey();
                Optional<NodeInfo> found = branches.get(fewest).pick(fits);
                if (found.isPresent()) {
                    return found;
                }
                branches.remove(fewest);
            }
            return Optional.empty();
        }
    }
}
