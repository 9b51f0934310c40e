package e2e.campaign;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A manager and a worker return to rest after much work that has ended. A service on both keeps
/// one network and one port in use throughout.
final class Ageing {
    private static final int NODES = 2;
    private static final String HEAP = "KiB of live heap";
    private static final String STATE = "KiB of state";
    /// The growth that has a bound of its own: the pools of connections, the last entries, events
    /// and answers in memory, and a further segment and snapshot on disk.
    private static final Map<String, Integer> KEPT =
            Map.of("socket", 16, HEAP, 3 << 10, STATE, 5 << 10, "files", 2);
    private static final String KERNEL = "(iptables-save | grep SWARM; ip -o link; ip rule; "
            + "ip -4 route show table all; ip neigh show nud permanent; bridge fdb | grep dst)";
    private static final String CREATE = "service create -d --no-resolve-image "
            + "--stop-signal KILL --network lasting ";
    private static final String STACK = """
            version: '3.8'
            services:
              web:
                image: busybox:lab
                command: [sleep, 1d]
                stop_signal: KILL
                ports: ['%d:80']
                secrets: [key]
                deploy: {placement: {constraints: [node.id == %s]}}
            secrets:
              key: {file: /etc/passwd}
            """;
    /// Between two looks, which take processor time from the work.
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final TestCluster cluster;
    private final Lab manager;
    /// The kernel entries of each node before the work.
    private final List<List<String>> firstEntries = new ArrayList<>();
    /// The virtual addresses of removed services, which the nodes keep to refuse their clients.
    private final List<String> refused = new ArrayList<>();

    private Ageing(TestCluster cluster) {
        this.cluster = cluster;
        this.manager = cluster.node(0);
    }

    /// Drops this many clients, deploys and removes a fifth as many stacks, and lets twice as many
    /// tasks crash.
    static void run(int clients) throws IOException {
        try (TestCluster cluster = TestCluster.onEngines(1, NODES - 1)) {
            Ageing ageing = new Ageing(cluster);
            ageing.prepare();
            ageing.age(clients);
        }
    }

    /// Does each kind of work a few times, so that its classes are loaded.
    private void prepare() throws IOException {
        cluster.unhurried();
        manager.docker("swarm", "update", "--snapshot-interval", "200").ok();
        manager.docker("network", "create", "-d", "overlay", "lasting").ok();
        docker(CREATE + "--name talker --mode global -p 8080:80 busybox:lab "
                + "sh -c 'echo one; exec sleep 1d'");
        awaitTasks(NODES);
        dropClients(10);
        deployStacks(2);
        crash(20);
    }

    private void age(int clients) throws IOException {
        List<Map<String, Integer>> before = List.of(held(0), held(1));
        firstEntries.addAll(List.of(kernelEntries(0), kernelEntries(1)));
        awaitRest("at first", before);
        dropClients(clients);
        awaitRest("after the clients", before);
        deployStacks(Math.ceilDiv(clients, 5));
        awaitRest("after the stacks", before);
        crash(2 * clients);
        awaitRest("after the restarts", before);
    }

    private void dropClients(int count) throws IOException {
        for (int client = 0; client < count; client += 2) {
            try (SocketChannel logs = LeakCampaign.send(manager,
                    "GET /services/talker/logs?stdout=1&follow=1", "");
                    SocketChannel events = LeakCampaign.send(manager, "GET /events", "")) {
                LeakCampaign.receiveUntil(logs, "one");
                LeakCampaign.receiveUntil(events, "HTTP/1.1 200");
            }
        }
    }

    /// Each stack has another name and port, so that nothing that stays is used again.
    private void deployStacks(int count) throws IOException {
        for (int stack = 0; stack < count; stack++) {
            docker("stack deploy --resolve-image never -c - s" + stack + " <<END\n"
                    + STACK.formatted(9_000 + stack, cluster.id(stack % NODES)) + "END");
            awaitTasks(NODES + 1);
            manager.docker("stack", "rm", "s" + stack).ok();
            awaitTasks(NODES);
        }
    }

