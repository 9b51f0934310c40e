package e2e.net;

import e2e.CommandResult;
import e2e.TestEngine;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import sim.TestObjects;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.TaskId;
import swarm.core.routes.NetworkTable;
import swarm.core.routes.RouteTables;
import swarm.net.kernel.Overlay;

/// An [Overlay] in the test's JVM, and the bridges of two networks in place of an engine.
abstract class KernelBridges {
    static final long PORT = 4_789;
    static final NodeId NODE = new NodeId("n1");

    final Network front = TestObjects.network("front", 1, false);
    final Network back = TestObjects.network("back", 2, false);
    Overlay overlay = overlay();

    static Overlay overlay() {
        return new Overlay(Optional.empty(), () -> Set.of("8082/udp"),
                _ -> { }, _ -> { }, _ -> { });
    }

    @BeforeEach void makeBridges() throws IOException {
        TestEngine.need("own".equals(System.getenv("SWARM_TEST_WORLD"))
                && Overlay.missing().isEmpty(), "a network of its own, and " + Overlay.missing());
        run("echo 1 >/proc/sys/net/ipv4/ip_forward");
        for (Network network : List.of(front, back)) {
            run("ip link add " + network.bridge() + " type bridge; ip addr add "
                    + network.gateway() + "/24 dev " + network.bridge() + "; ip link set "
                    + network.bridge() + " up");
        }
    }

    @AfterEach void clean() throws IOException, InterruptedException {
        set(List.of());
        overlay.awaitApplied();
        overlay.close();
        run("ip link del br-vx4097; ip link del br-vx4098; true");
    }

    void set(List<NetworkTable> tables) {
        overlay.set(RouteTables.of(NODE, PORT, true, tables), () -> { });
    }

    static String run(String script) throws IOException {
        return CommandResult.run(Map.of(), List.of("sh", "-c", script)).ok().text();
    }

    /// Has two tasks on each network, one of them on another host.
    void apply(Network... networks) throws InterruptedException {
        set(Stream.of(networks).map(network -> NetworkTable.of(network,
                List.of(task(network, 1, 11, 1), task(network, 2, 12, 2)))).toList());
        overlay.awaitApplied();
    }

    void applyFront(NetworkEndpoint... tasks) throws InterruptedException {
        set(List.of(NetworkTable.of(front, List.of(tasks))));
        overlay.awaitApplied();
    }

    static NetworkEndpoint task(Network network, int number, int address, int host) {
        return new NetworkEndpoint(new TaskId("t" + number), network.subnet().address(address),
                new NodeId("n" + host), "10.77.0." + host, List.of("web." + number),
                List.of("web"), network.subnet().address(2), List.of(), true, false, false);
    }

    /// Whether packets find the task on the other host, and those for the service find its tasks.
    static boolean works(String number) throws IOException {
        return run("bridge fdb show dev vx" + number).contains("dst 10.77.0.2")
                && run("iptables -t nat -S PREROUTING").contains("-j SWARM-" + number)
                && run("iptables -t nat -S SWARM-" + number).contains("-d 10.0.");
    }
}
