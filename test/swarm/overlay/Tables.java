package swarm.overlay;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import swarm.model.Network;
import swarm.model.NetworkEndpoint;
import swarm.model.NodeId;
import swarm.model.TaskId;

/// Networks and tasks for the tests of this package. The tasks of host 1 are local.
final class Tables {
    private Tables() { }

    /// Returns a running task of the service `web` with the alias `www`.
    static NetworkEndpoint web(int task, String address, int host, String virtualIp) {
        return new NetworkEndpoint(new TaskId("t" + task), address, new NodeId("n" + host),
                "10.77.0." + host, List.of("web." + task + ".t" + task, "host" + task),
                List.of("web", "www"), virtualIp, List.of(), true, false, false);
    }

    static NetworkEndpoint stopping(NetworkEndpoint task) {
        return new NetworkEndpoint(task.task(), task.address(), task.node(), task.host(),
                task.names(), task.serviceNames(), task.virtualIp(), task.nameservers(), false,
                false, false);
    }

    static boolean local(NetworkEndpoint task) {
        return task.node().text().equals("n1");
    }

    static Optional<String> way(NetworkEndpoint task) {
        return Optional.of(task.host()).filter(_ -> !local(task));
    }

    static NetworkTable table(Network network, NetworkEndpoint... tasks) {
        return NetworkTable.of(network, Arrays.asList(tasks));
    }
}
