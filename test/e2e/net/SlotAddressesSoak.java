package e2e.net;

import static e2e.net.ConnectionLab.MANAGER;
import static e2e.net.ConnectionLab.WORKER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.DockerSwarm;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.upgrade.ReleasedJar;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import run.TestPaths;
import swarm.json.Json;

/// A slot with a volume keeps its address on real engines, and its peers reach each new task.
class SlotAddressesSoak {
    /// Far less than a neighbour or forwarding entry needs to expire, and enough for a busy host.
    private static final double REACHED_S = 8;
    /// Returns bytes on port 81, and the uptime of its start on port 82.
    private static final String SERVER =
            "read began rest </proc/uptime; nc -ll -p 81 -e cat & exec nc -ll -p 82 -e echo $began";
    /// Prints each answer of port 82 with the uptime of its arrival.
    private static final String PEER = "while sleep 0.1; do began=$(timeout 0.5 busybox nc %s 82) "
            + "&& echo $began $(cut -d' ' -f1 /proc/uptime); done";

    @Test void peersReachTheNextTaskAtOnceAndOldConnectionsAreReset() throws IOException {
        try (ConnectionLab lab = new ConnectionLab(ConnectionLab.Way.TUNNEL)) {
            lab.prepare();
            lab.traffic.create("near", WORKER, "--network back");
            createDb(lab.cluster.node(MANAGER));
            lab.traffic.awaitTasks(3);
            String address = address(lab.cluster.node(MANAGER));
            List<KeptClient> peers = List.of(
                    lab.start("far", lab.inApp(), PEER.formatted(address)),
                    lab.start("near", lab.traffic.in(WORKER, "near"), PEER.formatted(address)));
            awaitTask(peers, 1);
            lab.swarm("service update -d --force db");
            awaitTask(peers, 2);
            killDb(lab);
            awaitTask(peers, 3);
            lab.stopClients();

            for (String to : List.of(address, lab.virtualIp("db"))) {
                lab.start(to, lab.inApp(), "exec " + TrafficLab.PEER + "keep " + to + " 81");
            }
            lab.awaitAnswers();
            lab.causeSweep();
            lab.assertConnected("after a sweep");
            // The clients must not learn of the end from the old task.
            lab.cluster.net().sh(WORKER, "iptables -w -I OUTPUT -p udp --dport 4789 -j DROP");
            String old = lab.running("db").toString();
            killDb(lab);
            Lab.await("a new task runs", () -> !List.of(old, "{}")
                    .contains(lab.running("db").toString()));
            lab.cluster.net().sh(WORKER, "iptables -w -D OUTPUT -p udp --dport 4789 -j DROP");
            lab.awaitAnswers();
        }
    }

    @Test void taskOfTheLastReleaseKeepsItsAddressInAnUpgradeAndARestore() throws IOException {
        String released = ReleasedJar.of(ReleasedJar.LAST);
        try (DockerSwarm hosts = DockerSwarm.unformed(1, DockerSwarm.USUAL_ENGINE);
                Lab other = Lab.ofContainers(hosts.host(0));
                Lab home = Lab.ofContainers(hosts.host(1))) {
            start(hosts, other, 0, released);
            start(hosts, home, 1, released);
            other.swarm("init", "--advertise-addr", hosts.net().address(0),
                    "--dispatcher-heartbeat", "20s").ok();
            home.swarm("join", "--token", other.swarm("join-token", "-q", "manager").ok().text(),
                    hosts.net().address(0)).ok();
            home.docker("network", "create", "-d", "overlay", "back").ok();
            createDb(home);
            String first = address(home);

            start(hosts, other, 0, TestPaths.jar());
            while (!leads(other)) {
                start(hosts, home, 1, released);
            }
            home.swarm("service", "update", "-q", "--force", "db").ok();
            assertEquals(first, address(home), "beside a manager of the last release");

            start(hosts, home, 1, TestPaths.jar());
            leads(home);
            Path backup = home.dir().resolve("saved");
            home.shell("echo word | swarm backup " + backup).ok();
            other.kill();
            home.kill();
            TempDirectory.remove(home.state());
            start(hosts, home, 1, TestPaths.jar());
            home.shell("echo word | swarm restore --advertise-addr %s %s"
                    .formatted(hosts.net().address(1), backup)).ok();
            home.swarm("node", "rm", "-f", "node1").ok();
            assertEquals(first, address(home), "from the backup");
        }
    }

    /// Starts a host's daemon from a jar, in place of the one that runs.
    private static void start(DockerSwarm hosts, Lab daemon, int host, String jar)
            throws IOException {
        if (daemon.answers()) {
            daemon.stop();
        }
        daemon.install(jar);
        daemon.start(hosts.net().on(host), "--hostname", "node" + (host + 1));
    }

    /// Waits for a leader, and returns whether it is this manager.
    private static boolean leads(Lab manager) throws IOException {
        String[] list = {"node", "ls", "--format", "{{.Self}} {{.ManagerStatus}}"};
        Lab.await("a manager leads", () -> manager.docker(list).out().contains("Leader"));
        return manager.docker(list).out().contains("true Leader");
    }

    private static void createDb(Lab manager) throws IOException {
        manager.docker("service", "create", "-d", "--no-resolve-image", "--init", "--name", "db",
                "--network", "back", "--mount", "src=rows,dst=/d", "--restart-delay", "1s",
                "--constraint", "node.hostname==node2", "busybox:lab", "sh", "-c", SERVER).ok();
    }

    private static void killDb(ConnectionLab lab) throws IOException {
        lab.cluster.engine(WORKER).docker("kill", lab.cluster.engine(WORKER).container("db")).ok();
    }

    /// Waits until a task of `db` runs on a present node and should, and returns its address.
    private static String address(Lab manager) throws IOException {
        Lab.await("db runs", () -> running(manager).isPresent());
        return running(manager).orElseThrow().arr("NetworksAttachments").getFirst().asObj()
                .arr("Addresses").getFirst().text().replaceAll("\"|/.*", "");
    }

    private static Optional<Json.Obj> running(Lab manager) throws IOException {
        try (ApiClient client = new ApiClient(manager.host())) {
            List<String> nodes =
                    client.list("/nodes").stream().map(node -> node.str("ID")).toList();
            return client.list("/tasks").stream()
                    .filter(task -> !task.obj("Spec").obj("ContainerSpec").arr("Mounts").isEmpty())
                    .filter(task -> task.str("DesiredState").equals("running")
                            && task.obj("Status").str("State").equals("running"))
                    .filter(task -> nodes.contains(task.str("NodeID"))).findFirst();
        }
    }

    /// Waits until each peer has had answers from this many tasks, and checks when the last began.
    private static void awaitTask(List<KeptClient> peers, int count) throws IOException {
        for (KeptClient peer : peers) {
            Lab.await(peer.log().getFileName() + " reaches task " + count,
                    () -> starts(peer).size() == count);
            String began = starts(peer).getLast();
            String first = peer.answers().stream().filter(line -> line.startsWith(began + " "))
                    .findFirst().orElseThrow();
            double tookS = Double.parseDouble(first.split(" ")[1]) - Double.parseDouble(began);
            assertTrue(count == 1 || tookS < REACHED_S, tookS + " s after the task's start");
        }
    }

    private static List<String> starts(KeptClient peer) throws IOException {
        return peer.answers().stream().filter(line -> line.contains(" "))
                .map(line -> line.split(" ")[0]).distinct().toList();
    }
}
