package e2e.cluster;

import static e2e.cluster.JoinSlow.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/// The joins of a manager that only some of the others can reach, of a node with a wrong clock, and
/// through a server that cannot admit it. Two `init`s at once.
class JoinSoak {
    @Test
    void managerMustBeReachedByEveryOtherManager() throws IOException {
        try (TestCluster cluster = TestCluster.onHosts(3, 1)) {
            String token = cluster.token("manager");
            cluster.node(3).swarm("leave").ok();
            int follower = (cluster.leader(0).orElseThrow() + 1) % 3;
            cluster.net().dropBetween(follower, 3);
            refused(cluster.join(3, token), "a manager must be reached by the others, and this one "
                    + "is not: from the manager at " + cluster.address(follower)
                    + ": not at 10.77.0.4:2377: no answer from 10.77.0.4:2377");
            cluster.awaitStates(() -> new TreeMap<>(Map.of(3, "down")));
            cluster.net().heal(follower);
            cluster.join(3, token).ok();
            cluster.awaitStates(TreeMap::new);
            assertEquals(4, cluster.list(0, "/nodes").size());
        }
    }

    @Test
    void nodeJoinsAgainAfterItsClockWasSetBack() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1)) {
            cluster.node(1).swarm("leave").ok();
            cluster.node(1).stop();
            cluster.start(1, ClockSoak.withClock("FAKETIME=-20m"));
            cluster.join(1, cluster.token("worker")).ok();
            cluster.awaitStates(TreeMap::new);
            cluster.node(1).swarm("leave").ok();
            cluster.join(1, cluster.token("manager")).ok();
            cluster.awaitStates(TreeMap::new);
        }
    }

    @Test
    void joinReportsAServerThatRefusesIt() throws IOException {
        try (TestCluster cluster = TestCluster.of(2, 2);
                ServerSocket garbage = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
            String token = cluster.token("worker");
            cluster.node(2).swarm("leave").ok();
            Thread.ofVirtual().start(() -> babble(garbage));
            String there = "127.0.0.1:" + garbage.getLocalPort();
            refused(cluster.node(2).swarm("join", "--token", token, there),
                    there + " is not a swarm port: something else answers there");
            cluster.node(1).kill();
            Lab.await("no leader is known", () -> cluster.leader(0).isEmpty());
            refused(cluster.join(2, token), "the swarm has no leader now");
            refused(cluster.join(3, token), "cannot bring this node back into its swarm: the swarm "
                    + "has no leader now");
            cluster.start(1);
            Lab.await("there is one again", () -> cluster.leader(0).isPresent());
            cluster.join(2, token).ok();
            cluster.awaitStates(TreeMap::new);
            assertEquals(4, cluster.list(0, "/nodes").size());
        }
    }

    private static void babble(ServerSocket port) {
        while (!port.isClosed()) {
            try (Socket socket = port.accept()) {
                socket.getOutputStream().write("220 mail ready\r\n".repeat(9)
                        .getBytes(StandardCharsets.US_ASCII));
            } catch (IOException over) {
                continue;
            }
        }
    }

    @Test
    void secondOfTwoConcurrentInitsIsRefused() throws Exception {
        try (Lab lab = Lab.ofProcesses()) {
            String here = "127.0.0.1:" + Lab.freePort();
            Callable<CommandResult> init = () ->
                    lab.swarm("init", "--advertise-addr", here, "--listen-addr", here);
            try (ExecutorService both = Executors.newVirtualThreadPerTaskExecutor()) {
                Future<CommandResult> other = both.submit(init);
                CommandResult one = init.call();
                CommandResult loser = one.status() == 0 ? other.get() : one;
                assertEquals(1, one.status() + other.get().status(), one.err() + loser.err());
                refused(loser, "This node is already part of a swarm");
            }
        }
    }
}
