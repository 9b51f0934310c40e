package swarm.net.kernel;

import e2e.CommandResult;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import run.TestPaths;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.routes.RouteTables;

/// A host in a new network namespace, with the real iptables and nftables. It forwards the ports 80
/// and 5432 to a container, as an engine does for mode host. Its clients have the addresses 2, 3
/// and 4 of its subnets.
///
/// A step is a shell script, or one of [#CHECK], [#RESTART] and [#LEAVE]. The script `ask` prints
/// the ports that each client reaches, as `80,5432 80 -`, and `ask 6` does that over IPv6. `direct`
/// prints the same for programs that listen on the host.
final class GuardedHost {
    /// The daemon compares the kernel with its tables, and prints its problem.
    static final String CHECK = "check";
    static final String RESTART = "restart";
    static final String LEAVE = "leave";
    private static final NodeId NODE = new NodeId("n1");
    private static final String SET_UP = """
            mkdir -p /run/netns; mount -t tmpfs none /run/netns
            ip netns add lan; ip netns add task; ip link set lo up
            sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
            address() { ip $1 addr add 10.77.$3.$4/24 dev $2
                ip $1 addr add fd00:$3::$4/64 dev $2 nodad; ip $1 link set $2 up; }
            ip link add eth0 address 02:00:00:00:00:01 type veth \\
                peer name eth0 address 02:00:00:00:00:02 netns lan
            ip link add docker0 address 02:00:00:00:00:01 type veth \\
                peer name eth0 address 02:00:00:00:00:02 netns task
            address '' eth0 1 1; address '' docker0 2 1; address '-n task' eth0 2 2
            for n in 2 3 4; do
                address '-n lan' eth0 1 $n
                ip neigh add fd00:1::$n lladdr 02:00:00:00:00:02 dev eth0
            done
            ip neigh add fd00:2::2 lladdr 02:00:00:00:00:02 dev docker0
            ip -n lan neigh add fd00:1::1 lladdr 02:00:00:00:00:01 dev eth0
            ip -n task neigh add fd00:2::1 lladdr 02:00:00:00:00:01 dev eth0
            ip -n task route add default via 10.77.2.1; ip -n task route add default via fd00:2::1
            iptables -t nat -N DOCKER; ip6tables -t nat -N DOCKER
            iptables -t nat -A DOCKER -p tcp -j DNAT --to 10.77.2.2
            ip6tables -t nat -A DOCKER -p tcp -j DNAT --to fd00:2::2
            """;
    /// The kernels complete each connection at once, so the time only ends those that are dropped.
    private static final String FUNCTIONS = """
            listen='import socket, subprocess, sys
            held = [socket.create_server(("", port), family=socket.AF_INET6, dualstack_ipv6=True)
                for port in (80, 5432)]
            subprocess.run(sys.argv[1:], check=True)'
            connect='import select, socket, sys
            net, family = ("fd00:1::", socket.AF_INET6) if sys.argv[1:] else ("10.77.1.", 2)
            tries = {(n, port): socket.socket(family) for n in "234" for port in (80, 5432)}
            for (n, port), one in tries.items():
                one.bind((net + n, 0)); one.setblocking(False); one.connect_ex((net + "1", port))
            def is_open(one):
                return select.select([], [one], [], 0.1)[1] and not one.getsockopt(1, 4)
            print(*(",".join(str(port) for port in (80, 5432) if is_open(tries[n, port])) or "-"
                for n in "234"))'
            direct() { python3 -c "$listen" ip netns exec lan python3 -c "$connect" "$@"; }
            ask() {
                ip${1:-}tables -t nat -A PREROUTING -i eth0 -j DOCKER
                ip netns exec task python3 -c "$listen" ip netns exec lan python3 -c "$connect" "$@"
                ip${1:-}tables -t nat -F PREROUTING
            }
            """;

    private GuardedHost() { }

    /// Returns the lines that the steps print.
    static List<String> run(String... steps) throws IOException {
        TestEngine.need("own".equals(System.getenv("SWARM_TEST_WORLD")),
                "namespaces are made in a world of the tests' own (root, unshare)");
        // Only the jar has a planted bug.
        String classPath = TestPaths.jar() + ":" + System.getProperty("java.class.path");
        List<String> command = new ArrayList<>(List.of("unshare", "--net", "--mount",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
                classPath, GuardedHost.class.getName()));
        command.addAll(List.of(steps));
        return CommandResult.run(command.toArray(String[]::new)).ok().lines();
    }

    public static void main(String[] steps) throws IOException {
        CommandResult.run("sh", "-ec", SET_UP).ok();
        Kernel kernel = start();
        for (String step : steps) {
            switch (step) {
                case CHECK -> apply(kernel, tables());
                case RESTART -> kernel = start();
                case LEAVE -> apply(kernel, RouteTables.of(NODE, 0, false, List.of()));
                default -> System.out.print(
                        CommandResult.run("sh", "-ec", FUNCTIONS + step).ok().out());
            }
        }
    }

    private static Kernel start() {
        return new Kernel(TreeSet::new, _ -> { }, _ -> { });
    }

    private static void apply(Kernel kernel, RouteTables tables) {
        kernel.checkNext();
        Problem problem = kernel.apply(tables, Pass.Mode.DEVICES);
        if (!problem.cause().isEmpty()) {
            System.out.println(problem.cause());
        }
    }

    /// The daemon is not the owner of its machine, like one that advertises a loopback address.
    private static RouteTables tables() {
        List<RouteTables.Port> ports = Stream.of(80, 5_432).map(port -> new RouteTables.Port(port,
                "tcp", Optional.empty(), List.of(new RouteTables.Destination(NODE, port,
                        Optional.empty())))).toList();
        return new RouteTables(NODE, 4_789, false, new TreeMap<>(), Optional.empty(), List.of(),
                new RouteTables.Unforwarded(List.of(), ports));
    }
}
