package e2e.net;

import static e2e.net.ConnectionLab.MANAGER;
import static e2e.net.ConnectionLab.WORKER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import run.TestPaths;
import swarm.runtime.Time;

/// Clients of every kind and on every way to a task on the worker, which greets each connection
/// and then stays silent. They have no timeouts, and connect again after an error.
final class GreetedClients implements AutoCloseable {
    /// The time from the successor's start in which every client works again.
    private static final long PROMISED_MS = 5_000;
    private static final List<String> ROLES = List.of("sender", "waiter", "listener", "prober");
    private static final String MANAGER_V6 = "fd00:77::1";
    /// The flags that give a task `peer.py`. The `nc` of busybox drops some of so many clients.
    private static final String PYTHON = Stream.of("/usr", "/lib", "/lib64", "" + TestPaths.dir())
            .filter(dir -> Files.exists(Path.of(dir)))
            .map("--mount type=bind,src=%1$s,dst=%1$s,readonly "::formatted)
            .collect(Collectors.joining());

    private final ConnectionLab lab;
    private final List<KeptClient> clients = new ArrayList<>();
    private final Set<String> firstTask;

    /// Creates the service with these flags, and waits until each client is greeted.
    GreetedClients(ConnectionLab lab, String flags) throws IOException {
        this.lab = lab;
        admit(WORKER);
        lab.swarm("service create -d --no-resolve-image --name greeter --network back -p 8082:81 "
                + "--constraint node.labels.greet==yes " + PYTHON + flags + " busybox:lab "
                + TrafficLab.PEER + "welcome 81");
        lab.awaitRunning("greeter", WORKER);
        firstTask = lab.running("greeter").keySet();

        lab.cluster.net().sh(MANAGER, "ip addr replace " + MANAGER_V6 + "/64 dev eth0 nodad");
        TestNetwork.sh(lab.traffic.client, "ip addr replace fd00:77::200/64 dev eth0 nodad").ok();
        String port = lab.cluster.net().address(MANAGER) + " 8082";
        if (lab.way != ConnectionLab.Way.DIRECT) {
            start("vip", lab.inApp(), lab.virtualIp("greeter") + " 81");
        }
        start("port", lab.traffic.client, port);
        start("ipv6", lab.traffic.client, MANAGER_V6 + " 8082");
        start("container", lab.inApp(), port);
        start("loopback", lab.cluster.net().on(MANAGER), "127.0.0.1 8082");
        awaitLines(List.of("hello"));
    }

    private void start(String way, List<String> on, String to) throws IOException {
        for (String role : ROLES) {
            clients.add(KeptClient.start(on, "exec " + TrafficLab.PEER + "stay " + to + " " + role,
                    lab.cluster.node(MANAGER).dir().resolve(role + "-by-" + way)));
        }
    }

    /// Lets the service run on a host.
    void admit(int host) throws IOException {
        lab.swarm("node update --label-add greet=yes " + lab.cluster.id(host));
    }

    void assertConnected() throws IOException {
        for (KeptClient client : clients) {
            assertEquals(List.of("hello"), client.answers(), "" + client.log().getFileName());
        }
    }

    /// Waits until the manager shows another task running, and asserts that all reach it in time.
    void assertSuccessorGreets() throws IOException {
        Lab.await("a successor runs",
                () -> !firstTask.containsAll(lab.running("greeter").keySet()));
        long start = Time.now();
        awaitLines(List.of("hello", "ended", "hello"));
        long tookMs = Time.now() - start;
        System.out.println("all clients work " + tookMs + " ms after the successor's start");
        assertTrue(tookMs <= PROMISED_MS, tookMs + " ms after the successor's start");
    }

    private void awaitLines(List<String> lines) throws IOException {
        for (KeptClient client : clients) {
            Lab.await(client.log().getFileName() + " prints " + lines,
                    () -> client.answers().size() >= lines.size());
            assertEquals(lines, client.answers(), "" + client.log().getFileName());
        }
    }

    @Override public void close() {
        clients.forEach(KeptClient::close);
    }
}
