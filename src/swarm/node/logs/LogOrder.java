package swarm.node.logs;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import swarm.core.model.Task;

/// The order of tasks in a service's output: in each slot the older ones come first, and all that
/// have ended come before those that run. Tasks of different slots are copied at the same time, so
/// the time for a large service follows the length of its history, not the number of its tasks.
final class LogOrder {
    private LogOrder() { }

    /// Returns the tasks that have ended as groups, oldest first. A group has one task of a slot at
    /// most, and the last group has the newest of each.
    static List<List<Task>> ended(List<Task> tasks) {
        List<Task> newestFirst = tasks.stream().filter(task -> task.state().terminal())
                .sorted(Comparator.comparing((Task task) -> task.firstVersion().index()).reversed())
                .toList();
        List<List<Task>> groups = new ArrayList<>();
        TreeMap<String, Integer> counts = new TreeMap<>();
        for (Task task : newestFirst) {
            String slot = task.slot() > 0 ? "" + task.slot() : "" + task.nodeId();
            int newer = counts.merge(slot, 1, Integer::sum) - 1;
            if (newer == groups.size()) {
                groups.add(new ArrayList<>());
            }
            groups.get(newer).add(task);
        }
        return groups.reversed();
    }
}
