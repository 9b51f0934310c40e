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
import sim.TestObjects;
import swarm.core.model.Network;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.protocol.AgentMessage;
import swarm.core.routes.KnownRoutes;
import swarm.core.routes.LiveTasks;
import swarm.core.routes.SavedRoutes;
import swarm.core.routes.Translation;
import swarm.core.store.SharedMap;
import swarm.net.kernel.Conntrack;
import swarm.net.kernel.Prompts;
import swarm.net.kernel.Tables;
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
    /// Opens connections, and has their entries deleted by the command `%s`, except the one to port
    /// 81. The dialled addresses then refuse. Prints the clients that were reset, the number of
    /// SYNs that open connections have received, and the error for the next packet of a second hop.
    private static final String CLIENTS = """
            ip route add local 240.0.0.0/8 dev lo
            iptables -t nat -A OUTPUT -p tcp --dport 80 -j CONNMARK --set-mark 7
            iptables -t nat -A OUTPUT -p tcp -j DNAT --to-destination 127.0.0.9:80
            /usr/bin/python3 -S - <<'END'
            import os, select, socket
            server = socket.create_server(("127.0.0.9", 80))
            clients, tasks = {}, {}
            for name in "listener", "half-closed", "answered", "kept", "second-hop":
                host = "240.0.16.2" if name == "second-hop" else "127.0.0.3"
                clients[name] = socket.create_connection((host, 81 if name == "kept" else 80))
                tasks[name] = server.accept()[0]
            clients["half-closed"].shutdown(socket.SHUT_WR)
            tasks["answered"].shutdown(socket.SHUT_WR)
            os.system("iptables -t nat -D OUTPUT 2; %s delete >/dev/null")
            print([name for name, client in clients.items()
                   if client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)])
            names, counts = [line.split() for line in open("/proc/net/netstat")][:2]
            print(counts[names.index("TCPSYNChallenge")])
            last = clients["second-hop"]
            last.send(b"?")
            select.select([last], [], [], 60)
            print(os.strerror(last.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)))
            END""";
    /// Opens `%d` connections through a virtual address, which the task then loses without a
    /// packet (TCP_REPAIR), and one that it keeps. Prints how many clients are reset while the
    /// command `%s` runs, and whether the last one still works.
    private static final String LISTENERS = """
            ip route add local 10.0.1.0/24 dev lo
            iptables -t nat -A OUTPUT -d 10.0.1.2 -j DNAT --to-destination 10.0.1.12
            sysctl -qw net.ipv4.tcp_challenge_ack_limit=1000
            ulimit -n 4096
            /usr/bin/python3 -S - <<'END'
            import select, socket, subprocess
            server = socket.create_server(("10.0.1.12", 80))
            def connect():
                client = socket.create_connection(("10.0.1.2", 80), 60, ("10.0.1.99", 0))
                return client, server.accept()[0]
            clients, waiting, reset = [], select.poll(), 0
            for _ in range(%d):
                client, task = connect()
                task.setsockopt(socket.IPPROTO_TCP, 19, 1)
                task.close()
                clients.append(client)
                waiting.register(client, select.POLLERR)
            client, task = connect()
            cleaner = subprocess.Popen("%s", shell=True, stdin=subprocess.PIPE)
            while reset < len(clients) and (ended := waiting.poll(30_000)):
                reset += len([waiting.unregister(file) for file, _ in ended])
            cleaner.communicate()
            print(reset, "reset,", "one works" if not client.getsockopt(
                socket.SOL_SOCKET, socket.SO_ERROR) and client.send(b"?") and task.recv(1) else "")
            END""";
    private static final String RESET = "Connection reset by peer";
    private static final String WITHOUT = "setpriv --inh-caps -%1$s --bounding-set -%1$s ";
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
            assertEquals(kept.toString(), net.sh(0, MAIN + " delete"));
            assertEquals("2", net.sh(0, COUNT));
        }
    }

    @Test void onlyClientsThatAwaitDataOnADeletedEntryArePrompted() throws IOException {
        try (TestNetwork net = TestNetwork.of(1)) {
            assertEquals(List.of("['listener', 'half-closed']", "2", RESET),
                    net.sh(0, CLIENTS.formatted(MAIN)).lines().toList());
        }
    }

    @Test void onlyOldListenersAreResetIfASuccessorServesAtTheirTasksAddress() throws IOException {
        try (TestNetwork net = TestNetwork.of(1)) {
            assertEquals("3 reset, one works",
                    net.sh(0, LISTENERS.formatted(3, MAIN + " replace")));
        }
    }

    /// The host has the limit of kernels before 6.0, which is at most 1,500 answers in a second.
    @Test void moreListenersThanTheirHostAnswersAtOnceAreAllReset() throws IOException {
        try (TestNetwork net = TestNetwork.of(1)) {
            assertEquals("3100 reset, one works",
                    net.sh(0, LISTENERS.formatted(3_100, MAIN + " replace")));
        }
    }

    @Test void withoutARawSocketTheNextPacketGetsTheResetAndTheNodeSaysSo() throws IOException {
        try (TestNetwork net = TestNetwork.of(1)) {
            String main = WITHOUT.formatted("net_raw") + MAIN;
            assertEquals(List.of("[]", "0", RESET),
                    net.sh(0, CLIENTS.formatted(main)).lines().toList());
            assertEquals("conntrack: cannot open a raw socket, so clients that only listen may "
                    + "hang when their task's host is lost", net.sh(0, main + " clean"));
        }
    }

    @Test void refusalOfTheKernelIsAProblemOfTheNode() throws IOException {
        try (TestNetwork net = TestNetwork.of(1)) {
            assertEquals("conntrack: cannot end the connections to tasks that are gone, so their "
                    + "clients may hang: the kernel refuses access to conntrack with error 1",
                    net.sh(0, WITHOUT.formatted("net_admin") + MAIN + " clean"));
        }
    }

    /// `delete` deletes the entries with mark 7, and prints the others that it is offered. `clean`
    /// prints the first problem of a cleaner. `replace` is [#replaceTask].
    public static void main(String[] args) throws IOException {
        if (args[0].equals("delete")) {
            Conntrack.deleteIf(entry -> {
                boolean marked = entry.mark() == 7;
                System.out.print(marked ? "" : entry + "\n");
                return marked;
            }, _ -> false, new Prompts());
            return;
        }
        if (args[0].equals("replace")) {
            replaceTask();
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

    /// Tells a cleaner that the task at 10.0.1.12 has ended, and that another one serves at its
    /// address. The cleaner runs until the input ends.
    private static void replaceTask() throws IOException {
        try (Mesh mesh = new Mesh("127.0.0.1", _ -> { }, _ -> { });
                ConnectionCleaner cleaner = new ConnectionCleaner(mesh, true, _ -> { })) {
            for (LiveTasks tasks : List.of(withTask(1), withTask(2))) {
                cleaner.onDecided(Optional.of(tasks));
                cleaner.onApplied(Optional.of(tasks));
            }
            System.in.readAllBytes();
        }
    }

    private static LiveTasks withTask(int task) {
        Network network = TestObjects.network("front", 1, false);
        var tasks = new AgentMessage.NetworkUpdate(network.id(), Optional.of(network),
                List.of(Tables.web(task, "10.0.1.12", 2, "10.0.1.2")), List.of());
        SavedRoutes routes = new SavedRoutes(
                new AgentMessage.Peers(true, List.of(), List.of(), true),
                new AgentMessage.PortBackends(true, List.of(), List.of()),
                new AgentMessage.Networks(true, 4_789, List.of(tasks)), List.of(), List.of());
        return new LiveTasks(new NodeId("n1"), KnownRoutes.NONE.with(routes), SharedMap.empty(),
                List.of());
    }
}
