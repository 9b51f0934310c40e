package swarm.net.kernel;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.TaskId;
import swarm.core.routes.NetworkTable;

/// Networks and tasks for the tests of this package. The tasks of host 1 are local.
public final class Tables {
    private Tables() { }

    /// Returns a running task of the service `web` with the alias `www`.
    public static NetworkEndpoint web(int task, String address, int host, String virtualIp) {
        return new NetworkEndpoint(new TaskId("t" + task), address, new NodeId("n" + host),
                "10.77.0." + host, List.of("web." + task + ".t" + task, "host" + task),
                List.of("web", "www"), virtualIp, List.of(), true, false, false);
    }

    public static NetworkEndpoint stopping(NetworkEndpoint task) {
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

    public static NetworkTable table(Network network, NetworkEndpoint... tasks) {
        return NetworkTable.of(network, Arrays.asList(tasks));
    }
}
