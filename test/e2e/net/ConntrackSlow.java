package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import sim.SiteRoutes;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.routes.KnownRoutes;
import swarm.core.routes.LiveTasks;
import swarm.core.routes.Translation;
import swarm.core.store.SharedMap;
import swarm.net.kernel.Conntrack;
import swarm.net.proxy.Mesh;
import swarm.node.agent.ConnectionCleaner;

/// The kernel's table of connections, on a host of its own. [#main] runs there.
class ConntrackSlow {
    /// Far more than one datagram of the kernel holds.
    private static final int ENTRIES = 2_000;
    /// Three addresses are translated, and nothing is answered.
    private static final String RULES = """
            iptables -A INPUT -j DROP
            iptables -t raw -A OUTPUT -d 127.0.0.4 -j CT --zone-orig 9
            iptables -t nat -A OUTPUT -d 127.0.0.2,127.0.0.4 -j CONNMARK --set-mark 7
            iptables -t nat -A OUTPUT -d 127.0.0.2 -p tcp -j DNAT --to-destination 127.0.0.200
            iptables -t nat -A OUTPUT -d 127.0.0.3 -p tcp -j DNAT --to-destination 127.0.0.201:80
            iptables -t nat -A OUTPUT -d 127.0.0.4 -p udp -j DNAT --to-destination 127.0.0.200
            echo 3600 | tee /proc/sys/net/netfilter/nf_conntrack_udp_timeout \\
                /proc/sys/net/netfilter/nf_conntrack_tcp_timeout_syn_sent
            """;
    private static final String COUNT = "cat /proc/sys/net/netfilter/nf_conntrack_count";
    private static final String MAIN = Lab.java() + " -XX:TieredStopAtLevel=1 -Xmx16m "
            + "--enable-native-access=ALL-UNNAMED -cp " + System.getProperty("java.class.path")
            + " " + ConntrackSlow.class.getName();

    @Test void onlyTheChosenTranslationsAreDeleted() throws IOException {
        try (TestNetwork net = TestNetwork.of(1)) {
            net.sh(0, RULES);
            for (String words : List.of("127.0.0.2 " + ENTRIES, "127.0.0.3 1", "127.0.0.200 1")) {
                net.sh(0, TrafficLab.PEER + "fill " + words);
            }
            net.sh(0, "bash -c 'echo >/dev/udp/127.0.0.4/80'");
            assertEquals("" + (ENTRIES + 3), net.sh(0, COUNT));
            Translation kept = new Translation("tcp", 0x7f000003, 1_024, 0x7f0000c9, 80, 0);
            assertEquals(new Conntrack.Entry(kept, 0).toString(), net.sh(0, MAIN + " delete"));
            assertEquals("2", net.sh(0, COUNT));
        }
    }

    @Test void connectionIsQuietUntilItsClientSendsInVain() throws IOException {
        try (TestNetwork net = TestNetwork.of(1)) {
            net.sh(0, "iptables -t nat -A OUTPUT -d 127.0.0.3 -j DNAT --to-destination 127.0.0.9");
            String script = """
                    /usr/bin/python3 -S - <<'END'
                    import os, socket
                    server = socket.create_server(("", 80))
                    client = socket.create_connection(("127.0.0.3", 80))
                    os.system("iptables -A INPUT -j DROP; MAIN delete")
                    client.send(b"?")
                    os.system("MAIN delete")
                    END""";
            assertEquals(List.of("seconds", "0"), net.sh(0, script.replace("MAIN", MAIN)).lines()
                    .map(entry -> entry.replaceAll(".*quietMs=|]", ""))
                    .map(ms -> ms.replaceFirst("^[0-9]{1,2}000$", "seconds")).toList());
        }
    }

    @Test void refusalOfTheKernelIsAProblemOfTheNode() throws IOException {
        try (TestNetwork net = TestNetwork.of(1)) {
            assertEquals("conntrack: cannot end the connections to tasks that are gone, so their "
                    + "clients may hang: the kernel refuses access to conntrack with error 1",
                    net.sh(0, "setpriv --inh-caps -net_admin --bounding-set -net_admin " + MAIN
                            + " clean"));
        }
    }

    /// `delete` deletes the entries with mark 7, and prints the others that it is offered. `clean`
    /// prints the first problem of a cleaner.
    public static void main(String[] args) throws IOException {
        if (args[0].equals("delete")) {
            Conntrack.deleteIf(entry -> {
                boolean marked = entry.translation().mark() == 7;
                System.out.print(marked ? "" : entry + "\n");
                return marked;
            });
            return;
        }
        List<Problem> problems = new CopyOnWriteArrayList<>();
        try (Mesh mesh = new Mesh("127.0.0.1", _ -> { }, _ -> { });
                ConnectionCleaner cleaner = new ConnectionCleaner(mesh, true, problems::add)) {
            cleaner.onApplied(Optional.of(new LiveTasks(new NodeId("n1"),
                    KnownRoutes.NONE.with(new SiteRoutes(300).all()), SharedMap.empty(),
                    List.of())));
            Lab.await("a problem is reported", () -> !problems.isEmpty());
        }
        System.out.println(problems.getFirst().kind() + ": " + problems.getFirst().cause());
    }
}
