package bench;

import e2e.ApiClient;
import e2e.Lab;
import e2e.TestCluster;
import e2e.cluster.BackgroundWriters;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import run.Argument;

/// The time that a swarm of real processes needs to recover: three managers and two workers on
/// hosts of their own, with one kind of failure after the other. Each figure is shown with its goal
/// and with the time that Docker's own swarm took on such a machine with its defaults. At the end
/// `WorkerLoss` measures Docker itself. `N` is the number of tries.
final class Failover {
    private static final int MANAGERS = 3;
    private static final int WORKER = 4;
    /// One of this many tries includes the slow steps.
    private static final int SELDOM = 4;
    private static final Duration REST = Duration.ofSeconds(2);
    /// The polling interval for durations of about a tenth of a second.
    private static final Duration GLANCE = Duration.ofMillis(2);
    private static final int GLANCES = 10_000;

    private final Figures figures;
    private final int tries;
    /// The least time for which the leader is cut off in the tries with slow steps.
    private final long longMs;
    private long names;

    private Failover(Figures figures, int tries, long longMs) {
        this.figures = figures;
        this.tries = tries;
        this.longMs = longMs;
    }

    static String run(RunSize size) throws IOException {
        Figures figures = new Figures(size);
        long tries = new Argument("N", System.getProperty("bench.n", ""))
                .number(1, 100, size.of(8, 1));
        Failover failover = new Failover(figures, (int) tries, size.of(30_000, 0));
        String title = "back after a loss, ms (goal; Docker 20.10 with its defaults), "
                + failover.tries + " tries";
        figures.print(title);
        long begun = System.nanoTime();
        try (TestCluster cluster = TestCluster.onHosts(MANAGERS, 2)) {
            figures.took("five nodes up (15,000; -)", begun);
            cluster.createWeb(0);
            for (int i = 0; i < failover.tries; i++) {
                failover.killLeader(cluster);
                failover.stopLeader(cluster);
                failover.cutLeader(cluster, i % SELDOM == 0 ? failover.longMs : 0);
                failover.killWorker(cluster);
                failover.cutWorker(cluster);
                failover.blip(cluster, i);
                failover.join(cluster);
                failover.powerOff(cluster);
                if (i % SELDOM == 0) {
                    failover.rebootWithoutQuorum(cluster);
                }
            }
        }
        WorkerLoss.measure(figures, size);
        return title + "\n" + figures.table();
    }

    /// Kills the leader with its tasks. Measures the time until another manager acknowledges a
    /// write, and until the tasks run on other nodes.
    private void killLeader(TestCluster cluster) throws IOException {
        int leader = leaderAtRest(cluster);
        int other = (leader + 1) % MANAGERS;
        try (ApiClient api = new ApiClient(cluster.node(other))) {
            write(api);
            long begun = System.nanoTime();
            cluster.node(leader).killWithTasks();
            write(api);
            figures.took("leader killed, a write is acknowledged (500; 13,200)", begun);
            cluster.awaitRescheduled(other, leader);
            figures.took("its machine lost, its tasks run elsewhere (6,000; 50,300)", begun);
        }
        cluster.start(leader);
        cluster.awaitStates(TreeMap::new);
    }

    /// Stops the leader cleanly, once while clients of another manager write without a
    /// pause, and once without load.
    private void stopLeader(TestCluster cluster) throws IOException {
        stopUnderLoad(cluster);
        int leader = leaderAtRest(cluster);
        int other = (leader + 1) % MANAGERS;
        try (ApiClient api = new ApiClient(cluster.node(other))) {
            write(api);
            ProcessHandle daemon = ProcessHandle.of(cluster.node(leader).pid()).orElseThrow();
            long begun = System.nanoTime();
            daemon.destroy();
            for (int i = 0; i < GLANCES && cluster.leader(other).orElse(leader) == leader; i++) {
                Lab.pause(GLANCE);
            }
            write(api);
            figures.took("leader told to stop, a write is acknowledged (100; 12,100)", begun);
        }
        cluster.node(leader).stop();
        cluster.start(leader);
        cluster.awaitStates(TreeMap::new);
    }

    private void stopUnderLoad(TestCluster cluster) throws IOException {
        int leader = leaderAtRest(cluster);
        try (BackgroundWriters writers = new BackgroundWriters(
                List.of(cluster.node((leader + 1) % MANAGERS)), Duration.ZERO)) {
            writers.awaitMore();
            figures.add("slowest of steady writes, nothing happens", writers.slowestMs());
            Lab.signal("TERM", cluster.node(leader).pid());
            cluster.node(leader).stop();
            writers.awaitMore();
            figures.add("slowest of steady writes, the leader stops (100; -)",
                    writers.slowestMs());
            writers.failures().forEach(said ->
                    figures.note("a write failed at a stop: " + said));
        }
        cluster.start(leader);
        cluster.awaitStates(TreeMap::new);
    }

    /// Cuts the leader's link until its tasks have moved, and for at least
    /// `leastMs`, and then restores it.
    private void cutLeader(TestCluster cluster, long leastMs) throws IOException {
        int leader = leader(cluster);
        int other = (leader + 1) % MANAGERS;
        int next;
        try (ApiClient api = new ApiClient(cluster.node(other))) {
            write(api);
            long begun = System.nanoTime();
            cluster.net().isolate(leader);
            write(api);
            figures.took("leader cut off, a write is acknowledged (2,000; 20,100)", begun);
            cluster.awaitRescheduled(other, leader);
            next = leader(cluster, other);
            long apartMs = (System.nanoTime() - begun) / 1_000_000;
            Lab.pause(Duration.ofMillis(Math.max(0, leastMs - apartMs)));
        }
        long healed = System.nanoTime();
        cluster.net().heal(leader);
        cluster.awaitStates(TreeMap::new);
        figures.took("healed after " + (leastMs > 0 ? leastMs / 1_000 + " s" : "its tasks moved")
                + ", all nodes ready (3,000; 46,600)", healed);
        if (leader(cluster, other) != next) {
            figures.note("a heal deposed the leader");
        }
    }

