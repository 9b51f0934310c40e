package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sim.TestObjects;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.TaskId;
import swarm.core.model.TaskNetwork;
import swarm.core.routes.NetworkTable;
import swarm.core.routes.RouteTables;
import swarm.net.dns.DnsServer;
import swarm.net.kernel.Overlay;

/// What the kernel gets for the swarm's networks.
class OverlayKernelSlow extends KernelBridges {
    /// Whether new interfaces have no IPv6 address, and so none at all.
    private static final Path WITHOUT_IPV6 =
            Path.of("/proc/sys/net/ipv6/conf/default/disable_ipv6");

    /// udev replaces only a hardware address that the kernel has chosen. 3 is NET_ADDR_SET.
    @Test void tunnelIsCreatedWithItsHardwareAddress() throws IOException, InterruptedException {
        apply(front);
        assertEquals("3", run("unshare --mount sh -c 'mount -t sysfs sysfs /sys; "
                + "cat /sys/class/net/vx4097/addr_assign_type'"));
    }

    @Test void hostWithoutIpv6IsConnected() throws IOException, InterruptedException {
        Files.writeString(WITHOUT_IPV6, "1");
        try {
            apply(front);
        } finally {
            Files.writeString(WITHOUT_IPV6, "0");
        }
        assertEquals("", overlay.problem());
        assertTrue(works("4097"));
    }

    @Test
    void networkThatTheKernelRefusesLeavesTheOthersAlone() throws IOException,
            InterruptedException {
        run("ip link add other type vxlan id 4098 dstport 4789");
        try {
            apply(back, front);
            assertTrue(overlay.problem().startsWith("cannot connect network back to other nodes: "),
                    overlay.problem());
            assertTrue(works("4097"));
        } finally {
            run("ip link del other");
        }
        apply(back, front);
        assertEquals("", overlay.problem());
        assertTrue(works("4098"));
    }

    @Test
    void networksThatWentWhileNoDaemonRanLeaveNothing() throws IOException, InterruptedException {
        apply(front, back);
        overlay.close();
        assertTrue(works("4097"), "a daemon that stops leaves the traffic alone");
        run("ip link del br-vx4097");
        overlay = overlay();
        apply(back);
        assertTrue(works("4098"));
        assertEquals("", run("ip -o link | grep vx4097; iptables-save | grep SWARM-4097; true"));
        overlay.close();
        run("ip link del br-vx4098");
        overlay = overlay();
        overlay.removeAll(NODE, true);
        assertEquals("", run("ip -o link | grep ' vx'; iptables-save | grep SWARM; true"));
    }

    @Test
    void changedTasksReachTheKernelWithoutALookAtItsInterfaces()
            throws IOException, InterruptedException {
        apply(front);
        NetworkTable table = NetworkTable.of(front, overlay.endpoints(front.id()));
        for (int number = 3; number < 9; number++) {
            table = table.with(List.of(task(front, number, 10 + number, number)),
                    List.of(new TaskId("t" + (number - 1))));
            set(List.of(table));
            overlay.awaitTables();
            assertEquals("10.0.1.1" + number + " 10.0.1.2 dst 10.77.0." + number
                    + " to-destination 10.0.1.1" + number + " to-destination 10.0.1.11", run("""
                    echo $(ip -4 neigh show dev vx4097 nud permanent | cut -d' ' -f1 | sort) \\
                        $(bridge fdb show dev vx4097 | grep -o 'dst [0-9.]*') \\
                        $(iptables -t nat -S SWARM-4097-0a000102 | grep -o 'to-destination.*')
                    """).strip());
        }
        assertEquals("", overlay.problem());
    }

    /// The kernel checks a whole table for each transaction. The check every ten seconds may write
    /// a change in parts, so the fewest runs of three changes count.
    @Test
    void tasksOfSeveralNetworksChangeWithOneRunOfIptables(@TempDir Path dir)
            throws IOException, InterruptedException {
        apply(front, back);
        TreeSet<Long> runs = new TreeSet<>();
        for (int address = 13; address <= 15; address++) {
            int next = address;
            runs.add(StartedPrograms.during(dir.resolve("" + next), () -> replaceRemoteTasks(next))
                    .stream().filter(start -> start.contains("iptables-restore")).count());
        }
        assertEquals(1, runs.first());
        String rules = run("iptables -t nat -S");
        assertTrue(rules.contains(" 10.0.1.15") && rules.contains(" 10.0.2.15"), rules);
    }

