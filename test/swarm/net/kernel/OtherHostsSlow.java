package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sim.TestObjects;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.Problem;
import swarm.core.model.TaskId;
import swarm.core.routes.NetworkTable;
import swarm.core.routes.RouteTables;

/// The kernel of hosts with unusual programs, routes and limits. Each test runs `main` in a new
/// network namespace, which has `eth0` and the bridge of one network.
class OtherHostsSlow {
    private static final String HOST = """
            mount -t tmpfs run /run; echo 1 >/proc/sys/net/ipv4/ip_forward; ip link set lo up
            ip link add eth0 up type veth peer name lan; ip link set lan up
            ip addr add 10.77.0.1/24 dev eth0
            ip link add br-vx4097 up type bridge; ip addr add 10.0.1.1/24 dev br-vx4097
            """;
    /// A step that applies the tables of two nodes with one published port.
    private static final String CHECK = "ports 1";
    private static final String FINE = "no problem";
    /// Less than the rules of a published port take in a transaction.
    private static final long BYTES_OF_A_PORT_MIN = 400;

    @TempDir
    Path dir;

    @Test void defaultRouteWithAnIpv6NextHopIsCopiedOnce() throws IOException {
        assertEquals(List.of(FINE, FINE, "default via inet6 fe80::1 dev eth0"),
                play("ip -4 route add default via inet6 fe80::1 dev eth0", CHECK, CHECK,
                        "ip -4 route show table 0x53000100 | cut -d ' ' -f 1-6"));
    }

    @Test void signalIsLocalOnlyOnceAllContainersOfItsWritersHaveEnded() throws IOException {
        String add = "ip link add vethN up master br-vx4097 type veth peer name taskN";
        String signal = "ip route get 240.0.0.1 | grep -c ^local || true";
        assertEquals(List.of(FINE, "0", "0", "1", FINE, "0", FINE, "0"),
                play(add.replace("N", "1"), add.replace("N", "2"), "writers 2", signal,
                        "ip link del veth1", signal, "ip link del veth2", signal,
                        "writers 0", signal, "writers 1", signal));
    }

    @Test void signalLeavesNoRouteToAContainerThatOutlastsTheWriters() throws IOException {
        String routes = "ip route show table local 240.0.0.1 | wc -l";
        assertEquals(List.of(FINE, "2", FINE, "0"),
                play("ip link add veth1 up master br-vx4097 type veth peer name task1",
                        "writers 1", routes, "writers 0", routes));
    }

    /// That is how util-linux 2.42 lists it. Process 2 would be a thread of the host's kernel.
    @Test void namespaceWithoutAProcessIsNotEntered() throws IOException {
        replace("lsns", "echo '         2        '; echo '         3 4711'");
        replace("nsenter", "echo \"$1 $2\" >>\"$0.calls\"");
        assertEquals(List.of(FINE, "--target 4711"), play("""
                for id in 2 3; do
                    ip netns add task$id; ip netns set task$id $id
                    ip link add veth$id master br-vx4097 type veth peer name eth0 netns task$id
                done
                mount -t tmpfs unnamed /run/netns
                """, CHECK, "cat " + dir + "/nsenter.calls"));
    }

    /// Without privileges, iptables-nft cannot enlarge the buffer for its transaction.
    @Test void transactionThatExceedsTheSendBufferNamesTheSetting() throws IOException {
        replace("iptables-restore", "exec iptables-nft-restore \"$@\"");
        long bytes = Long.parseLong(
                Files.readAllLines(Path.of("/proc/sys/net/core/wmem_default")).getFirst());
        String problem = play("ports " + bytes / BYTES_OF_A_PORT_MIN).getLast();
        assertTrue(problem.matches(".*Message too long.*`sysctl -w net.core.wmem_default=\\d+` on "
                + "the container's host.*"), problem);
    }

    @Test void kernelWithoutVxlanNamesTheModule() throws IOException {
        replace("ip", "sed 's/type vxlan .*/type absent/' | ip \"$@\"");
        String problem = play(CHECK).getLast();
        assertTrue(problem.matches(".*`modprobe vxlan`.*container.*"), problem);
    }

