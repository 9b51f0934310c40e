package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.engine.Container;
import swarm.core.model.Ids;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.Change;

/// After any faults of links, leaders, agents and engines, the running containers are those that
/// are wanted, nothing is left behind, and nothing healthy was restarted. Seeded; a failing seed is
/// in the message. (F50, F52, F53, F54, F55)
class ConvergenceTest {
    private static final int SEEDS = Integer.getInteger("agent.seeds", 40);
    private static final int FIRST = Integer.getInteger("agent.seed", 1);
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private AgentWorld world;
    private Random random;
    private int wanted;

    @Test
    void agentConvergesAfterFaultsWithoutLeaks() {
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            begin(seed);
            for (int turn = 0; turn < 40; turn++) {
                disturb();
                pass(random.nextInt(4_000));
            }
            heal();
            checkNodes("seed " + seed);
        }
    }

    @Test
    void healthyTasksAreNeverRestarted() {
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            begin(seed);
            pass(5_000);
            List<Task> before = world.view().tasks();
            for (int turn = 0; turn < 15; turn++) {
                disturbAgent();
                pass(5_000 + random.nextInt(5_000));
            }
            heal();
            checkNodes("seed " + seed);
            for (Task task : before) {
                String log = "seed " + seed + ": " + task;
                assertTrue(world.view().task(task.id()).isPresent(), log);
                Task after = world.task(task.id().text());
                assertEquals(0, after.status().run(), "seed " + seed + ": " + after);
                assertEquals(TaskState.RUNNING, after.state(), "seed " + seed + ": " + after);
                assertEquals(1, host(task).engine().starts(task.containerName()),
                        "seed " + seed + ": " + after);
            }
        }
    }

    private void begin(int seed) {
        random = new Random(seed);
        world = new AgentWorld(random, NODES);
        wanted = 2 + random.nextInt(6);
        world.run(1_000);
    }

    /// Advances the time. Every 100 ms the test does the work of the other control loops.
    private void pass(long ms) {
        for (long done = 0; done < ms; done += 100) {
            world.run(100);
            orchestrate();
        }
    }

    private void orchestrate() {
        List<Change> changes = new ArrayList<>();
        int live = 0;
        for (Task task : world.latestView().tasks()) {
            boolean up = nodeUp(task);
            if (task.desiredState().after(TaskState.RUNNING)) {
                boolean over = task.state().terminal();
                boolean given = !up && task.desiredState() == TaskState.REMOVE;
                if (given || over && (task.desiredState() == TaskState.REMOVE
                        || random.nextInt(500) == 0)) {
                    changes.add(Change.Delete.of(task));
                }
            } else if (task.state().terminal() || !up) {
                changes.add(new Change.Update(task.withDesired(TaskState.SHUTDOWN)));
            } else if (++live > wanted) {
                changes.add(new Change.Update(task.withDesired(TaskState.REMOVE)));
            }
        }
        List<String> up = NODES.stream().filter(this::up).toList();
        for (; live < wanted && !up.isEmpty(); live++) {
            changes.add(new Change.Create(TestObjects.task(Ids.random(random),
                    up.get(random.nextInt(up.size())), random.nextInt(4) == 0
                    ? "stubborn" : "run")));
        }
        if (!changes.isEmpty()) {
            world.change(changes);
        }
    }

    private void disturb() {
        AgentWorld.Host host = someHost();
        switch (random.nextInt(15)) {
            case 0 -> world.holdElection(random.nextInt(2_000));
            case 1, 2 -> world.cut(host, random.nextBoolean());
            case 3 -> {
                if (world.isRunning(host)) {
                    world.killAgent(host);
                } else {
                    wipeSometimes(host);
                    world.startAgent(host);
                }
            }
            case 4 -> host.engine().lossy(3 + random.nextInt(20));
            case 5 -> host.engine().down(world.now(), random.nextInt(8_000),
                    random.nextBoolean(), random.nextBoolean());
            case 6 -> someContainer(host, host.engine()::kill);
            case 7 -> someContainer(host, host.engine()::removeByHand);
            case 8 -> someContainer(host, host.engine()::startByHand);
            case 9 -> someContainer(host, name -> host.engine().pause(name, random.nextBoolean()));
            case 10 -> host.engine().muteEvents(random.nextBoolean());
            case 11 -> world.dropOneIn(random.nextInt(10));
            case 12 -> wanted = random.nextInt(8);
            case 13 -> world.misdialOneIn(random.nextInt(4));
            default -> world.freezeLeader(random.nextInt(5_000));
        }
    }

    /// Causes a fault that no healthy task may notice. All faults are shorter than three
    /// heartbeats.
    private void disturbAgent() {
        AgentWorld.Host host = someHost();
        switch (random.nextInt(5)) {
            case 0 -> {
                world.misdialOneIn(random.nextInt(4));
                world.holdElection(random.nextInt(1_500));
            }
            case 1 -> {
                world.cut(host, true);
                world.run(random.nextInt(1_400));
                world.cut(host, false);
            }
            case 2 -> {
                world.killAgent(host);
                world.run(random.nextInt(1_500));
                wipeSometimes(host);
                world.startAgent(host);
            }
            case 3 -> host.engine().lossy(3 + random.nextInt(20));
            default -> host.engine().down(world.now(), random.nextInt(8_000),
                    random.nextBoolean(), false);
        }
    }

    private void wipeSometimes(AgentWorld.Host host) {
        if (random.nextInt(3) == 0) {
            world.wipeDisk(host);
        }
    }

    private void heal() {
        for (String node : NODES) {
            AgentWorld.Host host = world.host(node);
            world.cut(host, false);
            host.engine().lossy(0);
            host.engine().muteEvents(false);
            for (Container container : host.engine().containers()) {
                host.engine().pause(container.name(), false);
            }
            if (!world.isRunning(host)) {
                world.startAgent(host);
            }
        }
        wanted = Math.max(1, wanted);
        world.dropOneIn(0);
        pass(90_000);
    }

    private void checkNodes(String seed) {
        for (String node : NODES) {
            assertEquals(Node.State.READY, world.view().node(new NodeId(node))
                    .orElseThrow().status().state(), seed);
            AgentWorld.Host host = world.host(node);
            SortedSet<String> running = new TreeSet<>();
            SortedSet<String> known = new TreeSet<>();
            for (Task task : world.view().tasksOn(host.id())) {
                known.add(task.containerName());
                if (task.desiredState() == TaskState.RUNNING) {
                    assertEquals(TaskState.RUNNING, task.state(), seed + ": " + task);
                    running.add(task.containerName());
                } else {
                    assertTrue(task.state().terminal(), seed + ": " + task);
                }
            }
            assertEquals(running, AgentWorld.runningContainers(host), seed + ": runs on " + node);
            for (Container container : host.engine().containers()) {
                assertTrue(known.contains(container.name()),
                        seed + ": left behind on " + node + ": " + container);
            }
        }
        assertEquals(wanted, world.view().tasks().stream()
                .filter(task -> task.state() == TaskState.RUNNING).count(), seed);
    }

    private boolean nodeUp(Task task) {
        return up(task.nodeId().orElseThrow().text());
    }

    private boolean up(String node) {
        return world.latestView().node(new NodeId(node)).orElseThrow().status().state()
                == Node.State.READY;
    }

    private AgentWorld.Host host(Task task) {
        return world.host(task.nodeId().orElseThrow().text());
    }

    private AgentWorld.Host someHost() {
        return world.host(NODES.get(random.nextInt(NODES.size())));
    }

    private void someContainer(AgentWorld.Host host, java.util.function.Consumer<String> what) {
        List<Container> containers = host.engine().containers();
        if (!containers.isEmpty()) {
            what.accept(containers.get(random.nextInt(containers.size())).name());
        }
    }
}
