package swarm.core.orchestrator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;

/// The place where a service runs one task at a time: a numbered slot or, for global services, a
/// node. The replacement of a task is a new task in the same slot.
record Slot(ServiceId service, long slot, Optional<NodeId> node) implements Comparable<Slot> {
    static Slot numbered(ServiceId service, long slot) {
        return new Slot(service, slot, Optional.empty());
    }

    static Slot on(NodeId node, ServiceId service) {
        return new Slot(service, 0, Optional.of(node));
    }

    static Slot of(Task task) {
        return new Slot(task.serviceId(), task.slot(),
                task.slot() > 0 ? Optional.empty() : task.nodeId());
    }

    /// Groups tasks by slot, oldest first.
    static TreeMap<Slot, List<Task>> group(List<Task> tasks) {
        TreeMap<Slot, List<Task>> places = new TreeMap<>();
        tasks.stream().sorted(SlotOrder.BY_AGE).forEach(task ->
                places.computeIfAbsent(of(task), _ -> new ArrayList<>()).add(task));
        return places;
    }

    @Override public int compareTo(Slot other) {
        int byService = service.compareTo(other.service);
        int bySlot = byService == 0 ? Long.compare(slot, other.slot) : byService;
        return bySlot != 0 || slot > 0 ? bySlot : nodeText().compareTo(other.nodeText());
    }

    private String nodeText() {
        return node.map(NodeId::text).orElse("");
    }
}
