package swarm.core.model;

import java.util.Optional;

/// Identifies the place where a service runs one task at a time. The replacement of a task is a new
/// task in the same slot. (swarmkit's `SlotTuple`)
///
/// - `slot`: counts from 1; 0 in a global service.
/// - `node`: present only in a global service.
public record Slot(ServiceId service, long slot, Optional<NodeId> node)
        implements Comparable<Slot> {
    public static Slot numbered(ServiceId service, long slot) {
        return new Slot(service, slot, Optional.empty());
    }

    public static Slot on(NodeId node, ServiceId service) {
        return new Slot(service, 0, Optional.of(node));
    }

    public static Slot of(Task task) {
        return new Slot(task.serviceId(), task.slot(),
                task.slot() > 0 ? Optional.empty() : task.nodeId());
    }

    @Override public int compareTo(Slot other) {
        int byService = service.compareTo(other.service);
        int bySlot = byService == 0 ? Long.compare(slot, other.slot) : byService;
        return bySlot != 0 || slot > 0 ? bySlot : nodeText().compareTo(other.nodeText());
    }

    /// Returns the id of the node; "" for a numbered slot.
    public String nodeText() {
        return node.map(NodeId::text).orElse("");
    }
}
