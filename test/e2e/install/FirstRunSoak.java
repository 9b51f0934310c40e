package e2e.install;

import static e2e.examples.ReadmeReader.session;
import static e2e.install.DebianHost.readme;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import e2e.TestNetwork;
import e2e.examples.ReadmeReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// A new user's first hour on three hosts with Debian 13: the README with the plain jar, the
/// example with ssh, and the lab. Each test continues with the hosts that the last one has left.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FirstRunSoak {
    private static final String SWARM = "java -jar swarm.jar ";
    private static final List<DebianHost> HOSTS = new ArrayList<>();

    private static Path dir;
    private static TestNetwork net;
    private static ReadmeReader reader;

    @BeforeAll static void startThreeHosts() throws IOException {
        TestEngine.need(DebianHost.isFetched(), "this needs `sh test/e2e/debian.sh fetch`");
        dir = TempDirectory.make("swf");
        net = TestNetwork.of(3);
        for (int host = 0; host < 3; host++) {
            HOSTS.add(new DebianHost(net, host, dir.resolve("" + host)));
        }
        node(1).installPackages();
        node(1).installSsh();
        node(1).sh("apt-get install -y --no-install-recommends busybox curl");
        node(1).stop();
        node(1).copyTo(node(2));
        node(1).copyTo(node(3));
        for (DebianHost host : HOSTS) {
            host.start();
        }
        reader = new ReadmeReader(node(1).address(), (host, typed) -> HOSTS.get(host).run(typed));
    }

    @AfterAll static void powerOff() throws IOException {
        for (DebianHost host : HOSTS) {
            host.stop();
        }
        if (net != null) {
            net.close();
            TempDirectory.remove(dir);
        }
    }

    @Order(1)
    @Test void readerFormsThreeHostsRebootsOneAndRetiresAnother() throws IOException {
        node(1).sh("cd swarm; " + readme("Once"));
        reader.type(session("Three hosts"));
        awaitStack(3);
        node(2).reboot();
        reader.type(session("After a reboot"));
        reader.type(session("Retire a host"));
        assertEquals("node1\nnode2", node(1).sh(SWARM + "node ls --format {{.Hostname}}"));
        assertEquals("", node(3).sh("docker ps -aq"));
        awaitStack(2);
    }

    @Order(2)
    @Test void workerIsRetiredWithoutDemote() throws IOException {
        node(3).sh(node(1).sh(SWARM + "join-token worker | grep -e --token"));
        reader.type(session("Retire a host").replaceFirst(".* demote .*\n", ""));
        assertEquals("node1\nnode2", node(1).sh(SWARM + "node ls --format {{.Hostname}}"));
    }

    @Order(3)
    @Test void unitTakesOverARunningNode() throws IOException {
        node(1).sh("cd swarm; " + readme("In the clone"));
        String containers = node(2).sh("docker ps -q");
        node(2).sh(readme("On each host"));
        assertEquals(node(2).sh("systemctl show --value -p MainPID swarm"),
                node(2).sh("cat /var/lib/swarm/lock"));
        Lab.await("no problem is shown", () -> node(2).run("swarm status --check").status() == 0);
        assertEquals(containers, node(2).sh("docker ps -q"));
    }

    @Order(4)
    @Test void sshExampleFormsTheSameSwarmTwiceAndRestartsItsDaemons() throws IOException {
        onAll(SWARM + "leave --force || true; " + SWARM + "daemon --stop; rm swarm.jar");
        String form = "swarm/examples/ssh.sh " + node(1).address() + " node1 node2 node3";
        String list = SWARM + "node ls -q -f role=manager";
        node(1).sh(form);
        String managers = node(1).sh(list);
        assertEquals(3, managers.lines().count());
        String settings = node(1).sh("curl -s --unix-socket /run/swarm.sock localhost/swarm");
        assertTrue(settings.contains("\"PinVolumes\":true"), "the volumes are not pinned");
        assertTrue(node(1).sh(form).startsWith("ID "));
        onAll(SWARM + "daemon --stop");
        node(1).sh(form);
        assertEquals(managers, node(3).sh(list));
    }

    /// Debian's busybox is linked dynamically. At first the engine has an image that does not run.
    @Order(5)
    @Test void labRunsTwiceForRootAndForAUser() throws IOException {
        node(2).stop();
        node(3).stop();
        node(1).sh(SWARM + "leave --force; " + SWARM + "daemon --stop\n" + """
                tar -C /usr -c bin/busybox | docker import - busybox:lab
                useradd -m ann; cp -a swarm ~ann; chown -R ann ~ann
                """);
        assertLabHas("root", "containers");
        assertLabHas("root", "containers");
        assertLabHas("ann", "plain processes");
        node(1).sh("usermod -aG docker ann; docker rmi busybox:lab");
        assertLabHas("ann", "containers");
    }

    private static void assertLabHas(String user, String tasks) throws IOException {
        String out = node(1).sh("su - " + user + " -c 'cd swarm && make lab && make lab-down'");
        assertTrue(out.contains("tasks are " + tasks), out);
    }

    private static DebianHost node(int number) {
        return HOSTS.get(number - 1);
    }

    private static void onAll(String script) throws IOException {
        for (DebianHost host : HOSTS) {
            host.sh(script);
        }
    }

    private static void awaitStack(int number) throws IOException {
        String fetch = "timeout 3 busybox wget -qO- " + node(number).address() + ":8080";
        Lab.await("the stack answers on node" + number, () -> node(1).run(fetch).status() == 0);
    }
}
