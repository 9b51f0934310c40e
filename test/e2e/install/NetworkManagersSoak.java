package e2e.install;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import e2e.TestNetwork;
import e2e.examples.ReadmeReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Plays the README on three Debian hosts that get their addresses by DHCP, once for each program
/// that does so. That program is restarted under load, and then a host reboots.
class NetworkManagersSoak {
    private static final int HOSTS = 3;
    /// The router, which is also the DHCP server and the client.
    private static final String ROUTER = "10.77.0.200";
    private static final String MAC = "52:54:00:00:00:0";
    private static final String INSTALL = "apt-get install -y --no-install-recommends ";
    /// Writes a line for each request to the file `$0`, until it is killed.
    private static final String LOAD = """
            while sleep 0.2; do
                for host in 1 2 3; do
                    timeout 50 busybox wget -Y off -qO /dev/null 10.77.0.$host:8080 \\
                            && echo answered || echo "node$host failed at $(date +%T)"
                done
            done > "$0" 2>&1
            """;

    private static Path dir;
    private static TestNetwork net;
    private static List<String> router;
    /// A stopped host after the README's installation.
    private static DebianHost template;

    private final List<DebianHost> hosts = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();

    @BeforeAll static void installTemplate() throws IOException {
        TestEngine.need(DebianHost.isFetched(), "this needs `sh test/e2e/debian.sh fetch`");
        dir = TempDirectory.make("swm");
        net = TestNetwork.of(HOSTS);
        router = net.addStranger(ROUTER);
        template = new DebianHost(net, 0, dir.resolve("template"));
        template.installPackages();
        template.sh("cp swarm/swarm.jar swarm/examples/stack.yml .");
        template.sh(DebianHost.readme("On every host"));
        template.stop();
    }

    @AfterEach void powerOff() throws IOException {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        for (DebianHost host : hosts) {
            host.stop();
            TempDirectory.remove(host.dir());
        }
    }

    @AfterAll static void close() throws IOException {
        if (template != null) {
            template.stop();
            net.close();
            TempDirectory.remove(dir);
        }
    }

    @Test void stackAnswersWithNetworkdAndResolved() throws IOException {
        startHosts(INSTALL + """
                systemd-resolved
                printf '[Match]\\nName=eth0\\n[Network]\\nDHCP=ipv4\\n' \
                >/etc/systemd/network/eth0.network
                systemctl enable systemd-networkd
                """);
        play("systemd-networkd systemd-resolved", "networkctl | grep 'eth0.*configured'");
    }

    @Test void stackAnswersWithNetworkManager() throws IOException {
        startHosts(INSTALL + """
                network-manager
                nmcli connection add type ethernet ifname eth0 ipv6.method link-local
                """);
        play("NetworkManager", "nmcli device | grep 'eth0.* connected'");
    }

    /// dhcpcd gives up on our tunnel after some seconds, and gives it a link-local address.
    @Test void stackAnswersWithDhcpcdOnAllInterfaces() throws IOException {
        startHosts(INSTALL + "dhcpcd");
        play("dhcpcd", "ip -4 address show dev swarm0 | grep 169.254");
    }

    /// `settled` succeeds once the `units` have done their work on a host.
    private void play(String units, String settled) throws IOException {
        ReadmeReader.Hosts typing = (host, typed) -> hosts.get(host).run(typed);
        ExampleStack stack = new ExampleStack(typing,
                hosts.stream().map(DebianHost::address).toList(), router,
                Duration.ofSeconds(Lab.PATIENCE_S));
        new ReadmeReader(net.address(0), typing).type(ReadmeReader.session("Three hosts"));
        awaitOnAll(settled);
        stack.awaitEveryPair(HOSTS);

        List<ExampleStack.Task> tasks = stack.tasks();
        Path answers = Files.writeString(dir.resolve("answers"), "");
        startOnRouter("sh", "-c", LOAD, answers.toString());
        for (DebianHost host : hosts) {
            host.sh("systemctl restart systemd-udevd " + units
                    + "; udevadm trigger --settle -s net -c add");
            awaitOnAll(settled);
            int before = Files.readAllLines(answers).size();
            Lab.await("more requests end", () -> Files.readAllLines(answers).size() > before + 90);
        }
        assertEquals(List.of("answered"), Files.readAllLines(answers).stream().distinct().toList());
        processes.removeLast().destroyForcibly();
        stack.awaitEveryPair(HOSTS);
        assertEquals(tasks, stack.tasks());
        awaitOnAll("swarm status --check");

        hosts.get(1).stop();
        boot(hosts.get(1));
        awaitOnAll("swarm status --check");
        hosts.getFirst().sh("swarm service scale -d demo_web=4");
        awaitOnAll(settled);
        stack.awaitEveryPair(5);
    }

    private void startHosts(String preparation) throws IOException {
        StringBuilder settings = new StringBuilder("interface eth0\nstart 10.77.0.50\n"
                + "end 10.77.0.60\nlease_file /dev/null\noption subnet 255.255.255.0\n"
                + "option router " + ROUTER + "\noption dns " + ROUTER + "\n");
        for (int host = 0; host < HOSTS; host++) {
            hosts.add(new DebianHost(net, host, dir.resolve("" + host)));
            settings.append("static_lease " + MAC + host + " " + net.address(host) + "\n");
        }
        startOnRouter("busybox", "udhcpd", "-f",
                Files.writeString(dir.resolve("udhcpd.conf"), settings).toString());
        DebianHost first = hosts.getFirst();
        template.copyTo(first);
        boot(first);
        first.sh(preparation);
        first.stop();
        for (DebianHost host : hosts.subList(1, HOSTS)) {
            first.copyTo(host);
        }
        for (DebianHost host : hosts) {
            boot(host);
        }
        awaitOnAll("ip route | grep 'default via " + ROUTER + "'");
        // udev gives a new link its hardware address, and has systemd-sysctl set it up.
        first.sh("""
                echo net.ipv4.conf.trial.arp_ignore=2 >/etc/sysctl.d/trial.conf
                ip link add trial type bridge
                """);
        Lab.await("udev acts", () -> first.sh("cat /sys/class/net/trial/addr_assign_type "
                + "/proc/sys/net/ipv4/conf/trial/arp_ignore").equals("3\n2"));
        first.sh("ip link del trial");
    }

    /// Starts a host with a new network stack that has no address.
    private static void boot(DebianHost host) throws IOException {
        net.reset(host.number());
        net.sh(host.number(), "ip address flush dev eth0; ip link set eth0 down address "
                + MAC + host.number());
        host.start();
    }

    private void startOnRouter(String... words) throws IOException {
        List<String> command = new ArrayList<>(router);
        command.addAll(List.of(words));
        processes.add(new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD).start());
    }

    private void awaitOnAll(String command) throws IOException {
        for (DebianHost host : hosts) {
            try {
                Lab.await(host.address() + ": " + command, () -> host.run(command).status() == 0);
            } catch (AssertionError late) {
                throw new AssertionError(late.getMessage() + "\n" + host.run(
                        "ip -br address; journalctl -n 40; swarm status").out(), late);
            }
        }
    }
}
