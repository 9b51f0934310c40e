package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Two hosts for clients that keep their connections. The manager runs `app` on the network `back`,
/// and is paused, so further tasks go to the worker.
final class ConnectionLab implements AutoCloseable {
    static final int MANAGER = 0;
    static final int WORKER = 1;
    /// A client of `db` needs three seconds for these, which is longer than a sweep with its probe.
    private static final int SURVIVED_ANSWERS = 30;

    final TrafficLab traffic;
    final TestCluster cluster;
    final List<KeptClient> clients = new ArrayList<>();
    final Way way;

    /// How the manager forwards published ports. For `DIRECT` the tunnels' port is closed.
    enum Way { TUNNEL, PROXY, DIRECT }

    ConnectionLab(Way way) throws IOException {
        this.way = way;
        cluster = TestCluster.onEngines(1, 1);
        traffic = new TrafficLab(cluster);
    }

    void prepare() throws IOException {
        cluster.heartbeat("3s");
        if (way == Way.PROXY) {
            swarm("update --port-forwarding proxy");
        } else if (way == Way.DIRECT) {
            cluster.net().sh(WORKER,
                    "iptables -w -t raw -I PREROUTING -p udp --dport 4789 -j DROP");
        }
        traffic.docker("network create -d overlay --attachable back").ok();
        traffic.create("app", MANAGER, "--network back");
        traffic.awaitTasks(1);
        setAvailability(MANAGER, "pause");
    }

    String swarm(String words) throws IOException {
        return cluster.node(MANAGER).swarm(words.split(" +")).ok().text();
    }

    void setAvailability(int host, String availability) throws IOException {
        swarm("node update --availability " + availability + " " + cluster.id(host));
    }

    /// Returns the prefix that runs a program in the network of `app`.
    List<String> inApp() throws IOException {
        return traffic.in(MANAGER, "app");
    }

    String virtualIp(String service) throws IOException {
        return traffic.docker("service inspect -f {{range.Endpoint.VirtualIPs}}{{.Addr}}{{end}} "
                + service).ok().text().split("/")[0];
    }

    /// Creates `db`, which returns the bytes that it gets on port 81, and ignores SIGTERM.
    void createDb(String flags) throws IOException {
        swarm("service create -d --no-resolve-image --name db --network back -p 8081:81 "
                + "--restart-delay 1s " + flags + " busybox:lab nc -ll -p 81 -e cat");
    }

    KeptClient start(String name, List<String> on, String script) throws IOException {
        clients.add(KeptClient.start(on, script, cluster.node(MANAGER).dir().resolve(name)));
        return clients.getLast();
    }

    /// Starts clients of `db` at its virtual address and at the manager's port.
    void startClients(String name) throws IOException {
        String keep = "exec " + TrafficLab.PEER + "keep ";
        if (way != Way.DIRECT) {
            start(name + "-vip", inApp(), keep + virtualIp("db") + " 81");
        }
        start(name + "-port", traffic.client, keep + cluster.net().address(MANAGER) + " 8081");
    }

    /// Two answers, because one may have been on its way.
    void awaitAnswers() throws IOException {
        KeptClient.awaitAnswers(clients, 2);
    }

    /// Asserts that all clients of `db` continue on their first connections.
    void assertConnected(String when) throws IOException {
        KeptClient.awaitAnswers(clients, SURVIVED_ANSWERS);
        for (KeptClient client : clients) {
            assertEquals(1, Set.copyOf(client.answers()).size(),
                    "connections of " + client.log().getFileName() + " " + when);
        }
    }

    /// Lets a task of another service end, so that the nodes look at all their connections.
    void causeSweep() throws IOException {
        setAvailability(MANAGER, "active");
        traffic.create("other", MANAGER, "--network back -p 8090:80");
        awaitRunning("other", MANAGER);
        swarm("service rm other");
        Lab.await("its task has ended", () -> cluster.engine(MANAGER)
                .docker("ps", "-aq", "--filter", "name=other.").ok().text().isEmpty());
    }

    /// Returns the tasks of a service that run and should: task id to node id.
    Map<String, String> running(String service) throws IOException {
        Map<String, String> tasks = cluster.runningTasks(MANAGER);
        tasks.keySet().retainAll(swarm("service ps -q --no-trunc " + service).lines().toList());
        return tasks;
    }

    void awaitRunning(String service, int host) throws IOException {
        Lab.await(service + " runs on host " + host,
                () -> running(service).containsValue(cluster.id(host)));
    }

    void awaitWorker(String state) throws IOException {
        cluster.awaitStates(() -> new TreeMap<>(Map.of(WORKER, state)));
    }

    void killContainers() throws IOException {
        TestEngine engine = cluster.engine(WORKER);
        for (String container : engine.docker("ps", "-q").ok().lines()) {
            engine.docker("kill", container).ok();
        }
    }

    /// The worker's daemon dies and `db` is replaced, but its old task still answers. Then the
    /// host is lost too. Another service on the worker gets its successor only after that.
    void loseDaemonAndThenHost() throws IOException {
        try (GreetedClients others = new GreetedClients(this, "")) {
            setAvailability(MANAGER, "active");
            cluster.node(WORKER).kill();
            awaitRunning("db", MANAGER);
            assertConnected("while only the daemon is away");
            cluster.net().unplug(WORKER);
            awaitAnswers();
            others.assertConnected();
            others.admit(MANAGER);
            others.assertSuccessorGreets();
        }
    }

    void stopClients() {
        clients.forEach(KeptClient::close);
        clients.clear();
    }

    @Override public void close() throws IOException {
        stopClients();
        traffic.close();
    }
}
