package e2e.install;

import static e2e.examples.ReadmeReader.session;
import static e2e.install.DebianHost.readme;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import swarm.cli.command.Hints;

/// The README's path on Debian 13, for a user with sudo who types each hint as it is printed. Each
/// test continues with the hosts that the last one has left. node2 is installed as a template, and
/// node3 has a separate `/usr/local`.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SudoSoak {
    private static final List<DebianHost> HOSTS = new ArrayList<>();
    /// Without a temporary directory no class caches are made, which takes long.
    private static final String USER = """
            apt-get install -y --no-install-recommends sudo
            useradd -m ann; cp swarm/swarm.jar swarm/examples/stack.yml ~ann
            echo 'ann ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/ann
            echo 'Defaults !fqdn' >> /etc/sudoers.d/ann
            echo 'Defaults!/usr/bin/java env_file=/etc/no-caches' >> /etc/sudoers.d/ann
            echo TMPDIR=/nonexistent > /etc/no-caches
            echo 127.0.1.1 node1 node2 node3 template >> /etc/hosts
            """;

    private static Path dir;
    private static TestNetwork net;

    @BeforeAll static void startThreeHosts() throws IOException {
        TestEngine.need(DebianHost.isFetched(), "this needs `sh test/e2e/debian.sh fetch`");
        dir = TempDirectory.make("swu");
        net = TestNetwork.of(3);
        for (int host = 0; host < 3; host++) {
            HOSTS.add(new DebianHost(net, host, dir.resolve("" + host)));
        }
        node(1).installPackages();
        node(1).sh(USER);
        node(1).stop();
        node(1).copyTo(node(2));
        node(1).copyTo(node(3));
        for (DebianHost host : HOSTS) {
            host.start();
        }
        node(2).sh("hostname template");
        node(3).sh("""
                cp -a /usr/local /srv; echo '/srv/local /usr/local none bind' > /etc/fstab
                mount /usr/local
                """);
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
    @Test void hintsLeadToOneSwarmOfTheHostsNodes() throws IOException {
        String install = readme("On every host").replaceAll("(?m)^", "sudo ");
        String init = hint(type(1, install).ok(), "init");
        assertEquals("sudo swarm init", init);
        String tokenCommand = hint(type(1, init).ok(), "join-token");
        String join = hint(type(1, tokenCommand).ok(), "join");
        type(2, install).ok();
        type(2, "sudo hostname node2; " + join).ok();
        type(3, hint(type(3, "java -jar swarm.jar install"), "install")).ok();
        type(3, hint(type(3, join.replace("sudo ", "")), "join")).ok();
        assertEquals("node1\nnode2\nnode3", node(1).sh("swarm node ls --format {{.Hostname}}"));
        for (DebianHost host : HOSTS) {
            host.sh("test ! -e ~ann/.local");
        }
    }

    @Order(2)
    @Test void memberOfDockerNeedsSudoOnlyToLeave() throws IOException {
        CommandResult denied = type(1, "swarm stack ls");
        assertTrue(denied.err().contains("permission denied"), denied::toString);
        type(1, hint(denied, "stack")).ok();
        node(1).sh("usermod -aG docker ann");
        assertEquals(1, type(1, "swarm leave --force").status());
        String session = session("Three hosts");
        type(1, session.substring(session.indexOf("swarm stack")).replace("node1$ ", "")).ok();
        Lab.await("the stack answers", () -> node(1)
                .run("timeout 3 ./busybox wget -qO- " + node(2).address() + ":8080").status() == 0);
    }

    @Order(3)
    @Test void managerStartsAtBootAndTheOthersNameItsUnlock() throws IOException {
        type(1, "sudo swarm update --autolock").ok();
        Lab.await("node3 has locked its keys",
                () -> node(3).run("test -e /var/lib/swarm/locked.keys").status() == 0);
        node(3).reboot();
        node(3).sh("systemctl is-active swarm; systemctl is-active swarm-tasks");
        Lab.await("node1 misses node3",
                () -> type(1, "sudo swarm status").out().contains("unreachable"));
        type(3, "echo " + node(1).sh("swarm unlock-key -q") + " | "
                + hint(type(1, "sudo swarm status"), "unlock")).ok();
        Lab.await("there is no problem", () -> type(1, "swarm status --check").status() == 0);
    }

    @Order(4)
    @Test void needrestartLeavesTheDaemonAlone() throws IOException {
        String restart = "needrestart -l -r a >&2; systemctl show --value -p MainPID swarm";
        String daemon = node(3).sh("""
                library=$(echo /usr/lib/jvm/java-25-*/lib/libnio.so)
                cp $library $library.new; mv $library.new $library; cat /var/lib/swarm/lock
                """);
        assertEquals(daemon, node(3).sh(restart));
        assertNotEquals(daemon, node(3).sh("rm /etc/needrestart/conf.d/swarm.conf; " + restart));
    }

    /// sudo gets the PATH that it has on RHEL.
    @Order(5)
    @Test void removalWarnsFirstAndLeavesOnlyTheState() throws IOException {
        node(1).sh("swarm node demote node3; swarm node demote node2");
        node(2).sh("echo 'Defaults secure_path=/usr/sbin:/usr/bin' >> /etc/sudoers.d/ann");
        CommandResult removed = type(2, "sudo java -jar swarm.jar uninstall 2>&1").ok();
        assertTrue(removed.out().startsWith("Warning: this host is still a node"), removed.out());
        type(2, "sudo java -jar swarm.jar install; " + hint(removed, "leave")).ok();
        assertEquals("sudo /usr/local/bin/swarm init",
                hint(type(2, "sudo /usr/local/bin/swarm status"), "init"));
        assertEquals("", type(2, hint(type(2, "swarm uninstall"), "uninstall")).ok().err());
        assertEquals("/var/lib/swarm",
                node(2).sh("find /etc /usr/local -name '*swarm*'; ls -d /var/lib/swarm*"));
    }

    @Order(6)
    @Test void readmeDoesNotReplaceDockerCe() throws IOException {
        node(2).sh("""
                apt-get remove -y docker.io docker-cli
                mkdir -p ce/DEBIAN
                printf '%s: %s\\n' Package docker-ce Version 29 Architecture all Maintainer none \\
                        Description none Conflicts docker.io > ce/DEBIAN/control
                dpkg-deb --build ce; dpkg --install ce.deb
                """);
        for (String line : readme("On every host").lines().toList()) {
            assertEquals(line.contains("docker.io"), type(2, "sudo " + line).status() != 0, line);
        }
        node(2).sh("dpkg --status docker-ce | grep -x 'Status: install ok installed'");
    }

    private static CommandResult type(int number, String script) throws IOException {
        return node(number).run("su - ann -c " + Hints.quoted("set -e\n" + script));
    }

    /// Returns the first hint with this command of swarm. It is quoted, or on a line of its own.
    private static String hint(CommandResult result, String command) {
        Matcher hint = Pattern.compile("(?:[`']|\n    )([\\w/ -]*swarm(?:\\.jar)? " + command
                + "(?: [^`'\n]*)?)[`'\n]").matcher(result.out() + result.err());
        assertTrue(hint.find(), result::toString);
        return hint.group(1);
    }

    private static DebianHost node(int number) {
        return HOSTS.get(number - 1);
    }
}
