package e2e.campaign;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.json.Json;

/// Injects faults into five daemons on hosts of their own while clients read and write. In each
/// round hosts are killed, frozen, cut off, cut off in one direction, given a lossy network, or
/// lose their power, one or all of them; several faults can overlap. Then everything is repaired.
///
/// Invariants: the clients got correct answers (`ChaosClients`). All nodes are ready again, and
/// each slot of a service runs once. If a round ends before the tasks of a node may be moved, all
/// tasks are the same as before, except on nodes that lost their power, whichever manager led.
/// Every other round has a short heartbeat, so that tasks may be moved early.
final class Chaos {
    private static final int NODES = 5;
    private static final int FAULTS_MAX = 4;
    private static final int APART_MS_MAX = 2_000;
    private static final int LAST_MS_MAX = 4_000;
    /// The number of missed heartbeats after which a node's tasks are moved.
    private static final int MISSED = 3;

    private enum Fault { KILL, POWER, FREEZE, ISOLATE, DROP_INCOMING, DROP_OUTGOING, LOSE_PACKETS,
            ALL_OFF }

    private final TestCluster cluster;
    private final Random random;
    /// The nodes that had a fault in this round, and the nodes that lost their tasks.
    private final TreeSet<Integer> faulty = new TreeSet<>();
    private final TreeSet<Integer> restartedHosts = new TreeSet<>();
    /// The faults of this round, in words.
    private final List<String> log = new ArrayList<>();

    private Chaos(TestCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    /// Runs this many rounds in a swarm of three or five managers, and prints
    /// the faults of each round.
    static void run(long seed, int rounds) throws IOException {
        Random random = new Random(seed);
        int managers = random.nextBoolean() ? 3 : 5;
        try (TestCluster cluster = TestCluster.onHosts(managers, NODES - managers)) {
            cluster.createWeb(0);
            Chaos chaos = new Chaos(cluster, random);
            for (int round = 1; round <= rounds; round++) {
                chaos.round(round);
            }
        }
    }

    private void round(int number) throws IOException {
        faulty.clear();
        restartedHosts.clear();
        log.clear();
        ChaosClients clients = new ChaosClients(cluster, "r" + number + "-", random);
        try {
            int heartbeatS = number % 2 == 0 ? 2 : 10;
            cluster.heartbeat(heartbeatS + "s");
            TreeMap<String, String> before = converged();
            int leader = cluster.leader(0).orElseThrow();
            clients.begin();
            long begun = System.nanoTime();
            injectFaults(leader);
            healAll();
            long healed = System.nanoTime();
            cluster.awaitStates(TreeMap::new);
            TreeMap<String, String> after = converged();
            long well = System.nanoTime();
            clients.end();
            if (well - begun < MISSED * heartbeatS * 1_000_000_000L) {
                assertUndisturbed(before, after);
            }
            System.out.println("round " + number + ": " + String.join(", ", log) + ": " + clients
                    + ", well after " + (well - healed) / 1_000_000 + " ms");
            clients.clear();
        } catch (AssertionError wrong) {
            throw new AssertionError("round " + number + ", " + log + ", " + clients + ": "
                    + wrong.getMessage() + "\n" + cluster.logs(), wrong);
        }
    }

    private void injectFaults(int leader) throws IOException {
        int faults = 1 + random.nextInt(FAULTS_MAX);
        for (int i = 0; i < faults; i++) {
            Lab.pause(Duration.ofMillis(random.nextInt(APART_MS_MAX)));
            Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
            int node = random.nextInt(3) == 0 ? leader : random.nextInt(NODES);
            log.add(fault + (fault == Fault.ALL_OFF ? "" : " node" + (node + 1)));
            inject(fault, node);
            if (random.nextInt(4) == 0) {
                Lab.pause(Duration.ofMillis(random.nextInt(APART_MS_MAX)));
                log.add("heal node" + (node + 1));
                heal(node);
            }
        }
        Lab.pause(Duration.ofMillis(random.nextInt(LAST_MS_MAX)));
    }

    private void inject(Fault fault, int node) throws IOException {
        Lab lab = cluster.node(node);
        faulty.add(node);
        switch (fault) {
            case KILL -> lab.kill();
            case POWER -> {
                restartedHosts.add(node);
                lab.killWithTasks();
            }
            case FREEZE -> {
                if (lab.alive()) {
                    Lab.signal("STOP", lab.pid());
                }
            }
            case ISOLATE -> cluster.net().isolate(node);
            case DROP_INCOMING -> cluster.net().dropIncoming(node);
            case DROP_OUTGOING -> cluster.net().dropOutgoing(node);
            case LOSE_PACKETS -> cluster.net().losePackets(node);
            case ALL_OFF -> {
                for (int i = 0; i < NODES; i++) {
                    inject(Fault.POWER, i);
                }
            }
        }
    }

    private void healAll() throws IOException {
        List<Integer> nodes = new ArrayList<>(faulty);
        Collections.shuffle(nodes, random);
        for (int node : nodes) {
            heal(node);
        }
    }

    private void heal(int node) throws IOException {
        cluster.net().heal(node);
        if (cluster.node(node).alive()) {
            Lab.signal("CONT", cluster.node(node).pid());
        } else {
            cluster.start(node);
        }
    }

    /// Waits until each slot runs once, and returns the running tasks and their nodes.
    private TreeMap<String, String> converged() throws IOException {
        Lab.await("each slot runs once", () -> {
            TreeSet<Long> slots = new TreeSet<>();
            TreeMap<String, String> running = cluster.runningTasks(0);
            for (Json task : cluster.list(0, "/tasks")) {
                if (running.containsKey(task.asObj().str("ID"))) {
                    slots.add(task.asObj().num("Slot"));
                }
            }
            return slots.size() == TestCluster.REPLICAS && running.size() == TestCluster.REPLICAS
                    && cluster.processes() == TestCluster.REPLICAS;
        });
        return cluster.runningTasks(0);
    }

    private void assertUndisturbed(Map<String, String> before, Map<String, String> after) {
        before.forEach((task, node) -> {
            boolean kept = restartedHosts.stream().noneMatch(each -> cluster.id(each).equals(node));
            if (kept && !node.equals(after.get(task))) {
                throw new AssertionError("task " + task + " of node " + node
                        + ", which was never away for long, is not the same any more: " + after);
            }
        });
    }
}
