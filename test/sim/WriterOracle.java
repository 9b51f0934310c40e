package sim;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.View;

/// Checks that a slot of a stop-first service has no two writers that the swarm could have
/// prevented, however long a container takes to stop:
/// - With data, two of its containers never run on one host.
/// - Nor do they run on two hosts, unless the swarm has lost sight of one or a node has restarted
///   one by itself. Without data, this is demanded only of a task that has waited for its start.
final class WriterOracle {
    /// A running container, with the beginning of its name that all in the slot share.
    private record Writer(SimHost host, String slot, String name) { }

    private final ClusterWorld world;
    private final DataUser.Plan plan;
    private final String prefix;
    /// The names of the containers whose node was lost while they may have run.
    private final TreeSet<String> unseen = new TreeSet<>();
    /// The names of those whose start was delayed.
    private final TreeSet<String> delayed = new TreeSet<>();

    WriterOracle(ClusterWorld world, DataUser.Plan plan) {
        this.world = world;
        this.plan = plan;
        this.prefix = plan.name() + ".";
    }

    void check(List<Task> tasks, View view) {
        if (plan.overlaps()) {
            return;
        }
        for (Task task : tasks) {
            if (task.nodeId().isPresent() && !task.state().finished() && view.nodeOf(task)
                    .filter(node -> !node.down() && node.engineError().isEmpty()).isEmpty()) {
                unseen.add(task.containerName());
            }
            if (task.desiredState() == TaskState.READY) {
                delayed.add(task.containerName());
            }
        }
        List<Writer> writers = new ArrayList<>();
        for (SimHost host : world.hosts()) {
            for (String name : host.engine.running(prefix)) {
                Writer writer = new Writer(host, name.substring(0, name.lastIndexOf('.')), name);
                for (Writer other : writers) {
                    Violation.unless(!other.slot.equals(writer.slot)
                            || excused(writer, other, tasks),
                            () -> other.name + " and " + name + " run at once");
                }
                writers.add(writer);
            }
        }
    }

    private boolean excused(Writer one, Writer other, List<Task> tasks) {
        boolean data = plan.mount() != DataUser.Mount.NONE;
        if (data && one.host == other.host) {
            return false;
        }
        return isUnseen(one) || isUnseen(other) || !data && tasks.stream()
                .filter(task -> List.of(one.name, other.name).contains(task.containerName()))
                .noneMatch(task -> !task.shouldStop() && delayed.contains(task.containerName()));
    }

    private boolean isUnseen(Writer writer) {
        return unseen.contains(writer.name) || writer.host.engine.starts(writer.name) > 1;
    }
}