    @Test void engineThatDropsInTheOtherVariantOfIptablesIsNamed() throws IOException {
        replace("iptables-save", "exec iptables-nft-save");
        replace("iptables-restore", "exec iptables-nft-restore \"$@\"");
        List<String> lines = play(engineRules("legacy"), CHECK, "iptables-legacy -P FORWARD DROP",
                CHECK, "ports 0");
        assertEquals(List.of(FINE, FINE), List.of(lines.getFirst(), lines.getLast()));
        assertTrue(lines.get(1).contains(
                "`update-alternatives --set iptables /usr/sbin/iptables-legacy`"), lines::toString);
    }

    @Test void otherVariantIsNoProblemIfTheOperatorAcceptsEverythingThere() throws IOException {
        replace("iptables-save", "exec iptables-nft-save");
        replace("iptables-restore", "exec iptables-nft-restore \"$@\"");
        assertEquals(FINE, play(engineRules("legacy") + "; iptables-legacy -P FORWARD DROP; "
                + "iptables-legacy -A FORWARD -j ACCEPT", CHECK).getLast());
    }

    @Test void engineInNftIsNamedToADaemonWithTheLegacyIptables() throws IOException {
        replace("iptables-save", "exec iptables-legacy-save");
        replace("iptables-restore", "exec iptables-legacy-restore \"$@\"");
        String dropping = engineRules("legacy") + "; iptables-legacy -P FORWARD DROP";
        List<String> lines = play(dropping, CHECK, dropping.replace("legacy", "nft"),
                "iptables-legacy -t nat -F", CHECK);
        assertEquals(FINE, lines.getFirst());
        assertTrue(lines.getLast().contains("/usr/sbin/iptables-nft`"), lines::toString);
    }

    private static String engineRules(String variant) {
        return "# -N DOCKER; # -A FORWARD -o docker0 -j DOCKER; # -t nat -N DOCKER; "
                .concat("# -t nat -A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER")
                .replace("#", "iptables-" + variant);
    }

    /// The other host's tunnel sends with the address of its node, or with that of a stranger.
    @Test void tunnelOverIpv6AdmitsOnlyNodes() throws IOException {
        String setUp = """
                ip netns add other; ip link set lan netns other up
                ip addr add fd00::1/64 dev eth0 nodad
                for n in 2 9; do ip -n other addr add fd00::$n/64 dev lan nodad; done
                """;
        String ping = """
                ip -n other link add vx up address 02:42:0a:00:01:0c type vxlan id 4097 \\
                        dstport 4789 local fd00::%d remote fd00::1
                ip -n other addr add 10.0.1.12/24 dev vx
                ip -n other neigh add 10.0.1.1 lladdr 02:42:0a:00:01:01 dev vx
                ip netns exec other busybox ping -c 1 -W %d 10.0.1.1 >/dev/null \\
                        && echo in || echo out
                ip -n other link del vx
                """;
        String node = ping.formatted(2, Lab.PATIENCE_S);
        String stranger = ping.formatted(9, 1);
        assertEquals(List.of(FINE, "in", "out",
                "another program has changed the firewall rules; repairing that", FINE, "out",
                FINE, "in", FINE, "0"),
                play(setUp, "ipv6", node, stranger, "ip6tables -F", "ipv6", stranger,
                        "ip6tables -A INPUT -p udp -j DROP", "ipv6", node, "left",
                        "ip6tables-save | grep -c SWARM || true"));
    }

    @Test void tunnelOverIpv6IsReportedIfItCannotBeGuarded() throws IOException {
        replace("ip6tables-restore", "echo 'no such table' >&2; exit 1");
        String problem = play("ip addr add fd00::1/64 dev eth0 nodad", "ipv6").getLast();
        assertTrue(problem.matches("the tunnel accepts any sender.*no such table.*"), problem);
    }

    /// In a container, the legacy ip6tables fails until another program has its module loaded.
    @Test void moduleOfIp6tablesIsRequestedAfterARefusal() throws IOException {
        Path loaded = dir.resolve("loaded");
        replace("ip", "[ \"$*\" != 'link show dev ip6_tables' ] || touch " + loaded
                + "; exec ip \"$@\"");
        replace("ip6tables-restore", "[ -e " + loaded + " ] && exec ip6tables-restore \"$@\"");
        assertEquals(FINE, play("ip addr add fd00::1/64 dev eth0 nodad", "ipv6", "ipv6").getLast());
    }

