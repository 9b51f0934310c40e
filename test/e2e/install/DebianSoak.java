package e2e.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import e2e.TestNetwork;
import e2e.examples.Document;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// The installation of swarm(1) on Debian 13, and the commands of swarm-net(7) for other software.
/// The commands are read from the pages. The software is installed on one host, which is then
/// copied. The client is the default router of both.
///
/// The second host becomes a worker, and the tests change its software. Beside the README's stack
/// it runs `inner` on the stack's network, and `plain` without a network and with the port 8081.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DebianSoak {
    private static final String CLIENT = "10.77.0.200";
    private static final String INSTALL = "apt-get install -y --no-install-recommends ";

    private static Path dir;
    private static TestNetwork net;
    private static List<String> client;
    private static DebianHost first;
    private static DebianHost second;

    @BeforeAll static void installAsTheManualSays() throws IOException {
        TestEngine.need(DebianHost.isFetched(), "this needs `sh test/e2e/debian.sh fetch`");
        dir = TempDirectory.make("swd");
        net = TestNetwork.of(2);
        client = net.addStranger(CLIENT);
        first = new DebianHost(net, 0, dir.resolve("1"));
        second = new DebianHost(net, 1, dir.resolve("2"));
        first.installFromClone();
        first.stop();
        first.copyTo(second);
        for (DebianHost host : List.of(first, second)) {
            net.sh(host.number(), "ip route add default via " + CLIENT);
            host.start();
        }
        first.sh("swarm init --advertise-addr " + first.address());
        second.sh(first.sh("swarm join-token manager | grep 'swarm join'"));
        first.sh("swarm update --dispatcher-heartbeat 10s");
        second.run("swarm stack deploy -c swarm/examples/stack.yml demo");
        first.sh("swarm node demote node2");
        String create = "swarm service create -d --no-resolve-image --stop-grace-period 1s "
                + "--constraint node.hostname==node2 --restart-delay 1s --name ";
        first.sh(create + "inner --network demo_back busybox sleep 1d\n" + create
                + "plain -p 8081:80 busybox sh -c 'hostname > /index.html; httpd -f -h /'");
        awaitHealth();
        awaitStatus("no problems");
    }

    @AfterAll static void powerOff() throws IOException {
        if (second != null) {
            first.stop();
            second.stop();
            net.close();
            TempDirectory.remove(dir);
        }
    }

    /// Returns the example in a subsection of swarm-net(7).
    private static String manual(String title) throws IOException {
        return Document.examples(Document.section(Document.read("man/swarm-net.7.md"), title))
                .getFirst();
    }

    /// Requests a page that many times, and returns whether each request was answered.
    private static boolean answers(DebianHost host, int port, int times) throws IOException {
        return TestNetwork.sh(client, "for i in $(seq " + times + "); do timeout 3 busybox wget -q "
                + "-O - http://" + host.address() + ":" + port + "/ || exit; done").status() == 0;
    }

    private static boolean inTask(String service, String script) throws IOException {
        return second.run("docker exec $(docker ps -qf name=" + service + " | head -n 1) "
                + "timeout 9 sh -ec '" + script + "'").status() == 0;
    }

    private static String status() throws IOException {
        return first.run("swarm status").out().replaceAll("\\s+", " ");
    }

    /// Waits until ports, names and the way out work, and no node reports a problem.
    private static void awaitHealth() throws IOException {
        for (DebianHost host : List.of(first, second)) {
            Lab.await("the ports of " + host.address() + " answer",
                    () -> answers(host, 8080, 8) && answers(host, 8081, 1));
        }
        String out = "ping -c 1 " + CLIENT;
        Lab.await("a task on the default bridge reaches the outside", () -> inTask("plain", out));
        Lab.await("a task on the network reaches the outside and the others", () -> inTask("inner",
                out + "; for i in 1 2 3 4 5 6 7 8; do wget -q -O - http://web/; done"));
        Lab.await("no node has a problem", () -> first.sh("docker -H unix:///run/swarm.sock node "
                + "inspect node1 node2 -f '{{.Status.State}}{{.Status.Message}}'")
                .equals("ready\nready"));
    }

    private static void awaitStatus(String pattern) throws IOException {
        try {
            Lab.await("the status has " + pattern,
                    () -> Pattern.compile(pattern).matcher(status()).find());
        } catch (AssertionError late) {
            throw new AssertionError(late.getMessage() + ", but is: " + status(), late);
        }
    }

    @Order(1)
    @Test void portsAnswerThroughARestartOfNetworkd() throws IOException {
        second.write("/etc/systemd/network/eth0.network", "[Match]\nName=eth0\n[Network]\nAddress="
                + second.address() + "/24\nGateway=" + CLIENT);
        second.sh("systemctl start systemd-networkd systemd-networkd-wait-online");
        // At its first start it removes the host's address for a moment, and with it all routes.
        Lab.await("the routes are back", () -> second.sh("ip route show table all")
                .contains(" dev eth0 table 139"));
        String rules = "ip rule; ip route show table all | grep ' table 139'";
        String before = second.sh(rules);
        second.sh("kill -STOP $(cat /var/lib/swarm/lock); ip rule add pref 900 lookup 900");
        try {
            second.sh("systemctl restart systemd-networkd");
            Lab.await("it has deleted a rule", () -> !second.sh("ip rule").contains("900"));
            assertEquals(before, second.sh(rules));
            assertTrue(answers(first, 8081, 5));
        } finally {
            second.sh("kill -CONT $(cat /var/lib/swarm/lock)");
        }
    }

    @Order(2)
    @Test void swarmWorksBehindUfwAndBesideAVpnThatTakesAllTraffic() throws IOException {
        second.sh(INSTALL + "ufw wireguard-tools wireguard-go\n" + manual("ufw")
                + "\nufw allow 8081/tcp"
                + "\nufw --force enable");
        awaitHealth();
        second.write("/etc/wireguard/wg0.conf", "[Interface]\nAddress = 192.0.2.2/32\nPrivateKey = "
                + second.sh("wg genkey") + "\n[Peer]\nAllowedIPs = 0.0.0.0/0\nPublicKey = "
                + second.sh("wg genkey | wg pubkey") + "\nEndpoint = " + CLIENT + ":51820");
        second.sh("systemctl start wg-quick@wg0");
        awaitHealth();
        second.sh("systemctl stop wg-quick@wg0; ufw reload");
        awaitHealth();
        second.sh("ufw disable");
    }

    @Order(3)
    @Test void stockFileOfNftablesIsNamedAndTheManualsFileWorks() throws IOException {
        second.sh(INSTALL + "nftables; systemctl start nftables");
        awaitStatus("node2.* removed the engine's firewall rules.* `systemctl restart docker`");
        assertFalse(inTask("plain", "ping -c 1 -W 1 " + CLIENT));
        String task = second.sh("docker ps -qf name=plain");
        first.sh("swarm service update -d --force plain");
        Lab.await("the new task waits", () -> first.sh("swarm service ps --no-trunc plain")
                .contains("container engine not usable"));
        assertEquals(task, second.sh("docker ps -qf name=plain"));
        second.write("/etc/nftables.conf", manual("nftables").replace("8080", "8080, 8081"));
        second.sh("systemctl restart docker; systemctl reload nftables");
        awaitHealth();
    }

    @Order(4)
    @Test void rulesOfNftInTheTablesOfIptablesHideNothing() throws IOException {
        String jumps = "nft list table ip nat | grep -o 'jump SWARM[^ ]*' | sort";
        String before = second.sh(jumps);
        second.sh("nft add rule ip nat POSTROUTING ip saddr '{198.51.100.1, 198.51.100.9}' "
                + "masquerade; iptables -t nat -F SWARM-NODE; systemctl restart swarm");
        Lab.await("the rules are repaired, each once", () -> second.sh(jumps).equals(before));
        awaitHealth();
        assertEquals(before, second.sh(jumps));
    }

    @Order(5)
    @Test void lateFirewalldIsNamedAndTheManualsCommandsWork() throws IOException {
        second.sh("systemctl stop nftables; systemctl restart docker\n" + INSTALL + "firewalld\n"
                + "systemctl start firewalld; firewall-cmd --add-port=2377/tcp");
        awaitStatus("node2.* firewalld has started after the engine.* `systemctl restart docker`");
        second.sh("firewall-cmd --permanent --add-port=8081/tcp\n" + manual("firewalld"));
        awaitHealth();
        second.sh("firewall-cmd --reload");
        awaitHealth();
    }

    @Order(6)
    @Test void hostReturnsFromARebootWithDockersSocket() throws IOException {
        String dropIn = "/etc/systemd/system/docker.service.d/10-machine.conf";
        second.write(dropIn, "[Service]\nExecStart=\n"
                + "ExecStart=/usr/sbin/dockerd -H unix:///var/run/docker.sock");
        assertTrue(second.run("systemctl daemon-reload; swarm docker-socket on").err()
                .contains("the engine opens /run/docker.sock itself"));
        second.sh("rm " + dropIn + "; systemctl daemon-reload; swarm docker-socket on");
        second.reboot();
        awaitHealth();
        assertEquals("active", second.sh("docker info --format {{.Swarm.LocalNodeState}}"));
    }

    @Order(7)
    @Test void podmanIsRefusedByName() throws IOException {
        first.sh(INSTALL + "podman; systemctl start podman.socket");
        String other = "DOCKER_HOST=unix:///run/podman/podman.sock swarm --data-dir /tmp/other "
                + "--host unix:///tmp/other.sock ";
        CommandResult init = first.run(other + "init --advertise-addr 127.0.0.1:12377 "
                + "--listen-addr 127.0.0.1:12377");
        first.run(other + "daemon --stop");
        assertTrue(init.err().contains("is Podman"), init.out() + init.err());
    }
}