    /// A thread that waits ten seconds after each change repairs the kernel after twenty.
    @Test
    void changeOfTasksDoesNotPostponeTheCheck(@TempDir Path dir)
            throws IOException, InterruptedException {
        apply(front, back);
        TreeSet<Duration> timeouts = new TreeSet<>();
        AtomicInteger changes = new AtomicInteger();
        try (Recording recording = new Recording()) {
            recording.enable("jdk.JavaMonitorWait").withoutThreshold();
            recording.start();
            Lab.await("the thread has waited between two changes", () -> {
                replaceRemoteTasks(13 + changes.getAndIncrement() % 2);
                recording.dump(dir.resolve("waits.jfr"));
                RecordingFile.readAllEvents(dir.resolve("waits.jfr")).stream()
                        .filter(OverlayKernelSlow::isWaitForWork)
                        .forEach(wait -> timeouts.add(wait.getDuration("timeout")));
                return !timeouts.isEmpty();
            });
        }
        assertTrue(timeouts.first().isPositive() && timeouts.last().toSeconds() < 10,
                timeouts.toString());
    }

    private static boolean isWaitForWork(RecordedEvent wait) {
        return "networks".equals(wait.getThread().getJavaName())
                && wait.getClass("monitorClass").getName().equals(Overlay.class.getName());
    }

    @Test
    void refusedRulesOfChangedTasksHaveAllRulesRepairedAtOnce()
            throws IOException, InterruptedException {
        apply(front, back);
        run("iptables -t nat -F; iptables -t nat -X");
        // The block of the new service also jumps to the chain of the first, which is gone.
        NetworkEndpoint other = new NetworkEndpoint(new TaskId("t3"), "10.0.1.13", new NodeId("n2"),
                "10.77.0.2", List.of("db.1"), List.of("db"), "10.0.1.3", List.of(), true, false,
                false);
        set(List.of(NetworkTable.of(front, overlay.endpoints(front.id()))
                .with(List.of(other), List.of()),
                NetworkTable.of(back, overlay.endpoints(back.id()))));
        overlay.awaitTables();
        assertEquals("", overlay.problem());
        assertTrue(works("4097") && works("4098"));
    }

    /// Changes only the tasks of both networks, so the interfaces are not read again.
    private void replaceRemoteTasks(int address) {
        set(Stream.of(front, back).map(network -> NetworkTable.of(network,
                List.of(task(network, 1, 11, 1), task(network, address, address, 2)))).toList());
        overlay.awaitTables();
    }

    @Test
    void interfacesOfOthersStay() throws IOException, InterruptedException {
        run("ip link add vx77 type vxlan id 77 dstport 4790");
        try {
            apply(front);
            set(List.of());
            overlay.awaitApplied();
            assertTrue(run("ip -o link").contains(" vx77: "));
        } finally {
            run("ip link del vx77");
        }
    }

    @Test
    void entriesThatOthersChangedAreWrittenAgain() throws IOException, InterruptedException {
        apply(front);
        run("ip neigh flush dev vx4097 nud permanent; bridge fdb del 02:42:0a:00:01:0c dev vx4097 "
                + "dst 10.77.0.2; true");
        applyFront(task(front, 1, 11, 1));
        assertEquals("", overlay.problem());
        apply(front);
        assertTrue(works("4097"));
        assertTrue(run("ip neigh show dev vx4097 nud permanent").contains("10.0.1.2 "),
                "the service's address has an entry");
    }

    @Test
    void firewallThatOthersFlushedIsWrittenAgain() throws IOException, InterruptedException {
        apply(front);
        run("iptables -F; iptables -t nat -F");
        Lab.await("the rules are back", () -> works("4097") && run("iptables -S FORWARD")
                .contains("-i br-vx4097 -j SWARM-4097"));
    }

