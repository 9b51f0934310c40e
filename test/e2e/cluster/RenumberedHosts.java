package e2e.cluster;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/// Daemons on hosts that can boot with other addresses. The heartbeat is the default.
abstract class RenumberedHosts {
    final List<Lab> nodes = new ArrayList<>();
    TestNetwork net;

    @AfterEach void close() throws IOException {
        for (Lab node : nodes) {
            node.close();
        }
        if (net != null) {
            net.close();
        }
    }

    /// Starts the daemons of this many hosts, and returns the first, which is a manager.
    Lab init(int hosts, String... flags) throws IOException {
        net = TestNetwork.of(hosts);
        for (int host = 0; host < hosts; host++) {
            nodes.add(Lab.ofProcesses());
            boot(host, net.address(host));
        }
        nodes.getFirst().swarm(Stream.concat(Stream.of("init"), Stream.of(flags))
                .toArray(String[]::new)).ok();
        return nodes.getFirst();
    }

    void boot(int host, String address) throws IOException {
        net.renumber(host, address);
        nodes.get(host).start(net.on(host), "--hostname", "node" + (host + 1));
    }

    CommandResult join(int host, String role, String... rest) throws IOException {
        List<String> words = new ArrayList<>(List.of("join", "--token",
                nodes.getFirst().swarm("join-token", "-q", role).ok().text()));
        words.addAll(List.of(rest));
        return nodes.get(host).swarm(words.toArray(String[]::new));
    }

    String status() throws IOException {
        return nodes.getFirst().swarm("status").out();
    }

    void awaitNode(int asked, String node, String format, String expected)
            throws IOException {
        Lab.await(node + " is at " + expected, () -> nodes.get(asked)
                .swarm("node", "inspect", "--format", format, node).text().equals(expected));
    }
}
