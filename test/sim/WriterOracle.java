package sim;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.store.View;

/// Checks that a slot of a stop-first service has no two writers that the swarm could have
/// prevented, however long a container takes to stop:
/// - With data, two of its containers never run on one host.
/// - Nor do they run on two hosts, unless the swarm has lost sight of one or a node has restarted
///   one by itself. Without data, this is demanded only of a task that has waited for its start.
///
/// In any update order, a task does not write to a volume beside a container of any service that
/// was given up before the task was to start, unless its slot has shared the volume with that one.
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
    /// For each task that is to run, the writers that were given up when it first was.
    private final TreeMap<TaskId, List<SimVolumes.Writer>> givenUp = new TreeMap<>();

    WriterOracle(ClusterWorld world, DataUser.Plan plan) {
        this.world = world;
        this.plan = plan;
        this.prefix = plan.name() + ".";
    }

    void check(List<Task> tasks, View view) {
        for (Task task : tasks) {
            if (task.nodeId().isPresent() && task.desiredState().after(TaskState.READY)) {
                givenUp.computeIfAbsent(task.id(), _ -> givenUp(view));
            }
        }
        world.hosts().forEach(host -> checkVolumes(host.engine.volumes()));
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

    private List<SimVolumes.Writer> givenUp(View view) {
        return world.hosts().stream().map(host -> host.engine.volumes())
                .flatMap(volumes -> volumes.names().stream().map(volumes::writing))
                .flatMap(List::stream)
                .filter(writer -> view.task(writer.task()).map(Task::shouldStop).orElse(true))
                .toList();
    }

    private void checkVolumes(SimVolumes volumes) {
        for (String volume : volumes.names()) {
            List<SimVolumes.Writer> writing = volumes.writing(volume);
            for (SimVolumes.Writer next : writing) {
                for (SimVolumes.Writer old : givenUp.getOrDefault(next.task(), List.of())) {
                    Violation.unless(!writing.contains(old) || volumes.hasShared(old, next),
                            () -> next.container() + " writes to " + volume + " beside "
                                    + old.container() + ", which was given up");
                }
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
