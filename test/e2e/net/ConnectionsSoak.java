package e2e.net;

import static e2e.net.ConnectionLab.MANAGER;
import static e2e.net.ConnectionLab.WORKER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Connections last as long as their task, on each way to it, and no longer.
class ConnectionsSoak {
    private static final int ENTRIES = 100_000;
    /// The entries take about 20 MiB as the kernel sends them.
    private static final long GROWTH_KB_MAX = 16 << 10;

    @Test void throughTheTunnel() throws IOException {
        play(ConnectionLab.Way.TUNNEL);
    }

    @Test void throughTheProxy() throws IOException {
        play(ConnectionLab.Way.PROXY);
    }

    @Test void byTheDirectWay() throws IOException {
        play(ConnectionLab.Way.DIRECT);
    }

    private static void play(ConnectionLab.Way way) throws IOException {
        try (ConnectionLab lab = new ConnectionLab(way)) {
            lab.prepare();
            lab.createDb("--mount src=rows,dst=/rows --stop-grace-period 10m");
            lab.startClients("pinned");
            lab.start("on-its-host", lab.traffic.client, "exec " + TrafficLab.PEER + "keep "
                    + lab.cluster.net().address(WORKER) + " 8081");
            lab.awaitAnswers();
            surviveCable(lab);
            if (way != ConnectionLab.Way.PROXY) {
                surviveLostQuorum(lab);
            }
            surviveScalingAndGracePeriod(lab);

            lab.stopClients();
            lab.swarm("service rm db");
            lab.killContainers();
            lab.setAvailability(MANAGER, "pause");
            lab.createDb("");
            lab.startClients("movable");
            lab.awaitAnswers();
            lab.loseDaemonAndThenHost();
        }
    }

    private static void surviveCable(ConnectionLab lab) throws IOException {
        lab.cluster.net().unplug(WORKER);
        lab.awaitWorker("down");
        lab.causeSweep();
        Lab.pause(Duration.ofSeconds(3));
        lab.cluster.net().plugIn(WORKER);
        lab.assertConnected("after the cable of a pinned task was pulled");
        lab.awaitWorker("ready");
    }

    /// The proxy's connections end with its daemon.
    private static void surviveLostQuorum(ConnectionLab lab) throws IOException {
        lab.cluster.node(MANAGER).kill();
        lab.cluster.node(WORKER).stop();
        lab.cluster.start(WORKER);
        lab.assertConnected("without a manager");
        lab.cluster.start(MANAGER);
        lab.awaitWorker("ready");
        lab.assertConnected("after restarts of both daemons");
    }

    private static void surviveScalingAndGracePeriod(ConnectionLab lab) throws IOException {
        lab.swarm("service scale -d db=2");
        lab.awaitRunning("db", MANAGER);
        lab.causeSweep();
        lab.assertConnected("after scaling");
        lab.setAvailability(WORKER, "drain");
        lab.causeSweep();
        lab.assertConnected("in the grace period, while another task serves");
        lab.swarm("service scale -d db=0");
        lab.causeSweep();
        lab.assertConnected("in the grace period of the last task");
        lab.setAvailability(WORKER, "active");
    }

    @Test void clientsLeaveARemovedServiceWhoseHostIsLost() throws IOException {
        try (ConnectionLab lab = new ConnectionLab(ConnectionLab.Way.TUNNEL)) {
            lab.prepare();
            lab.cluster.node(MANAGER).swarm("service", "create", "-d", "--no-resolve-image",
                    "--name=db", "--network=back", "-p8081:81", "busybox:lab", "nc", "-ll", "-p81",
                    "-e", "sh", "-c", "while echo up; do sleep 0.3; done").ok();
            lab.awaitRunning("db", WORKER);
            String follow = "exec " + TrafficLab.PEER + "follow ";
            lab.start("vip", lab.inApp(), follow + lab.virtualIp("db") + " 81 up listener");
            lab.start("port", lab.traffic.client,
                    follow + lab.cluster.net().address(MANAGER) + " 8081 up listener");
            lab.awaitAnswers();
            lab.cluster.net().unplug(WORKER);
            lab.awaitWorker("down");
            lab.swarm("service rm db");
            for (KeptClient client : lab.clients) {
                client.awaitEnd();
            }
        }
    }

    /// With the policy ACCEPT, each datagram renews its entry although the container is gone.
    @Test void steadyUdpStreamReachesTheSuccessorOfACrashedTask() throws IOException {
        try (ConnectionLab lab = new ConnectionLab(ConnectionLab.Way.TUNNEL)) {
            lab.prepare();
            lab.cluster.net().sh(WORKER, "iptables -w -P FORWARD ACCEPT");
            lab.createDb("-p 514:514/udp");
            String stream = "exec " + TrafficLab.PEER + "stream ";
            lab.start("vip", lab.inApp(), stream + lab.virtualIp("db") + " 514");
            for (int host : List.of(MANAGER, WORKER)) {
                lab.start("port-" + host, lab.traffic.client,
                        stream + lab.cluster.net().address(host) + " 514");
            }
            for (int task = 0; task < 3; task++) {
                lab.awaitRunning("db", WORKER);
                Set<String> running = lab.running("db").keySet();
                Process server = lab.traffic.start(lab.traffic.in(WORKER, "db"), "serve 514");
                lab.awaitAnswers();
                server.destroyForcibly();
                lab.killContainers();
                Lab.await("it has ended", () -> !lab.running("db").keySet().equals(running));
            }
        }
    }

    @Test void largeTableCostsNoRequestAndNoMemory() throws IOException {
        try (ConnectionLab lab = new ConnectionLab(ConnectionLab.Way.TUNNEL)) {
            lab.prepare();
            lab.cluster.unhurried();
            lab.createDb("");
            lab.traffic.create("web", WORKER, "--network back -p 8080:80 --update-order "
                    + "start-first --health-cmd true --health-interval 1s");
            lab.traffic.awaitTasks(3);
            String update = "service update -q --force --no-resolve-image web";
            lab.swarm(update);
            lab.cluster.net().sh(MANAGER,
                    "echo 3600 >/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_syn_sent");
            TestNetwork.sh(lab.traffic.in(WORKER, "web"),
                    "iptables -A INPUT -p tcp --dport 1024: -j DROP").ok();
            TestNetwork.sh(lab.inApp(),
                    TrafficLab.PEER + "fill " + lab.virtualIp("web") + " " + ENTRIES).ok();
            assertTrue(entries(lab) >= ENTRIES);

            long beforeKb = residentKb(lab);
            Process load = lab.traffic.start(lab.traffic.client, "load 8080 10.77.0.1 10.77.0.2");
            lab.swarm(update);
            Lab.await("the old task's entries are deleted", () -> entries(lab) < ENTRIES / 20);
            assertEquals("[]", TrafficLab.failures(load));
            long grownKb = residentKb(lab) - beforeKb;
            assertTrue(grownKb < GROWTH_KB_MAX, grownKb + " KiB more");
        }
    }

    private static long entries(ConnectionLab lab) throws IOException {
        return Long.parseLong(
                lab.cluster.net().sh(MANAGER, "cat /proc/sys/net/netfilter/nf_conntrack_count"));
    }

    private static long residentKb(ConnectionLab lab) throws IOException {
        return Long.parseLong(CommandResult.run("ps", "-o", "rss=", "-p",
                "" + lab.cluster.node(MANAGER).pid()).ok().text().strip());
    }
}
