package swarm.core.scheduler;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import swarm.core.model.Task;

/// The groups of pending tasks, and the order of their turns. A group with a new task is ready at
/// once. A refused group becomes ready only when the scheduler asks for a retry, so that a new task
/// never waits for thousands of retries.
final class GroupQueue {
    /// By [TaskGroup#key]. No group is empty.
    private final TreeMap<String, TaskGroup> groups = new TreeMap<>();
    /// The keys of the groups to schedule, in order.
    private final SequencedSet<String> ready = new LinkedHashSet<>();
    /// The keys of the groups that were refused.
    final Retries<String> waiting = new Retries<>();

    void add(Task task) {
        String key = TaskGroup.key(task);
        groups.computeIfAbsent(key, _ -> new TaskGroup()).add(task);
        waiting.cancel(key);
        ready.add(key);
    }

    void remove(Task task) {
        String key = TaskGroup.key(task);
        Optional.ofNullable(groups.get(key)).ifPresent(group -> {
            group.remove(task);
            if (group.isEmpty()) {
                groups.remove(key);
                ready.remove(key);
                waiting.cancel(key);
            }
        });
    }

    /// Makes the turn of the task's group a retry, if the group is ready.
    void postpone(Task task) {
        if (ready.remove(TaskGroup.key(task))) {
            waiting.await(TaskGroup.key(task), List.of(Need.NODES));
            waiting.wake(Need.NODES);
        }
    }

    boolean anyReady() {
        return !ready.isEmpty();
    }

    boolean anyDue() {
        return anyReady() || waiting.anyDue();
    }

    /// Makes the next group ready whose retry is due, if its need is `met` for its tasks.
    void retryNext(BiPredicate<Need, Task> met) {
        if (waiting.anyDue()) {
            waiting.take((need, key) -> met.test(need, groups.get(key).first()))
                    .ifPresent(ready::add);
        }
    }

    /// Returns the next ready group. It has no further turn until it is put back or gets a task.
    TaskGroup take() {
        return groups.get(ready.removeFirst());
    }

    /// Gives a group another turn after the other ready ones.
    void putBack(TaskGroup group) {
        if (!group.isEmpty()) {
            ready.add(TaskGroup.key(group.first()));
        }
    }

    /// Lets a group wait for one of the needs.
    void await(TaskGroup group, List<Need> needs) {
        if (!group.isEmpty()) {
            waiting.await(TaskGroup.key(group.first()), needs);
        }
    }
}
