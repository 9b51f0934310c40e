package swarm.core.scheduler;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Phrases;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.SlotRecord;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.VolumeUse;
import swarm.core.store.View;
import swarm.core.volumes.VolumeChoice;

/// Places a task on the best node of its [VolumeChoice] that the filters admit.
final class VolumePlacer {
    private final Placer placer;
    private final SortedMap<NodeId, NodeInfo> nodes;

    VolumePlacer(Placer placer, SortedMap<NodeId, NodeInfo> nodes) {
        this.placer = placer;
        this.nodes = nodes;
    }

    /// Returns the choice for a pending task. One with the volumes of its slot's home is only
    /// placed here because it has to leave that home.
    static VolumeChoice choice(Task task, Service service, View view) {
        Optional<NodeId> left = view.slotRecord(SlotRecord.key(task))
                .filter(own -> Storage.of(task, service) == Storage.LOCAL && own.isMountedBy(task))
                .flatMap(SlotRecord::home);
        return VolumeChoice.of(task, service, node -> !left.equals(Optional.of(node.id()))
                && task.spec().allows(node) && task.spec().supports(node), view);
    }

    /// Does what [Placer#place] does, with regard to volumes.
    Optional<Refusal> place(Task task, List<Filter> filters, Batch batch) {
        Optional<Service> service = batch.view.service(task.serviceId());
        if (service.isEmpty() || Storage.followedVolumes(task, service.get()).isEmpty()) {
            return placer.place(task, filters, batch);
        }
        VolumeChoice choice = choice(task, service.get(), batch.view);
        if (choice.pinned() && !choice.best().isEmpty()) {
            return placePinned(task, choice.best(), filters, batch);
        }
        Optional<NodeInfo> preferred = preferred(task, choice, filters, batch);
        return preferred.isPresent() ? placer.assign(task, preferred.get(), batch)
                : placer.place(task, filters, batch);
    }

    /// Returns the best node that has the volume, or else one where no other copy of the program
    /// has it. A node on which the task keeps failing is not preferred.
    private Optional<NodeInfo> preferred(Task task, VolumeChoice choice, List<Filter> filters,
            Batch batch) {
        Predicate<NodeInfo> fits = node -> Filter.allAdmit(filters, node, task)
                && !node.fails(task, batch.moment.nowMs());
        for (List<Node> equal : choice.ranked()) {
            Optional<NodeInfo> found = placer.pick(task, among(equal).and(fits), batch);
            if (found.isPresent()) {
                return found;
            }
        }
        if (choice.taken().isEmpty()) {
            return Optional.empty();
        }
        return placer.pick(task, fits.and(node -> !choice.taken().contains(node.node().id())),
                batch);
    }

    private Optional<Refusal> placePinned(Task task, List<Node> best, List<Filter> filters,
            Batch batch) {
        Optional<NodeInfo> found = placer.pick(task,
                among(best).and(node -> Filter.obstacleAtHome(filters, node, task).isEmpty()),
                batch);
        if (found.isPresent()) {
            return placer.assign(task, found.get(), batch);
        }
        Node node = best.getFirst();
        String obstacle =
                Filter.obstacleAtHome(filters, nodes.get(node.id()), task).orElseThrow();
        List<Need> needs = new ArrayList<>(List.of(Need.NODES, Need.SETTINGS));
        needs.addAll(Need.volumes(task));
        best.forEach(each -> needs.add(Need.node(each.id())));
        return Optional.of(Refusal.awaits(node.id(), problem(task, node, obstacle, batch), needs));
    }

    private static Problem problem(Task task, Node node, String obstacle, Batch batch) {
        String host = node.description().hostname();
        String data = SlotRecord.describe(host,
                VolumeUse.of(task).stream().map(VolumeUse::name).toList());
        Problem problem = Problem.Kind.DATA_AWAITED.about(host, Phrases.dataAwaited(data) + ": "
                + obstacle + "; the slot is pinned", SlotRecord.name(task));
        if (Storage.of(task, batch.view.service(task.serviceId()).orElseThrow()) == Storage.LOCAL) {
            return problem;
        }
        return problem.withRemedy("Make " + host + " available. To run anywhere, without the data, "
                + "run `swarm service update --label-add " + Storage.LABEL + "="
                + Storage.ofMounts(task.spec()).word() + " " + task.serviceName() + "`.");
    }

    private static Predicate<NodeInfo> among(List<Node> some) {
        TreeSet<NodeId> ids = new TreeSet<>(some.stream().map(Node::id).toList());
        return node -> ids.contains(node.node().id());
    }
}
