package explore;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.SlotRoles;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateStatus;
import swarm.core.slots.SlotState;
import swarm.core.store.View;

/// A service with two replicas on two nodes, as a leader has stored it, and the user's notes on it.
/// The image of each version begins with the name of its [Kind].
final class Rollout {
    static final List<NodeId> NODES = List.of(new NodeId("node1"), new NodeId("node2"));
    static final List<Integer> REPLICAS = List.of(1, 2);

    /// What the tasks of a version do. One that `exits` with 0 is never reported as running.
    enum Kind {
        GOOD, CRASHES, MISSING, EXITS;

        static Kind of(String image) {
            return valueOf(image.replaceAll("[0-9]", "").toUpperCase(Locale.ROOT));
        }
    }

    /// The words of the setup.
    final String setup;
    /// The store after the last event.
    View view;
    /// The number of versions that the user has sent.
    int versions = 1;
    /// The number of faults so far.
    int troubles;
    /// Whether a good program has ended since the last release, which may pause that.
    boolean mayPause;
    /// Whether a program of the service's version has run.
    boolean hasRun;
    /// The replicas that the swarm has stopped, and that do not run again yet.
    final TreeSet<Integer> takenDown = new TreeSet<>();
    /// The replicas that were down anyway, and have not run the service's version since.
    final TreeSet<Integer> wereDown = new TreeSet<>();
    /// Each has a replica and a version: it has served there, its last try there has failed, or it
    /// has done its work there.
    final TreeSet<String> served = new TreeSet<>();
    final TreeSet<String> failed = new TreeSet<>();
    final TreeSet<String> done = new TreeSet<>();

    Rollout(String setup, View view) {
        this.setup = setup;
        this.view = view;
    }

    Rollout(Rollout from) {
        this(from.setup, from.view);
        versions = from.versions;
        troubles = from.troubles;
        mayPause = from.mayPause;
        hasRun = from.hasRun;
        takenDown.addAll(from.takenDown);
        wereDown.addAll(from.wereDown);
        served.addAll(from.served);
        failed.addAll(from.failed);
        done.addAll(from.done);
    }

    Service service() {
        return view.services().getFirst();
    }

    String image() {
        return service().spec().taskTemplate().container().image();
    }

    static String image(Task task) {
        return task.spec().container().image();
    }

    Optional<UpdateStatus.State> state() {
        return service().updateStatus().map(UpdateStatus::state);
    }

    /// Returns the tasks, oldest first.
    List<Task> tasks() {
        return view.tasksOf(service().id()).stream().sorted(Task.BY_AGE).toList();
    }

    static int replica(Task task) {
        return task.slot() > 0 ? (int) task.slot() : NODES.indexOf(task.nodeId().orElseThrow()) + 1;
    }

    /// Returns the name of a task's replica and version in the notes.
    static String note(Task task) {
        return replica(task) + " " + image(task);
    }

    Node node(NodeId id) {
        return view.node(id).orElseThrow();
    }

    boolean isUsable(NodeId id) {
        return !node(id).down() && !node(id).drained();
    }

    /// Returns the tasks that run, and are to, on nodes that are up and active.
    List<Task> serving() {
        return tasks().stream()
                .filter(task -> task.serves() && isUsable(task.nodeId().orElseThrow())).toList();
    }

    boolean serves(int replica) {
        return serving().stream().anyMatch(task -> replica(task) == replica);
    }

    boolean servesRelease(int replica) {
        return serving().stream().anyMatch(task -> note(task).equals(replica + " " + image()));
    }

    /// Returns what tells this state from others: all but ids, indexes, counts and history.
    String key() {
        List<Object> parts = new ArrayList<>(List.of(image(), state(), versions, troubles, mayPause,
                hasRun, takenDown, wereDown, served, failed, done, service().previousSpec()
                        .map(spec -> spec.taskTemplate().container().image())));
        NODES.forEach(id -> parts.add(node(id).down() + " " + node(id).drained()));
        for (int replica : REPLICAS) {
            Slot id = service().isGlobal() ? Slot.on(NODES.get(replica - 1), service().id())
                    : Slot.numbered(service().id(), replica);
            parts.add(key(SlotState.of(service(), id, view)));
        }
        return parts.toString();
    }

    private List<Object> key(SlotState slot) {
        SlotRoles roles = slot.roles();
        List<Object> parts = new ArrayList<>(List.of(slot.isOutdated(), roles.own().unproved(),
                roles.restarts().phase(), slot.fit(), slot.record().home(), slot.hasYielded(),
                roles.progress().map(progress -> progress.stage()), slot.failure().isPresent()));
        for (Task task : view.tasksIn(slot.slot()).stream().sorted(Task.BY_AGE).toList()) {
            boolean isLast = roles.own().task().equals(Optional.of(task.id()));
            if (isLast || !task.isHistory() && task.nodeId().isPresent() || slot.hasRole(task)
                    || task.state() == TaskState.COMPLETE && task.canFinish()) {
                parts.add(List.of(image(task), task.state(), task.desiredState(), task.nodeId(),
                        isLast, task.specVersion().equals(service().specVersion())));
            }
        }
        return parts;
    }
}
