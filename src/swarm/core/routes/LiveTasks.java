package swarm.core.routes;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import swarm.core.model.Backend;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.PortConfig;
import swarm.core.model.TaskId;
import swarm.core.store.SharedMap;

/// The tasks whose containers may still run, as one node knows them. It is immutable.
/// [ConnectionJudge] decides with it which connections are ended.
///
/// @param withdrawn the running tasks with ports that get no new clients
public record LiveTasks(NodeId node, KnownRoutes known, SharedMap<TaskId, Backend> withdrawn) {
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

    public List<NodeId> suspects() {
        return known.peers().values().stream().filter(Peer::down).map(Peer::node)
                .filter(this::isSuspect).toList();
    }

    /// Whether a task with a port or a virtual address has ended since an earlier version. The cost
    /// follows the changes.
    public boolean anyEndedSince(LiveTasks before) {
        boolean behindPort = Stream.concat(known.backends().since(before.known.backends()).stream(),
                withdrawn.since(before.withdrawn).stream())
                .anyMatch(change -> backend(change.key()).isEmpty());
        boolean local = !known.local().equals(before.known.local())
                && !known.local().containsAll(before.known.local());
        return behindPort || local || known.networks().since(before.known.networks()).stream()
                .anyMatch(LiveTasks::anyEnded);
    }

    private static boolean anyEnded(SharedMap.Difference<String, NetworkTable> network) {
        if (network.before().isEmpty() || network.now().isEmpty()) {
            return false;
        }
        return network.now().get().endpoints().since(network.before().get().endpoints()).stream()
                .filter(task -> task.now().isEmpty())
                .anyMatch(task -> !task.before().orElseThrow().virtualIp().isEmpty());
    }

    /// Whether a task on a node that is up serves a virtual address.
    boolean isServed(NetworkTable table, String virtualIp) {
        return table.virtualIps().find(virtualIp).stream().anyMatch(task -> !isDown(task.node()));
    }

    /// Returns the published TCP ports that a task on a node that is up serves.
    Set<Long> servedPorts() {
        Set<Long> served = new TreeSet<>();
        for (Backend task : known.backends().values()) {
            if (task.node().filter(this::isDown).isEmpty()) {
                tcp(task.published()).forEach(port -> served.add(port.publishedPort()));
            }
        }
        return served;
    }

    static Stream<PortConfig> tcp(List<PortConfig> ports) {
        return ports.stream().filter(port -> port.protocolOrTcp().equals("tcp"));
    }

    /// Returns a key for each suspect node, and for each virtual address or port at which one of
    /// its tasks has been replaced. A new key means that more connections may have to be ended.
    public Set<String> suspicions() {
        Set<String> keys = new TreeSet<>();
        suspects().forEach(id -> keys.add(id.text()));
        if (keys.isEmpty()) {
            return keys;
        }
        for (NetworkTable table : known.networks().values()) {
            table.places().select(task -> isSuspect(task.node())).stream()
                    .filter(task -> !task.running() && isServed(table, task.virtualIp()))
                    .forEach(task -> keys.add(task.task() + " " + task.virtualIp()));
        }
        List<Backend> stranded = withdrawn.values().stream()
                .filter(task -> task.node().filter(this::isSuspect).isPresent()).toList();
        Set<Long> served = stranded.isEmpty() ? new TreeSet<>() : servedPorts();
        for (Backend task : stranded) {
            tcp(task.published()).map(PortConfig::publishedPort).filter(served::contains)
                    .forEach(port -> keys.add(task.task() + " " + port));
        }
        return keys;
    }
}
