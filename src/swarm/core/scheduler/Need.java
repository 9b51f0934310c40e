package swarm.core.scheduler;

import java.util.List;
import swarm.core.model.Network;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceId;
import swarm.core.model.SlotRecord;
import swarm.core.model.Subnet;
import swarm.core.model.Task;
import swarm.core.model.TaskSpec;
import swarm.core.model.VolumeUse;
import swarm.core.store.View;

/// A change after which a waiting task may fit, or has another reason to wait.
record Need(Kind kind, String of) implements Comparable<Need> {
    /// Any node is added, changed or removed.
    static final Need NODES = new Need(Kind.NODES, "");

    enum Kind { NODES, NODE, ROOM, SERVICE, SLOT, ADDRESS, VOLUME }

    /// This node changes, or one of its tasks stops.
    static Need node(NodeId node) {
        return new Need(Kind.NODE, node.text());
    }

    /// Some node gets room for the task. Equal for tasks with equal reservations and host ports.
    static Need room(Task task) {
        return new Need(Kind.ROOM, task.spec().reservations() + " " + NodeInfo.hostPorts(task));
    }

    /// The service changes, or one of its tasks stops.
    static Need service(ServiceId service) {
        return new Need(Kind.SERVICE, service.text());
    }

    /// Another task of the same slot with data runs or stops.
    static Need slot(Task task) {
        return new Need(Kind.SLOT, SlotRecord.key(task));
    }

    /// A node gains or loses the volume, a home with it, or a task with it.
    static Need volume(String name) {
        return new Need(Kind.VOLUME, name);
    }

    /// The same for each volume of a task.
    static List<Need> volumes(Task task) {
        return VolumeUse.of(task).stream().map(use -> volume(use.name())).toList();
    }

    /// An address of the network's subnet is released.
    static Need address(Network network) {
        return address(network.subnet());
    }

    static Need address(Subnet subnet) {
        return new Need(Kind.ADDRESS, subnet.toString());
    }

    /// The same for each network of a spec.
    static List<Need> addresses(TaskSpec spec, View view) {
        return spec.networks().stream().flatMap(network -> view.network(network.target()).stream())
                .filter(Network::isOverlay).map(Need::address).toList();
    }

    @Override public int compareTo(Need other) {
        return kind == other.kind ? of.compareTo(other.of) : kind.compareTo(other.kind);
    }
}
