package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Another program changes each kind of thing that a daemon has put into the kernel. The daemon
/// logs it, the kernel is as before, all traffic flows, and no task is replaced. Meanwhile no
/// packet that is meant for a tunnel leaves a host outside it.
class RepairSlow extends RelayHosts {
    private static final String LOGGED = "another program has changed ";
    /// Each row has a command, and the words of the log. `vx$id` is the tunnel of `plain`.
    private static final List<String> DAMAGES = """
            ip link set vx$id down                              # the devices of network plain
            ip link set vx$id nomaster                          # the devices of network plain
            ip link set vx$id mtu 900                           # the devices of network plain
            ip link del vx$id                                   # the devices of network plain
            bridge link set dev vx$id learning on               # the devices of network plain
            ip link set br-vx$id down                           # the devices of network plain
            ip link set br-vx$id address 0a:00:00:00:00:02      # the devices of network plain
            ip link set br-vx$id type bridge nf_call_iptables 0 # the devices of network plain
            ip -4 address flush dev br-vx$id                    # the devices of network plain
            ip link set vx$id address 0a:00:00:00:00:01         # the neighbours or forwarding
            bridge fdb replace $remote dev vx$id dst 10.77.0.9  # the neighbours or forwarding
            bridge fdb del $remote dev vx$id master             # the neighbours or forwarding
            bridge link set dev $veth hairpin off               # the hairpin mode
            ip link set swarm0 down                             # the tunnel for published ports
            ip neigh flush dev swarm0 nud permanent             # the tunnel for published ports
            sysctl -w net.ipv4.conf.swarm0.route_localnet=0     # the tunnel for published ports
            ip link set swarm1 down                             # the device or the routes of the
            ip route flush dev swarm1                           # the device or the routes of the
            ip route flush dev br-vx$id                         # the route to a subnet
            ip route flush table 0x53000100                     # the routes to machines
            ip rule del pref 84                                 # the routing rules
            iptables -t nat -F SWARM-$id                        # the firewall rules
            ip route flush table $replies                       # the tunnel for published ports
            """.lines().toList();
    private static final String VARIABLES = """
            id=$(ip -d -o link | sed -n 's/.* vx\\([0-9]*\\): .* dstport 4789 .*/\\1/p')
            remote=$(bridge fdb show dev vx$id | awk '/ dst / {print $1}')
            veth=$(ip -o link show master br-vx$id | grep -o 'veth[0-9a-f]*')
            replies=$(ip rule | sed -n 's/.* fwmark 0x53001... lookup //p')
            """;
    /// Counts the packets with an address of the tunnels at the client, which is the hosts' router.
    private static final String COUNT_CLEAR = """
            iptables -t raw -N CLEAR; iptables -t raw -A CLEAR
            for side in -s -d; do iptables -t raw -A PREROUTING $side 240.0.0.0/7 -j CLEAR; done
            """;
    /// Shows the kernel's state, of which traffic alone would miss a part.
    private static final String STATE = """
            for link in br-vx$id vx$id $veth swarm0 swarm1; do
                ip -d link show up dev $link \
                    | grep -oE ' (mtu|master|hairpin|learning|nf_call_iptables) [^ ]+'
            done
            { ip neigh show nud permanent; bridge fdb show | grep -E ' dst | static'
              ip -4 route show table all; ip rule; } | sort
            """;

    /// The commands that try all paths.
    private static final List<String> REQUESTS = new ArrayList<>();
    /// Those of them that a client sends to a port whose task is on the other host.
    private static final List<String> FORWARDED = new ArrayList<>();
    private static Map<String, String> tasks;

    @BeforeAll static void formSwarm() throws IOException {
        cluster = TestCluster.onEngines(1, 1, hosts -> {
            for (int host = 0; host < 2; host++) {
                hosts.sh(host, "ip route add default via " + TrafficLab.CLIENT);
            }
        });
        deploy(List.of(0, 1));
        TestNetwork.sh(lab.client, COUNT_CLEAR).ok();
        for (int from = 0; from < 2; from++) {
            addRequests(from);
        }
        awaitTraffic();
        tasks = cluster.runningTasks(0);
        assertEquals(0, logged(0, "") + logged(1, ""), cluster.logs());
    }

    private static void addRequests(int from) throws IOException {
        String task = String.join(" ", lab.in(from, "s" + from));
        String get = " timeout 3 busybox wget -Y off -qO /dev/null ";
        REQUESTS.add(task + " ip neigh flush all");
        for (String name : List.of("s0.plain", "s1.plain", "s" + (1 - from) + ".secret")) {
            awaitAnswer(from, name);
            REQUESTS.add(task + get + lab.resolve(from, "s" + from, name));
        }
        String remotePort = ":80" + (1 - from) + "0";
        FORWARDED.add(
                String.join(" ", lab.client) + get + cluster.net().address(from) + remotePort);
        REQUESTS.add(FORWARDED.getLast());
        REQUESTS.add(String.join(" ", cluster.net().on(from)) + get + "127.0.0.1" + remotePort);
    }

    /// The hosts take turns, because each has a check only every ten seconds.
    @TestFactory Stream<DynamicTest> damageIsRepairedAndLogged() {
        return IntStream.range(0, DAMAGES.size()).mapToObj(row -> {
            String[] cells = DAMAGES.get(row).split(" +# ");
            return DynamicTest.dynamicTest(cells[0], () -> damage(row % 2, cells[0], cells[1]));
        });
    }

    private static void damage(int host, String command, String part) throws IOException {
        TestNetwork net = cluster.net();
        String before = net.sh(host, VARIABLES + STATE);
        long lines = logged(host, part);
        net.sh(host, VARIABLES + command);
        TestNetwork.sh(List.of(), String.join(" & ", FORWARDED) + "; wait");
        Lab.await("the log names " + part, () -> logged(host, part) > lines);
        Lab.await("the kernel has " + before, () -> net.sh(host, VARIABLES + STATE).equals(before));
        awaitTraffic();
        assertEquals(tasks, cluster.runningTasks(0));
        String counted = TestNetwork.sh(lab.client,
                "iptables -t raw -vS CLEAR; iptables -t raw -Z CLEAR").ok().text();
        assertTrue(counted.contains("-c 0 0"), counted);
    }

    private static long logged(int host, String part) throws IOException {
        return cluster.node(host).logText().lines().filter(line -> line.contains(LOGGED + part))
                .count();
    }

    private static void awaitTraffic() throws IOException {
        Lab.await("all succeed: " + REQUESTS,
                () -> TestNetwork.sh(List.of(), String.join(" && ", REQUESTS)).status() == 0);
    }
}