    @Test
    void rulesThatWereRestoredFromAnOldCopyAreRepaired() throws IOException, InterruptedException {
        apply(front);
        String old = run("iptables-save");
        applyFront(task(front, 1, 11, 1), task(front, 3, 13, 2));
        run("iptables-restore <<'END'\n" + old + "\nEND");
        Lab.await("the service leads to its present tasks", () ->
                run("iptables -t nat -S").contains("--to-destination 10.0.1.13"));
    }

    /// Returns tables with a published port on another node. With `relay`, that node is behind a
    /// NAT and the network is encrypted.
    private RouteTables withPort(boolean relay) {
        TreeMap<NodeId, Peer> peers = new TreeMap<>();
        Stream.of(TestObjects.peer(1, false), TestObjects.peer(2, relay))
                .forEach(peer -> peers.put(peer.node(), peer));
        Network network =
                relay ? TestObjects.encrypted(TestObjects.network("front", 1, true)) : front;
        return new RouteTables(NODE, PORT, true, peers,
                Optional.of(new RouteTables.Forwarding(List.of(new RouteTables.Port(8_082, "udp",
                        Optional.empty(), List.of(new RouteTables.Destination(new NodeId("n2"),
                                40_000, Optional.empty())))), List.of(), List.of(), List.of(),
                        RouteTables.Probes.ANSWER, List.of(), List.of(), List.of())),
                List.of(NetworkTable.of(network, List.of(task(network, 1, 11, 1)))),
                RouteTables.Unforwarded.NONE);
    }

    @Test void checkOfAnIntactKernelNeitherForksTheJvmNorWrites(@TempDir Path dir)
            throws IOException, InterruptedException {
        overlay.set(withPort(true), () -> { });
        overlay.awaitApplied();
        check();
        try (Recording recording = new Recording()) {
            recording.enable("jdk.ProcessStart");
            recording.start();
            check();
            recording.dump(dir.resolve("starts.jfr"));
        }
        assertEquals(List.of(), RecordingFile.readAllEvents(dir.resolve("starts.jfr")).stream()
                .filter(start -> "networks".equals(start.getThread().getJavaName())).toList());
        assertCheckOnlyLists(dir.resolve("ports"));
        apply(front, back);
        assertCheckOnlyLists(dir.resolve("networks"));
    }

    /// Each write is a batch with `-force`, or a restore. Another pass may run beside the check, so
    /// the count has to be right only once.
    private void assertCheckOnlyLists(Path trace) throws IOException {
        Lab.await("a check starts seven programs of ip and iptables", () -> {
            List<String> programs = StartedPrograms.during(trace, this::check);
            assertEquals(List.of(), programs.stream()
                    .filter(start -> start.matches(".*(-force|-restore).*")).toList());
            return programs.stream().filter(start -> start.matches(".*/(ip|bridge).*"))
                    .count() == 7;
        });
    }

    @Test void checkRepairsTheTunnelForPortsAndTheRoutesToSubnets() throws IOException {
        overlay.set(withPort(false), () -> { });
        overlay.awaitApplied();
        String tunnel = "ip link show up dev swarm0 | grep -o 'mtu [0-9]*'; "
                + "ip -4 route show table all dev swarm0; ip neigh show dev swarm0 nud permanent; "
                + "ip route show dev br-vx4097 | sed 's/linkdown //'; "
                + "bridge fdb show dev swarm0; cat /proc/sys/net/ipv4/conf/swarm0/src_valid_mark";
        String before = run(tunnel);
        for (String damage : List.of("ip link set swarm0 down", "ip link set swarm0 mtu 1300",
                "ip address flush dev swarm0", "ip route flush table 0x53001002",
                "ip neigh flush dev swarm0 nud permanent", "ip link del swarm0",
                "bridge fdb del 02:42:f0:00:20:00 dev swarm0", "ip route flush dev swarm0",
                "echo 0 >/proc/sys/net/ipv4/conf/swarm0/src_valid_mark",
                "ip route flush dev br-vx4097")) {
            run(damage);
            check();
            assertEquals(before, run(tunnel), damage);
        }
    }

