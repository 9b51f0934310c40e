package bench;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// The swarm's networks: their speed between containers on two hosts, compared with a tunnel that
/// is made by hand and with the link between the hosts. [RelayBench] adds an encrypted one.
final class NetworkBench {
    private static final int SERVER = 0;
    private static final int CLIENT = 1;
    private static final int ROUNDS = 15;

    private final TestCluster cluster;
    private final int rounds;

    private NetworkBench(TestCluster cluster, int rounds) {
        this.rounds = rounds;
        this.cluster = cluster;
    }

    static String run() throws IOException {
        String relay = RelayBench.run();
        try (TestCluster cluster = TestCluster.onEngines(1, 1)) {
            NetworkBench bench = new NetworkBench(cluster, ROUNDS);
            cluster.node(0).docker("network", "create", "-d", "overlay", "front").ok();
            bench.create("peer", "exec sleep 1d", "--mode", "global");
            Lab.await("all tasks run", () -> cluster.runningTasks(0).size() == 2);
            return bench.traffic() + relay;
        }
    }

    private void create(String name, String script, String... flags) throws IOException {
        List<String> words = new ArrayList<>(List.of("service", "create", "-d", "--name", name,
                "--network", "front", "--no-resolve-image", "--stop-signal", "KILL"));
        words.addAll(List.of(flags));
        words.addAll(List.of("busybox:lab", "sh", "-c", script));
        cluster.node(0).docker(words.toArray(String[]::new)).ok();
    }

    /// A path between two hosts: the peers at its ends, and the server's address.
    private record NetworkPath(String name, TrafficPeer server, TrafficPeer client,
            String address) {
        static NetworkPath of(String name, Function<Integer, List<String>> on, String address)
                throws IOException {
            return new NetworkPath(name, new TrafficPeer(on.apply(SERVER)),
                    new TrafficPeer(on.apply(CLIENT)), address);
        }
    }

    private String traffic() throws IOException {
        List<String> pids = List.of(peer(SERVER, "{{.State.Pid}}"),
                peer(CLIENT, "{{.State.Pid}}"));
        connect(SERVER, CLIENT);
        connect(CLIENT, SERVER);
        List<NetworkPath> paths = List.of(
                NetworkPath.of("vxlan and bridge by hand",
                        host -> List.of("nsenter", "--net=/run/netns/hand" + host), "10.99.0.1"),
                NetworkPath.of("network of the swarm",
                        host -> List.of("nsenter", "--target", pids.get(host), "--net"),
                        peer(SERVER, "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}")),
                NetworkPath.of("link between the hosts", cluster.net()::on, cluster.net()
                .address(SERVER)));
        try {
            return new Comparison("bulk between two hosts", "MB/s", rounds).run(paths.stream()
                    .map(path -> new Variant(path.name(), () -> path.client().bulk(path.address())))
                    .toList())
                    + new Comparison("a byte there and back", "us", rounds).run(paths.stream()
                    .map(path ->
                    new Variant(path.name(), () -> path.client().pingUs(path.address())))
                    .toList());
        } finally {
            paths.forEach(path -> {
                path.server().close();
                path.client().close();
            });
            run("ip", "netns", "del", "hand" + SERVER);
            run("ip", "netns", "del", "hand" + CLIENT);
        }
    }

    /// Returns a field of the container of the service `peer` on a host.
    private String peer(int host, String format) throws IOException {
        return cluster.engine(host).docker("inspect", "--format", format,
                cluster.engine(host).container("peer")).ok().text();
    }

    /// Connects a namespace on a host with that on the other, without any firewall.
    private void connect(int host, int other) throws IOException {
        List<String> words = new ArrayList<>(cluster.net().on(host));
        words.addAll(List.of("sh", "-euc", """
                calls=/proc/sys/net/bridge/bridge-nf-call-iptables
                [ ! -e $calls ] || echo 0 >$calls
                ip link add hand type bridge
                ip link set hand up
                ip link add vxhand type vxlan id 1 remote %s dstport 4790
                ip link set vxhand mtu 1450 master hand up
                ip netns add hand%d
                ip link add vhand type veth peer name eth0 netns hand%2$d
                ip link set vhand mtu 1450 master hand up
                ip -n hand%2$d addr add 10.99.0.%d/24 dev eth0
                ip -n hand%2$d link set eth0 mtu 1450 up
                """.formatted(cluster.net().address(other), host, host + 1)));
        run(words.toArray(String[]::new));
    }

    private static void run(String... words) throws IOException {
        CommandResult.run(Map.of(), List.of(words)).ok();
    }
}
