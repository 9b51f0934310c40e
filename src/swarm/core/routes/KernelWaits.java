package swarm.core.routes;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.model.TaskId;

/// The agent's waits for the kernel to apply the tables of [Routes]. A task starts only when its
/// networks work, because a program often begins with a name. It is RUNNING only when the rules for
/// its container exist. Waits are numbered, and all that begin in one step share a number.
final class KernelWaits {
    /// The numbers of the last wait that was output, and of the last that is over.
    private long awaited;
    private long applied;
    /// For each task that is about to start or to be RUNNING, the number of its last wait.
    private final SortedMap<TaskId, Long> waits = new TreeMap<>();
    /// True if the next wait is to be output at the end of this step.
    private boolean due;

    /// Has the tables applied. Returns the number of the wait that ends once they are.
    long await() {
        due = true;
        return awaited + 1;
    }

    /// Has the tables applied before the task takes its next step.
    void await(TaskId task) {
        waits.put(task, await());
    }

    /// Has the tables applied once the container of a task that `needs` them is created: the engine
    /// may have created the bridges of its networks with it.
    void prepare(TaskId task, boolean starting, boolean needs) {
        if (!starting) {
            waits.remove(task);
        } else if (!waits.containsKey(task) && needs) {
            await(task);
        }
    }

    void onApplied(long number) {
        applied = Math.max(applied, number);
    }

    boolean isApplied(TaskId task) {
        return applied >= waits.getOrDefault(task, 0L);
    }

    /// Outputs the wait of this step, if there is one. It must follow the tables.
    void tick(List<RouteOutput> out) {
        if (due) {
            due = false;
            out.add(new RouteOutput.AwaitNetworks(++awaited));
        }
    }
}