    @Test void refusedTunnelForPortsIsAProblemOfTheTunnelUntilItExists() throws IOException {
        Map<String, String> causes = new ConcurrentHashMap<>();
        overlay.close();
        overlay = new Overlay(Optional.empty(), TreeSet::new, _ -> { },
                problem -> causes.put(problem.kind(), problem.cause()), _ -> { });
        run("ip link add other type vxlan id 0 dstport 4789");
        try {
            overlay.set(withPort(false), () -> { });
            Lab.await("it is reported", () -> causes.getOrDefault("tunnel", "").contains("cannot"));
        } finally {
            run("ip link del other");
        }
        check();
        Lab.await("the report has ended", () -> causes.values().stream().allMatch(String::isEmpty));
    }

    private void check() {
        overlay.repair();
        overlay.awaitTables();
    }

    /// A jump that was not recognised would be written again, before those of others. A rule that
    /// is written again loses its packet count.
    @Test void restartedDaemonFindsAllRulesOfItsNodeAndWritesNone() throws IOException,
            InterruptedException {
        RouteTables tables = withPort(true);
        overlay.set(tables, () -> { });
        overlay.awaitApplied();
        overlay.close();
        String others = "for t in filter nat mangle raw; do for c in PREROUTING INPUT FORWARD "
                + "OUTPUT POSTROUTING; do iptables -t $t %s $c -s 192.0.2.1; done; done; true";
        // The kernel adds the IPv6 routes of a new device by itself, a second later.
        String rules = "iptables-save | grep -e ^-A; ip rule; ip -4 route show table 0 dev swarm0";
        run(others.formatted("-I"));
        run("iptables-save -c | sed 's/^.[0-9]*:\\([0-9]*. -A\\)/[7000000:\\1/' "
                + "| iptables-restore -c");
        String before = run(rules);
        overlay = overlay();
        overlay.set(tables, () -> { });
        overlay.awaitApplied();
        String after = run(rules);
        String written = run("iptables-save -c | sed -n '/^.700/d; /] -A /p'");
        run(others.formatted("-D"));
        assertEquals("", overlay.problem());
        assertEquals(before, after);
        assertEquals("", written);
        assertTrue(after.contains("--to-destination 240.0.32.1:40000"), after);
    }

    @Test
    void tunnelFollowsTheAddressOfItsNode() throws IOException, InterruptedException {
        run("ip addr add 10.77.0.1/32 dev lo; ip addr add 10.77.0.9/32 dev lo");
        try {
            apply(front);
            assertTrue(run("ip -d link show vx4097").contains(" local 10.77.0.1 "));
            NetworkEndpoint own = task(front, 1, 11, 1);
            applyFront(new NetworkEndpoint(own.task(), own.address(), own.node(), "10.77.0.9",
                    own.names(), own.serviceNames(), own.virtualIp(), List.of(), true, false,
                    false),
                    task(front, 2, 12, 2));
            assertTrue(run("ip -d link show vx4097").contains(" local 10.77.0.9 "));
            assertTrue(works("4097"));
        } finally {
            run("ip addr del 10.77.0.1/32 dev lo; ip addr del 10.77.0.9/32 dev lo");
        }
    }

    /// A task leaves the other host, and one here gets its address, which only listens: no packet
    /// of its own tells the bridge where it is. The host forwards nothing else, as with an engine
    /// whose own rules were flushed.
    @Test
    void addressThatAnotherHostHadIsReachedFromThere() throws IOException, InterruptedException {
        run("""
                for host in other here; do
                    ip netns add $host
                    ip netns exec $host sh -c \
                        'echo 1 >/proc/sys/net/ipv6/conf/default/disable_ipv6'
                    ip link add to-$host type veth peer name eth0 netns $host
                    ip link set to-$host up
                done
                ip addr add 10.77.0.1/24 dev to-other
                ip -n other addr add 10.77.0.2/24 dev eth0
                ip -n other link set eth0 up
                ip -n other link add vx type vxlan id 4097 dstport 4789 remote 10.77.0.1
                iptables -P FORWARD DROP
                """);
        try {
            apply(front);
            container("other", "vx", 12);
            Lab.await("the other host's task reaches this host", () -> ping("10.0.1.1"));
            applyFront(task(front, 1, 11, 1), task(front, 3, 12, 1), task(front, 4, 13, 2));
            run("ip link set to-here master br-vx4097");
            container("here", "eth0", 12);
            container("other", "vx", 13);
            Lab.await("it reaches the new task", () -> ping("10.0.1.12"));
        } finally {
            run("ip link del to-other; ip link del to-here; ip netns del other; ip netns del here; "
                    + "iptables -P FORWARD ACCEPT");
        }
    }

