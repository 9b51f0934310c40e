package swarm.core.routes;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import swarm.core.model.Backend;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.TaskId;
import swarm.core.store.SharedMap;

/// The tasks whose containers may still run, as one node knows them. It is immutable.
/// [ConnectionJudge] decides with it which connections are ended.
///
/// @param withdrawn the running tasks with ports that get no new clients
/// @param hostUdp   the UDP ports of mode host that this node's tasks have
public record LiveTasks(NodeId node, KnownRoutes known, SharedMap<TaskId, Backend> withdrawn,
        List<Long> hostUdp) {
    /// Whether this node's kernel forwards connections to any task.
    public boolean usesKernel() {
        boolean hasPorts = known.forwarding() || !known.local().isEmpty();
        return !known.networks().isEmpty() || hasPorts && self().isPresent();
    }

    /// Returns this node if it can have the tunnel for published ports.
    public Optional<Peer> self() {
        return peer(node).filter(Peer::tunnel);
    }

    Optional<Peer> peer(NodeId id) {
        return Optional.ofNullable(known.peers().get(id));
    }

    /// Returns a task that has ports, whether or not it serves.
    Optional<Backend> backend(TaskId task) {
        return known.backends().find(task).or(() -> withdrawn.find(task));
    }

    boolean isDown(NodeId id) {
        return !id.equals(node) && peer(id).filter(Peer::down).isPresent();
    }

    /// Whether a node is down, and the agent's probes do not show that its host is up.
    boolean isSuspect(NodeId id) {
        return isDown(id) && !known.answered().contains(id);
    }

    /// Whether these tables may end connections that earlier ones have kept. While a node is a
    /// suspect, any task that begins to serve may do that.
    public boolean needSweepAfter(LiveTasks before) {
        return anyEndedSince(before) || known.peers().keySet().stream().anyMatch(this::isSuspect);
    }

    /// Whether a task with a port or an address has ended since an earlier version. The cost
    /// follows the changes.
    private boolean anyEndedSince(LiveTasks before) {
        boolean behindPort = !backendsEndedSince(before).isEmpty();
        boolean local = !known.local().equals(before.known.local())
                && !known.local().containsAll(before.known.local());
        return behindPort || local || known.networks().since(before.known.networks()).stream()
                .anyMatch(LiveTasks::anyEnded);
    }

    /// Returns the tasks with ports that have ended since an earlier version.
    List<Backend> backendsEndedSince(LiveTasks before) {
        return Stream.concat(known.backends().since(before.known.backends()).stream(),
                withdrawn.since(before.withdrawn).stream())
                .filter(change -> backend(change.key()).isEmpty())
                .flatMap(change -> change.before().stream()).toList();
    }

    /// Returns the task that has an address on a network.
    Optional<TaskId> holder(Network network, String address) {
        return known.networks().find(network.id()).flatMap(table -> table.at(address))
                .map(NetworkEndpoint::task);
    }

    private static boolean anyEnded(SharedMap.Difference<String, NetworkTable> network) {
        if (network.before().isEmpty() || network.now().isEmpty()) {
            return false;
        }
        return network.now().get().endpoints().since(network.before().get().endpoints()).stream()
                .anyMatch(task -> task.now().isEmpty() && !task.before().orElseThrow().attached());
    }

    /// Whether a task on a node that is up serves a virtual address.
    boolean isServed(NetworkTable table, String virtualIp) {
        return table.virtualIps().find(virtualIp).stream().anyMatch(task -> !isDown(task.node()));
    }

    /// Returns the published ports, such as `80/tcp`, that a task on a node that is up serves.
    Set<String> servedPorts() {
        Set<String> served = new TreeSet<>();
        for (Backend task : known.backends().values()) {
            if (task.node().filter(this::isDown).isEmpty()) {
                task.published().forEach(port -> served.add(port.publishedKey()));
            }
        }
        return served;
    }
}
