package swarm.core.protocol;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.FileReference;
import swarm.core.model.Task;
import swarm.core.model.TaskId;

/// Counts the tasks of one node that need each secret and config. No message revokes a file: after
/// each message with assignments the agent drops the files that no task needs, and the dispatcher
/// knows which those are. Both use this class for it.
public final class DependencyUse {
    /// The ids of the files of each task that has any.
    private final TreeMap<TaskId, List<String>> files = new TreeMap<>();

    /// By id, the number of references to a file; never 0.
    private final TreeMap<String, Integer> references = new TreeMap<>();

    /// The files that have lost their last reference since `takeUnused`.
    private final TreeSet<String> unused = new TreeSet<>();

    /// Counts the files that a task needs now, instead of those that it has needed.
    public void put(Task task) {
        remove(task.id());
        List<String> ids = task.files().stream().map(FileReference::id).toList();
        if (!ids.isEmpty()) {
            files.put(task.id(), ids);
            ids.forEach(id -> references.merge(id, 1, Integer::sum));
            ids.forEach(unused::remove);
        }
    }

    public void remove(TaskId task) {
        for (String id : Optional.ofNullable(files.remove(task)).orElse(List.of())) {
            if (references.merge(id, -1, Integer::sum) == 0) {
                references.remove(id);
                unused.add(id);
            }
        }
    }

    /// Returns the files that were needed at some time since the last call, and no longer are.
    public List<String> takeUnused() {
        List<String> taken = List.copyOf(unused);
        unused.clear();
        return taken;
    }
}
