package bench;

import e2e.CommandResult;
import e2e.TestEngine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import run.ProcessorTime;
import sim.TestObjects;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.TaskId;
import swarm.core.routes.NetworkTable;
import swarm.core.routes.RouteTables;
import swarm.net.kernel.Overlay;

/// The cost of a network on one node: for its first state, and for each task that is replaced. The
/// tasks are on 50 hosts, and do not run. [SiteNode] measures the same for a whole site.
///
/// Each size is measured in a process of its own, with the flags of a daemon, in a network
/// namespace of its own that has the bridge and the address of the first host.
final class NetworkScale {
    private static final int HOSTS = 50;
    private static final Network NETWORK = TestObjects.network("front", 1, false);

    private static final NodeId NODE = new NodeId("n0");

    private final Overlay overlay = new Overlay(Overlay.missing(), Set::of,
            System.err::println, System.err::println, _ -> { });
    private final int tasks;

    private NetworkScale(int tasks) {
        this.tasks = tasks;
    }

    static String run(RunSize size) throws IOException {
        TestEngine.need("own".equals(System.getenv("SWARM_TEST_WORLD")),
                "the bridge is made in a world of the tests' own (root, unshare)");
        StringBuilder text = new StringBuilder(String.format(Locale.ROOT, "a network on one node,"
                + " its tasks on %d hosts%n  %-24s %9s %9s %9s %9s%n", HOSTS, "", "wall ms",
                "daemon", "programs", "heap MiB"));
        for (int services : size == RunSize.FULL ? List.of(10, 30, 100) : List.of(2)) {
            text.append(measure(NetworkScale.class, "" + services, "" + services,
                    "" + size.of(10, 1)));
        }
        for (int services : size == RunSize.FULL ? List.of(100, 10_000) : List.of(100)) {
            text.append(measure(SiteNode.class, "" + services, "40"));
        }
        return text.toString();
    }

    private static String measure(Class<?> main, String... arguments) throws IOException {
        Process process = ChildJvm.start(List.of("unshare", "--net", "sh", "-euc", """
                ip link set lo up
                ip link add eth0 type veth peer name eth1
                ip addr add 10.77.0.1/24 dev eth0
                ip link set eth0 up
                exec "$@"
                """, "sh"), main, arguments);
        String text = new String(process.getInputStream().readAllBytes());
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException("the measurement failed");
        }
        return text;
    }

    /// The arguments are the number of services, of tasks of each, and of changes to measure.
    public static void main(String[] words) throws IOException, InterruptedException {
        int services = Integer.parseInt(words[0]);
        CommandResult.run("sh", "-ec", "ip link add %s up type bridge; ip addr add %s/16 dev %1$s"
                .formatted(NETWORK.bridge(), NETWORK.gateway())).ok();
        int changes = Integer.parseInt(words[2]);
        NetworkScale scale = new NetworkScale(Integer.parseInt(words[1]));
        double before = heapMiB();
        List<NetworkEndpoint> all = new ArrayList<>();
        for (int service = 0; service < services; service++) {
            for (int task = 0; task < scale.tasks; task++) {
                all.add(scale.endpoint(service, task, 0));
            }
        }
        Usage start = Usage.now();
        NetworkTable table = NetworkTable.of(NETWORK, all);
        scale.overlay.set(RouteTables.of(NODE, 4_789, true, List.of(table)), () -> { });
        scale.overlay.awaitApplied();
        String name = services + " x " + scale.tasks + " tasks";
        all.clear();
        System.out.print(start.row(name, 1, before));
        start = Usage.now();
        for (int change = 1; change <= changes; change++) {
            int service = change % services;
            NetworkEndpoint now = scale.endpoint(service, 0, change);
            table = table.with(List.of(now), List.of(scale.endpoint(service, 0, 0).task()));
            scale.overlay.set(RouteTables.of(NODE, 4_789, true, List.of(table)), () -> { });
            scale.overlay.awaitTables();
        }
        System.out.print(start.row("  one replaced", changes, before));
        scale.overlay.close();
        if (!scale.overlay.problem().isEmpty()) {
            throw new IOException(scale.overlay.problem());
        }
    }

    /// Returns a running task. With another `version` it is a replacement on the next host, with an
    /// address and a name of its own.
    private NetworkEndpoint endpoint(int service, int task, int version) {
        int number = service * tasks + task;
        int host = (number + version) % HOSTS;
        String id = String.format(Locale.ROOT, "%012d%013d", version, number);
        String subnet = "10.0." + (10 + service) + ".";
        return new NetworkEndpoint(new TaskId(id), subnet + (version == 0 ? 2 + task
                : 150 + version), new NodeId("n" + host), "10.77.0." + (host + 1),
                List.of("service" + service + "." + (task + 1) + "." + id),
                List.of("service" + service), subnet + 1, List.of(), true, false, false);
    }

    static double heapMiB() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed()
                / (double) (1 << 20);
    }

    /// The time, and the processor time of this process and of the programs that it ran, in ms.
    record Usage(double wall, double own, double programs) {
        static Usage now() throws IOException {
            Path self = Path.of("/proc/self");
            return new Usage(System.nanoTime() / 1e6, ProcessorTime.ownMs(self),
                    ProcessorTime.childrenMs(self));
        }

        String row(String name, int times, double heapBefore) throws IOException {
            Usage now = now();
            return String.format(Locale.ROOT, "  %-24s %9.1f %9.1f %9.1f %9.1f%n", name,
                    (now.wall - wall) / times, (now.own - own) / times,
                    (now.programs - programs) / times, heapMiB() - heapBefore);
        }
    }
}
