package swarm.core.volumes;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.VolumeUse;
import swarm.core.slots.DataHomes;
import swarm.core.slots.NewTask;
import swarm.core.slots.SlotStorage;
import swarm.core.store.View;

/// Tells with which services a `service` shares a volume, and whether its replicas have separate
/// files. Neither is a problem: no rule can tell an application and its worker from two databases,
/// or a web server's uploads from the files of a cluster's members. So the user is told both.
public record Sharing(Service service, View view) {
    /// Returns the names of the other services that mount a volume of these tasks on their nodes.
    public List<String> partners(List<Task> tasks) {
        return tasks.stream().filter(task -> task.wanted() && !service.isJob())
                .flatMap(task -> view.nodeOf(task).stream().flatMap(node -> VolumeUse.of(task)
                        .stream().map(use -> new NodeVolume(use.name(), node, view))))
                .distinct().flatMap(NodeVolume::users).map(Task::serviceName)
                .filter(name -> !name.equals(service.spec().name())).sorted().distinct().toList();
    }

    /// Returns whether replicas on different nodes write to different files under one name.
    public boolean separatesReplicas() {
        if (!service.hasReplicas()) {
            return false;
        }
        Task task = firstTask();
        return SlotStorage.of(task, service, view) == Storage.LOCAL
                && VolumeChoice.isLeftToSwarm(task, view)
                && task.spec().dataSources().stream().anyMatch(source ->
                        !source.contains("{{") && view.nodes().stream().allMatch(
                                node -> new DataHomes(view).isLocal(task, node.id(), source)));
    }

    /// Returns both facts as warnings, also before the service has tasks. All writers of a volume
    /// get the same words.
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        Task task = firstTask();
        for (VolumeUse use : service.isJob() ? List.<VolumeUse>of() : VolumeUse.of(task)) {
            TreeSet<String> writers = new TreeSet<>(List.of(task.serviceName()));
            expectedNodes(task).forEach(node -> new NodeVolume(use.name(), node, view).users()
                    .filter(other -> VolumeUse.of(other).contains(use))
                    .forEach(other -> writers.add(other.serviceName())));
            if (use.writes() && writers.size() > 1) {
                warnings.add(String.join(", ", writers) + " write to the same volume " + use.name()
                        + "; if each needs its own data, give the volumes different names");
            }
        }
        if (separatesReplicas()) {
            warnings.add("the replicas of " + task.serviceName() + " have separate files on each "
                    + "node; to share them, use a network file system or a constraint to one node");
        }
        return warnings;
    }

    private List<Node> expectedNodes(Task task) {
        VolumeChoice choice = VolumeChoice.of(task, service, task.spec()::allows, view);
        return view.slotRecord(SlotRecord.key(task)).filter(record -> record.isMountedBy(task))
                .flatMap(record -> view.node(record.node())).map(List::of)
                .orElse(choice.isAmbiguous() ? List.of() : choice.best());
    }

    private Task firstTask() {
        return NewTask.sample(Slot.numbered(service.id(), 1), service, view);
    }
}