    @Test
    void firewallThatKeepsContainersFromTheNameServerIsReported() throws IOException,
            InterruptedException {
        String rule = " INPUT -t mangle -p udp -i br-vx4097 -j DROP";
        run("iptables -A" + rule);
        try {
            apply(front);
            awaitProblem("test queries from the containers' network do not reach the name "
                    + "server", overlay);
        } finally {
            run("iptables -D" + rule);
        }
        awaitProblem("", overlay);
    }

    /// Of two daemons of a test lab one gets the port, and that is no problem for the other.
    @Test
    void programOnTheNameServersPortIsReported() throws IOException, InterruptedException {
        try (Overlay second = overlay()) {
            try (DatagramSocket other = new DatagramSocket(10_053)) {
                apply(front);
                second.set(RouteTables.of(new NodeId("n3"), PORT, false,
                        List.of(NetworkTable.of(front, overlay.endpoints(front.id())))), () -> { });
                awaitProblem("cannot start the name server for containers: another program uses "
                        + "port " + other.getLocalPort(), overlay, second);
            }
            awaitProblem("", overlay, second);
        }
    }

    /// The engine gives packets that leave a network the address of the host, also on loopback.
    @Test
    void daemonAnswersTheProbeOfAnotherOnItsMachine() throws IOException, InterruptedException {
        String rule = " POSTROUTING -t nat -s " + front.subnet() + " ! -o " + front.bridge()
                + " -j MASQUERADE";
        run("ip addr add 192.0.2.7/32 dev lo; iptables -A" + rule);
        try (DatagramSocket other = new DatagramSocket()) {
            apply(front);
            other.setSoTimeout((int) Lab.PATIENCE_S * 1_000);
            other.send(new DatagramPacket(DnsServer.PROBE, DnsServer.PROBE.length,
                    InetAddress.ofLiteral(front.gateway()), DnsServer.PORT));
            DatagramPacket echo = new DatagramPacket(new byte[100], 100);
            other.receive(echo);
            assertEquals(DnsServer.PROBE.length, echo.getLength());
        } finally {
            run("ip addr del 192.0.2.7/32 dev lo; iptables -D" + rule);
        }
    }

    private void awaitProblem(String problem, Overlay... daemons) throws IOException {
        Lab.await("the problem is: " + problem, () -> Stream.of(daemons).filter(daemon -> {
            daemon.await(front.id(), 1);
            return !daemon.problem().equals(problem);
        }).toList().isEmpty());
    }

    /// After a reboot the engine makes the bridge and starts its containers before the daemon runs.
    @Test
    void containerThatRanFirstLearnsTheGatewaysNewHardwareAddress() throws IOException,
            InterruptedException {
        run("ip netns add early; ip link add to-early up master br-vx4097 type veth peer name eth0 "
                + "netns early");
        try {
            container("early", "eth0", 11);
            Lab.await("it reaches the gateway", () -> CommandResult.run("ip", "netns", "exec",
                    "early", "busybox", "ping", "-c1", "-W1", "10.0.1.1").status() == 0);
            apply(front);
            Lab.await("it has the new address without asking", () -> run("ip -n early neigh")
                    .contains(TaskNetwork.macAddress("10.0.1.1")));
        } finally {
            run("ip link del to-early; ip netns del early");
        }
    }

    /// Gives an interface on a host the addresses of a container.
    private static void container(String host, String device, int number) throws IOException {
        run("ip -n %1$s addr flush dev %2$s; ip -n %1$s addr add 10.0.1.%3$d/24 dev %2$s; "
                .formatted(host, device, number) + "ip -n %s link set %s address %s up"
                .formatted(host, device, TaskNetwork.macAddress("10.0.1." + number)));
    }

    /// Whether the other host's container reaches an address.
    private static boolean ping(String address) throws IOException {
        run("ip -n other neigh replace " + address + " dev vx lladdr "
                + TaskNetwork.macAddress(address));
        return CommandResult.run("ip", "netns", "exec", "other", "busybox", "ping", "-c1", "-W1",
                address).status() == 0;
    }
}