    /// Each task adds a byte to a file, and fails.
    private void crash(int count) throws IOException {
        Path runs = Files.writeString(manager.dir().resolve("runs"), "");
        docker(CREATE + "--name crasher --replicas 4 --restart-delay 1ms --mount "
                + "type=bind,src=" + runs + ",dst=/runs busybox:lab sh -c 'echo >>/runs; exit 1'");
        while (Files.size(runs) < count) {
            long before = Files.size(runs);
            Lab.await("a task runs again", () -> {
                Lab.pause(PAUSE);
                return Files.size(runs) > before;
            });
        }
        refused.add(manager.docker("service", "inspect", "-f",
                "{{(index .Endpoint.VirtualIPs 0).Addr}}", "crasher").ok().text().split("/")[0]);
        manager.docker("service", "rm", "crasher").ok();
        awaitTasks(NODES);
    }

    /// Runs the docker client against the manager. A shell reads the arguments.
    private void docker(String arguments) throws IOException {
        manager.shell("docker -H " + manager.host() + " " + arguments).ok();
    }

    private void awaitTasks(int count) throws IOException {
        Lab.await("there are " + count + " tasks, which run", () -> {
            Lab.pause(PAUSE);
            return cluster.list(0, "/tasks").size() == count
                    && cluster.runningTasks(0).size() == count;
        });
    }

    private void awaitRest(String when, List<Map<String, Integer>> before) throws IOException {
        for (int node = 0; node < NODES; node++) {
            awaitRest(when, node, before.get(node));
        }
    }

    private void awaitRest(String when, int node, Map<String, Integer> before) throws IOException {
        Map<String, Integer> now = new TreeMap<>();
        try {
            Lab.await(when + ", node " + node + " holds no more than " + before, () -> {
                now.clear();
                now.putAll(held(node));
                return now.keySet().stream().allMatch(kind -> now.get(kind)
                        <= before.getOrDefault(kind, 0) + KEPT.getOrDefault(kind, 0));
            });
        } finally {
            System.out.println(when + ", node " + node + " holds " + now);
            kernelEntries(node).stream().filter(entry -> !firstEntries.get(node).contains(entry))
                    .forEach(entry -> System.out.println("  new in its kernel: " + entry));
        }
    }

    private List<String> kernelEntries(int node) throws IOException {
        return cluster.net().sh(node, KERNEL).lines().filter(entry -> !isRefusal(entry)).toList();
    }

    private boolean isRefusal(String entry) {
        return refused.stream().anyMatch(address -> entry.startsWith(address + " dev ")
                || entry.contains(" " + address + "/32 ") && entry.endsWith("-REFUSE"));
    }

    private Map<String, Integer> held(int node) throws IOException {
        Lab lab = cluster.node(node);
        Map<String, Integer> held = LeakCampaign.held(lab);
        held.put("kernel entries", kernelEntries(node).size());
        held.put("containers",
                (int) cluster.engine(node).docker("ps", "-aq").ok().text().lines().count());
        held.put(STATE, Integer.valueOf(lab.shell("du -sk " + lab.state() + " | cut -f 1").text()));
        held.put(HEAP, liveKiB(lab));
        // The JDK keeps these for a minute after their last program.
        held.remove("thread process");
        return held;
    }

    /// Fillers are gaps that the collector has not closed.
    private static int liveKiB(Lab lab) throws IOException {
        String classes = CommandResult.run(Path.of(Lab.java()).resolveSibling("jcmd").toString(),
                "" + lab.pid(), "GC.class_histogram").ok().text();
        return classes.lines().map(line -> line.strip().split(" +"))
                .filter(words -> words.length > 3 && words[0].endsWith(":")
                        && !words[3].contains(".Filler"))
                .mapToInt(words -> Integer.parseInt(words[2])).sum() >> 10;
    }
}
