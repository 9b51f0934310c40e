package e2e.install;

import static e2e.examples.ReadmeReader.recipe;
import static e2e.examples.ReadmeReader.session;
import static e2e.install.DebianHost.readme;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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

/// A new user's first hour on three hosts with Debian 13: the README, the plain jar, the example
/// with ssh, and the lab. Each test continues with the hosts that the last one has left. Only node1
/// has make and a JDK.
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
        node(1).sh("apt-get install -y --no-install-recommends busybox curl sudo");
        node(1).stop();
        node(1).copyTo(node(2));
        node(1).copyTo(node(3));
        for (DebianHost host : HOSTS) {
            host.start();
        }
        node(1).installBuildTools();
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
        onAll(readme("On every host"));
        reader.type(session("Three hosts"));
        awaitStack(3);
        node(2).reboot();
        awaitStack(2);
        awaitNoProblem(2);
        reader.type(recipe(ReadmeReader.RETIRE));
        assertEquals("node1\nnode2", node(1).sh("swarm node ls --format {{.Hostname}}"));
        assertEquals("", node(3).sh("docker ps -aq; find /usr/local -name '*swarm*'"));
        awaitStack(2);
    }

    @Order(2)
    @Test void workerWithThePlainJarIsWarnedAndRetiredWithoutDemote() throws IOException {
        String join = SWARM + "join " + node(1).address() + " --token "
                + node(1).sh("swarm join-token -q worker");
        assertEquals("Warning: this node will not start at boot. Run `java -jar swarm.jar install` "
                + "as root.\n", node(3).run(join).ok().err());
        reader.type(recipe(ReadmeReader.RETIRE).replaceFirst(".* demote .*\n", "")
                .replace("node3$ swarm ", "node3$ " + SWARM).replace("uninstall", "daemon --stop"));
        assertEquals("node1\nnode2", node(1).sh("swarm node ls --format {{.Hostname}}"));
    }

    @Order(3)
    @Test void containersOutlastTheRemovalAndTheInstallation() throws IOException {
        node(1).sh("swarm service create --name each --mode global --no-resolve-image --init "
                + "busybox sleep 1d");
        String list = "docker ps -qf name=each";
        String container = node(2).sh(list);
        assertFalse(container.isEmpty());
        node(2).sh("swarm uninstall");
        assertEquals(container, node(2).sh(list));
        node(2).reboot();
        reader.type(recipe(ReadmeReader.REBOOT));
        Lab.await("the task runs again", () -> !node(2).sh(list).isEmpty());
        container = node(2).sh(list);
        node(2).sh(SWARM + "install");
        assertEquals(node(2).sh("systemctl show --value -p MainPID swarm"),
                node(2).sh("cat /var/lib/swarm/lock"));
        awaitNoProblem(2);
        assertEquals(container, node(2).sh(list));
    }

    /// node1 and node2 admit only a user with sudo.
    @Order(4)
    @Test void sshExampleGrowsToThreeManagersAndCanBeRepeated() throws IOException {
        for (DebianHost host : HOSTS.subList(0, 2)) {
            host.sh("""
                    swarm leave --force; swarm uninstall
                    useradd -m admin; echo 'admin ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/admin
                    mkdir ~admin/.ssh; mv .ssh/authorized_keys ~admin/.ssh; chown -R admin ~admin
                    """);
        }
        node(1).write(".ssh/config", "Host node1 node2\nUser admin");
        onAll("rm swarm.jar");
        String form = "swarm/examples/ssh.sh " + node(1).address() + " node1 node2";
        String list = "swarm node ls --format {{.ManagerStatus}} | sort | xargs";
        node(1).sh(form);
        assertEquals("Leader", node(1).sh(list));
        node(1).sh(form + " node3");
        Lab.await("all are managers", () -> node(1).sh(list).equals("Leader Reachable Reachable"));
        String identity = "swarm node ls -q; cat /var/lib/swarm/lock";
        String before = node(3).sh(identity);
        node(2).sh("swarm daemon --stop");
        node(1).sh(form + " node3");
        assertEquals(before, node(3).sh(identity));
        awaitNoProblem(2);
    }

    @Order(5)
    @Test void stackAnswersAgainAfterAllHostsHaveLostPower() throws IOException {
        node(1).sh("swarm stack deploy -c stack.yml demo");
        awaitStack(3);
        for (DebianHost host : HOSTS) {
            host.losePower();
        }
        for (DebianHost host : HOSTS) {
            host.startAgain();
        }
        for (int number = 1; number <= HOSTS.size(); number++) {
            awaitStack(number);
        }
    }

    /// Debian's busybox is linked dynamically. At first the engine has an image that does not run.
    @Order(6)
    @Test void labRunsTwiceForRootAndForAUser() throws IOException {
        node(2).stop();
        node(3).stop();
        node(1).sh("""
                swarm leave --force; swarm uninstall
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

    private static void awaitNoProblem(int number) throws IOException {
        Lab.await("node" + number + " shows no problem",
                () -> node(number).run("swarm status --check").status() == 0);
    }

    private static void awaitStack(int number) throws IOException {
        String fetch = "timeout 3 busybox wget -qO- " + node(number).address() + ":8080";
        Lab.await("the stack answers on node" + number, () -> node(1).run(fetch).status() == 0);
    }
}
