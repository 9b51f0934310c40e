package sim.oracles;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import sim.SimHost;
import sim.SimVolumes;
import sim.worlds.ClusterWorld;
import sim.worlds.DataUser;
import swarm.core.model.Node;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.store.View;

/// Checks that a slot of a stop-first service has no two writers that the swarm could have
/// prevented, however long a container takes to stop:
/// - With data, two of its containers never run on one host.
/// - Nor do they run on two hosts, unless one was out of the swarm's sight when the other was
///   allowed to start, or a node has restarted one by itself.
///
/// In any update order, a task does not write to a volume beside a container of any service that
/// was given up before the task was to start.
final class WriterOracle {
    /// A running container, with the beginning of its name that all in the slot share.
    private record Writer(SimHost host, String slot, String name) { }

    private final ClusterWorld world;
    private final DataUser.Plan plan;
    private final String prefix;
    /// The names of the containers that may run on a node that is lost now.
    private final TreeSet<String> unseen = new TreeSet<>();
    /// By the name of a container, those that were unseen when it was allowed to start.
    private final TreeMap<String, List<String>> unseenAtStart = new TreeMap<>();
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
        followSight(tasks, view);
        List<Writer> writers = new ArrayList<>();
        for (SimHost host : world.hosts()) {
            for (String name : host.engine.running(prefix)) {
                Writer writer = new Writer(host, name.substring(0, name.lastIndexOf('.')), name);
                for (Writer other : writers) {
                    Violation.unless(!other.slot.equals(writer.slot) || excused(writer, other),
                            () -> other.name + " and " + name + " run at once");
                }
                writers.add(writer);
            }
        }
    }

    private void followSight(List<Task> tasks, View view) {
        List<Task> live = tasks.stream()
                .filter(task -> task.nodeId().isPresent() && !task.state().finished()).toList();
        for (Task task : live) {
            if (view.nodeOf(task).filter(WriterOracle::reports).isPresent()) {
                unseen.remove(task.containerName());
            } else {
                unseen.add(task.containerName());
            }
        }
        for (Task task : live) {
            if (task.desiredState() == TaskState.RUNNING) {
                unseenAtStart.computeIfAbsent(task.containerName(), _ -> List.copyOf(unseen));
            }
        }
    }

    private static boolean reports(Node node) {
        return !node.down() && node.engineError().isEmpty();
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
                    Violation.unless(!writing.contains(old),
                            () -> next.container() + " writes to " + volume + " beside "
                                    + old.container() + ", which was given up");
                }
            }
        }
    }

    private boolean excused(Writer one, Writer other) {
        if (plan.mount() != DataUser.Mount.NONE && one.host == other.host) {
            return false;
        }
        return wasUnseen(one, other) || wasUnseen(other, one);
    }

    private boolean wasUnseen(Writer old, Writer next) {
        return unseenAtStart.getOrDefault(next.name, List.of()).contains(old.name)
                || old.host.engine.starts(old.name) > 1;
    }
}