    /// Puts a script in the place of a program. Its PATH has the real one.
    private void replace(String program, String script) throws IOException {
        Path file = Files.writeString(dir.resolve(program),
                "#!/bin/sh\nPATH='" + System.getenv("PATH") + "'\n" + script);
        assertTrue(file.toFile().setExecutable(true));
    }

    /// Returns the output of `main`. The host is an unprivileged container.
    private List<String> play(String... steps) throws IOException {
        TestEngine.need("own".equals(System.getenv("SWARM_TEST_WORLD")),
                "namespaces are made in a world of the tests' own (root, unshare)");
        List<String> command = new ArrayList<>(List.of("unshare", "--map-root-user", "--net",
                "--mount", "sh", "-ec", HOST + "exec \"$@\"", "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
                OtherHostsSlow.class.getName()));
        command.addAll(List.of(steps));
        return CommandResult.run(Map.of("PATH", dir + ":" + System.getenv("PATH")), command).ok()
                .lines();
    }

    /// Takes the steps. One that names tables has them checked, and prints the log and the
    /// problem. Any other step is a script.
    public static void main(String[] steps) throws IOException {
        TreeSet<String> bound = new TreeSet<>();
        try (Kernel kernel = new Kernel(() -> bound, System.out::println, _ -> { })) {
            for (String step : steps) {
                Optional<RouteTables> tables = tables(step.split(" "));
                if (tables.isPresent()) {
                    tables.get().forwarding().ifPresent(
                            its -> its.ports().forEach(port -> bound.add(port.name())));
                    kernel.checkNext();
                    Problem problem = kernel.apply(tables.get(), Pass.Mode.DEVICES);
                    System.out.println(problem.cause().isEmpty() ? FINE : problem.text());
                } else {
                    System.out.print(CommandResult.run("sh", "-ec", step).ok().out());
                }
            }
        }
    }

    private static Optional<RouteTables> tables(String[] words) {
        return switch (words[0]) {
            case "ports" -> Optional.of(withPorts(Integer.parseInt(words[1]), 0));
            case "writers" -> Optional.of(withPorts(0, Integer.parseInt(words[1])));
            case "ipv6" -> Optional.of(overIpv6());
            case "left" -> Optional.of(RouteTables.of(new NodeId("n1"), 4_789, true, List.of()));
            default -> Optional.empty();
        };
    }

    /// Returns the tables of the first of two nodes with IPv6 addresses. Each has one task.
    private static RouteTables overIpv6() {
        TreeMap<NodeId, Peer> peers = new TreeMap<>();
        List<NetworkEndpoint> tasks = new ArrayList<>();
        for (int number = 1; number <= 2; number++) {
            NodeId node = new NodeId("n" + number);
            String address = "fd00::" + number;
            peers.put(node, new Peer(node, "node" + number, number, address, address,
                    List.of(address), 1_500, false, false, true, 0, false));
            tasks.add(new NetworkEndpoint(new TaskId("t" + number), "10.0.1.1" + number, node,
                    address, List.of(), List.of(), "", List.of(), true, false, false));
        }
        return new RouteTables(peers.firstKey(), 4_789, true, peers, Optional.empty(),
                List.of(NetworkTable.of(TestObjects.network("front", 1, false), tasks)),
                RouteTables.Unforwarded.NONE);
    }

    /// Returns the tables of the first of two nodes. The tasks of the ports are on the second.
    private static RouteTables withPorts(int count, int writers) {
        TreeMap<NodeId, Peer> peers = new TreeMap<>();
        List.of(TestObjects.peer(1, false), TestObjects.peer(2, false))
                .forEach(peer -> peers.put(peer.node(), peer));
        List<RouteTables.Port> ports = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ports.add(new RouteTables.Port(8_000 + i, "tcp", Optional.empty(), List.of(
                    new RouteTables.Destination(peers.lastKey(), 40_000 + i, Optional.empty()))));
        }
        return new RouteTables(peers.firstKey(), 4_789, true, peers,
                Optional.of(new RouteTables.Forwarding(ports, List.of(), List.of(), List.of(),
                        RouteTables.Probes.ANSWER, List.of(), List.of(),
                        Collections.nCopies(writers, "container"))),
                List.of(NetworkTable.of(TestObjects.network("front", 1, false), List.of())),
                RouteTables.Unforwarded.NONE);
    }
}
