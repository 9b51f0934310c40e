package swarm.core.scheduler;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskStatus;
import swarm.core.model.VolumeUse;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.View;

/// One decision of the scheduler: its input, its changes, and the work done so far.
final class Batch {
    /// A decision begins no further group after it has compared this many nodes: some
    /// milliseconds.
    private static final int NODES_MAX = 2_000;

    final View view;
    final Moment moment;
    final AddressAllocator addresses;
    final List<Change> changes = new ArrayList<>();
    /// The names of the volumes of the tasks that were placed.
    private final TreeSet<String> volumes = new TreeSet<>();
    /// The number of tasks read.
    int tasks;
    /// The number of nodes compared.
    int nodes;

    Batch(View view, Moment moment) {
        this.view = view;
        this.moment = moment;
        this.addresses = new AddressAllocator(view);
    }

    boolean takesTask() {
        return Math.max(tasks, changes.size()) < ControlLoop.BATCH_CHANGES;
    }

    boolean takesGroup() {
        return takesTask() && nodes < NODES_MAX;
    }

    /// Returns the current state of a pending task, and counts it.
    Task read(TaskId task) {
        tasks++;
        return view.task(task).orElseThrow();
    }

    void claimVolumes(Task task) {
        VolumeUse.of(task).forEach(use -> volumes.add(use.name()));
    }

    /// Returns whether a task with one of this task's volumes was placed. The view lacks that, so
    /// this task must wait for the next decision.
    boolean hasClaimedVolumeOf(Task task) {
        return VolumeUse.of(task).stream().anyMatch(use -> volumes.contains(use.name()));
    }

    /// Stores why a task waits, unless its status already says so.
    void explain(Task task, TaskStatus status) {
        if (!status.err().equals(task.status().err())) {
            changes.add(new Change.TaskUpdate(task.withStatus(status)));
        }
    }
}