    private void killWorker(TestCluster cluster) throws IOException {
        fillWorker(cluster);
        long begun = System.nanoTime();
        cluster.node(WORKER).killWithTasks();
        cluster.awaitRescheduled(0, WORKER);
        figures.took("worker killed, its tasks run elsewhere (4,000; 19,100)", begun);
        cluster.start(WORKER);
        cluster.awaitStates(TreeMap::new);
    }

    private void cutWorker(TestCluster cluster) throws IOException {
        fillWorker(cluster);
        long begun = System.nanoTime();
        cluster.net().isolate(WORKER);
        cluster.awaitRescheduled(0, WORKER);
        figures.took("worker cut off, its tasks run elsewhere (5,000; 20,100)", begun);
        cluster.net().heal(WORKER);
        cluster.awaitStates(TreeMap::new);
    }

    /// Cuts a worker's link for two seconds. This must not move tasks, whenever it begins.
    private void blip(TestCluster cluster, int phase) throws IOException {
        fillWorker(cluster);
        TreeMap<String, String> before = cluster.runningTasks(0);
        Lab.pause(Duration.ofMillis(phase * 50L));
        cluster.net().isolate(WORKER);
        Lab.pause(Duration.ofSeconds(2));
        cluster.net().heal(WORKER);
        cluster.awaitStates(TreeMap::new);
        if (!cluster.runningTasks(0).equals(before)) {
            figures.note("a blip of 2 s in phase " + phase + " moved tasks");
        }
    }

    private void join(TestCluster cluster) throws IOException {
        cluster.node(WORKER).swarm("leave").ok();
        String worker = cluster.token("worker");
        long begun = System.nanoTime();
        cluster.join(WORKER, worker).ok();
        figures.took("worker joins, command and all (500; 300)", begun);
        cluster.node(2).swarm("leave", "--force").ok();
        String manager = cluster.token("manager");
        begun = System.nanoTime();
        cluster.join(2, manager).ok();
        figures.took("manager joins, command and all (1,000; -)", begun);
        cluster.awaitStates(TreeMap::new);
    }

    /// Kills all nodes with their tasks at once and starts them again.
    private void powerOff(TestCluster cluster) throws IOException {
        for (Lab node : cluster.nodes()) {
            node.killWithTasks();
        }
        for (int i = 0; i < cluster.nodes().size(); i++) {
            cluster.start(i);
        }
        long begun = System.nanoTime();
        leader(cluster);
        figures.took("all killed, started: a leader is known (2,000; 20,600)", begun);
        cluster.awaitStates(TreeMap::new);
        Lab.await("all replicas run", () -> cluster.runningTasks(0).size() == TestCluster.REPLICAS);
        figures.took("all killed, started: all tasks run (-; -)", begun);
    }

    /// Kills two of three managers, and restarts a worker that lost its power.
    private void rebootWithoutQuorum(TestCluster cluster) throws IOException {
        fillWorker(cluster);
        long tasks = alive(cluster.node(WORKER));
        cluster.node(1).killWithTasks();
        cluster.node(2).killWithTasks();
        cluster.node(WORKER).killWithTasks();
        long begun = System.nanoTime();
        cluster.start(WORKER);
        Lab.await("its tasks run", () -> alive(cluster.node(WORKER)) == tasks);
        figures.took("no quorum, a worker starts again: its tasks run (-; never)", begun);
        cluster.start(1);
        cluster.start(2);
        cluster.awaitStates(TreeMap::new);
        Lab.await("all replicas run", () -> cluster.runningTasks(0).size() == TestCluster.REPLICAS);
    }

    private static long alive(Lab node) throws IOException {
        return node.taskPids().stream().filter(pid -> ProcessHandle.of(pid).isPresent()).count();
    }

    /// Replaces all tasks until the worker has one.
    private void fillWorker(TestCluster cluster) throws IOException {
        while (!cluster.runningTasks(0).containsValue(cluster.id(WORKER))) {
            cluster.node(0).swarm("service", "update", "--force", "--update-parallelism", "0",
                    "--update-monitor", "1ms", "web").ok();
        }
    }

    /// Waits until the nodes that were started last have settled, and returns the leader.
    private int leaderAtRest(TestCluster cluster) throws IOException {
        Lab.pause(REST);
        return leader(cluster);
    }

    private int leader(TestCluster cluster) throws IOException {
        return leader(cluster, 0);
    }

    private int leader(TestCluster cluster, int asked) throws IOException {
        int[] found = {-1};
        Lab.await("a leader is known", () -> {
            found[0] = cluster.leader(asked).orElse(-1);
            return found[0] >= 0;
        });
        return found[0];
    }

    /// Repeats a write until it is acknowledged.
    private void write(ApiClient api) throws IOException {
        String name = "w" + names++;
        Lab.await("a write is acknowledged", () -> {
            int status = api.ask("POST", "/services/create", "{\"Name\":\"" + name
                    + "\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"x\"}},"
                    + "\"Mode\":{\"Replicated\":{\"Replicas\":0}}}").status();
            return status == 201 || status == 409;
        });
    }
}
