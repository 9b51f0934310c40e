package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Networks across three hosts, each with a Docker engine and a firewall that drops what it does
/// not know: `web` runs on all of them, `client` on the second, on an internal network that it
/// shares with `web`.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class OverlayHosts {
    static final int HOSTS = 3;
    static final int CLIENT = 1;

    static TestCluster cluster;

    @BeforeAll static void formSwarm() throws IOException {
        cluster = TestCluster.onEngines(1, 2);
        for (int host = 0; host < HOSTS; host++) {
            on(host, "iptables -A INPUT -i lo -j ACCEPT; iptables -A INPUT -p icmp -j ACCEPT; "
                    + "iptables -A INPUT -p tcp --dport 2377 -j ACCEPT; "
                    + "iptables -A INPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT; "
                    + "iptables -A INPUT -j DROP");
        }
        docker("network", "create", "-d", "overlay", "--attachable", "front").ok();
        docker("network", "create", "-d", "overlay", "--internal", "back").ok();
        create("web", "mkdir /www; hostname >/www/index.html; exec httpd -f -p 80 -h /www",
                "--network", "front", "--network", "name=back,alias=www", "--replicas", "3",
                "--update-order", "start-first", "--update-monitor", "100ms");
        create("client", "exec sleep 100000", "--init", "--network", "back", "--endpoint-mode",
                "dnsrr", "--constraint", "node.id==" + cluster.id(CLIENT));
        Lab.await("all tasks run", () -> cluster.runningTasks(0).size() == HOSTS + 1);
    }

    @AfterAll static void close() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    static CommandResult docker(String... args) throws IOException {
        return cluster.node(0).docker(args);
    }

    private static void create(String name, String script, String... flags) throws IOException {
        List<String> args = new ArrayList<>(List.of("service", "create", "-d", "--name", name,
                "--no-resolve-image", "--stop-grace-period", "1s"));
        args.addAll(List.of(flags));
        args.addAll(List.of("busybox:lab", "sh", "-c", script));
        docker(args.toArray(String[]::new)).ok();
    }

    /// Returns the last host on which the service runs. Faults move tasks, so no host has one for
    /// ever.
    static int host(String service) throws IOException {
        for (int host = HOSTS - 1; host > 0; host--) {
            if (runs(host, service)) {
                return host;
            }
        }
        return 0;
    }

    static boolean runs(int host, String service) throws IOException {
        return !cluster.engine(host).docker("ps", "-q", "--filter", "name=" + service + ".").ok()
                .text().isEmpty();
    }

    /// Runs a command in the service's container on a host.
    static CommandResult exec(int host, String service, String... args)
            throws IOException {
        List<String> command = new ArrayList<>(
                List.of("exec", cluster.engine(host).container(service)));
        command.addAll(List.of(args));
        return cluster.engine(host).docker(command.toArray(String[]::new));
    }

    static String on(int host, String command) throws IOException {
        List<String> args = new ArrayList<>(cluster.net().on(host));
        args.addAll(List.of("sh", "-c", command));
        return CommandResult.run(Map.of(), args).ok().text();
    }

    static List<String> overlays(Lab node) throws IOException {
        return node.docker("network", "ls", "--filter", "driver=overlay", "--format",
                "{{.Name}}").ok().lines();
    }

    /// Runs after the tests of each subclass.
    @Order(Integer.MAX_VALUE)
    @Test void nothingIsLeftOnTheHosts() throws IOException {
        int leaving = HOSTS - 1;
        Lab node = cluster.node(leaving);
        node.docker("run", "-d", "--name", "stays", "--network", "front", "busybox:lab", "sleep",
                "100000").ok();
        assertNotEquals("0\n0", left(leaving));
        node.docker("swarm", "leave").ok();
        assertEquals("0\n0", left(leaving), "the node has left the swarm");
        assertEquals("stays {}", node.docker("inspect", "--format",
                "{{.Name}} {{json .NetworkSettings.Networks}}", "stays").ok().text().substring(1));
        node.docker("rm", "-f", "stays").ok();
        docker("service", "rm", "web", "client").ok();
        Lab.await("no container is on the networks", () ->
                docker("network", "rm", "front").status() == 0);
        docker("network", "rm", "back").ok();
        for (int host = 0; host < HOSTS; host++) {
            int each = host;
            Lab.await("host " + host + " is clean", () -> left(each).equals("0\n0"));
        }
    }

    /// Returns how many rules and interfaces of networks a host has.
    private static String left(int host) throws IOException {
        return on(host, "iptables-save | grep -c SWARM; ip -o link | grep -c vx; true");
    }
}
