package sim.worlds;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import sim.Paths;
import sim.SimHost;
import sim.oracles.RunningContainers;
import sim.oracles.Violation;
import swarm.core.api.ApiResponse;
import swarm.core.model.ClusterSpec;
import swarm.core.model.Node;
import swarm.json.Json;

/// A swarm with slow hosts. The other worlds check that a swarm recovers after its faults. This one
/// checks that it works while a trouble lasts, and that a real loss is still repaired in time.
public final class SlowWorld {
    private static final long DEFAULT_MS =
            ClusterSpec.initial().dispatcher().heartbeatPeriod() / 1_000_000;
    private static final long LASTS_MS = 90_000;
    private static final long WRITES_BEFORE_RETURN_MS = 8_000;

    /// A seed plays the trouble with its number, modulo the number of troubles.
    enum Trouble {
        LINK_AWAY, SWITCH_AWAY, DAEMON_STALLS, LEADERS_DISK, ALL_DISKS, WORKERS_DISK,
        LEADER_LOST_ON_SLOW_DISKS, LEADERS_DISK_HANGS, SETTING_CHANGES, LEADER_KILLED, LEADER_CUT
    }

    private final ClusterWorld world;
    private final Operator operator;
    private final SplittableRandom random;
    /// The hosts that clients use: all that are not lost.
    private final List<SimHost> served;
    /// Makes the names of new objects unique.
    private int objects;

    private SlowWorld(long seed) {
        world = new ClusterWorld(seed);
        operator = new Operator(world);
        random = new SplittableRandom(seed);
        served = new ArrayList<>(world.hosts());
    }

    /// Plays a seed, and returns its summary.
    public static String run(long seed) {
        Trouble trouble = Trouble.values()[Math.floorMod(seed, Trouble.values().length)];
        SlowWorld slow = new SlowWorld(seed);
        try {
            slow.deploy();
            slow.play(trouble);
        } catch (Violation e) {
            throw new Violation(trouble + ": " + e.getMessage() + "\n"
                    + slow.world.timeline.tail(60));
        }
        return trouble + ", leaders " + slow.world.oracle.leaders();
    }

    private void deploy() {
        world.begin();
        world.calm = true;
        setHeartbeat(DEFAULT_MS);
        operator.ask("POST", "/networks/create",
                Json.obj().with("Name", "back").with("Driver", "overlay"));
        startService("web", served.size());
        operator.pass(70_000 + random.nextLong(DEFAULT_MS));
    }

    private void play(Trouble trouble) {
        SimHost leader = world.leader().orElseThrow().host;
        SimHost any = served.get(random.nextInt(served.size()));
        switch (trouble) {
            case LINK_AWAY -> rideOut(() -> cutFor(List.of(any), random.nextLong(6_000, 9_000)));
            case SWITCH_AWAY -> rideOut(() -> cutFor(served, random.nextLong(4_000, 21_000)));
            case DAEMON_STALLS -> rideOut(() -> {
                any.pause();
                world.time.schedule(7_000_000, any::resume);
            });
            case LEADERS_DISK -> rideOut(() -> leader.disk().slowSync(2_000));
            case ALL_DISKS -> rideOut(() -> slowDisks(2_000));
            case WORKERS_DISK -> rideOut(() -> served.getLast().disk().slowSync(8_000));
            case LEADER_LOST_ON_SLOW_DISKS -> {
                setHeartbeat(random.nextBoolean() ? 1_000 : DEFAULT_MS);
                slowDisks(random.nextLong(900, 2_000));
                leader.kill("for good", random.nextBoolean());
                recoverFrom(leader, 60_000, 180_000);
            }
            case LEADERS_DISK_HANGS -> {
                leader.disk().slowSync(3_600_000);
                served.remove(leader);
                await("a write succeeds", world.ms() + 10_000, this::writes);
            }
            case SETTING_CHANGES -> rideOut(this::changeSetting);
            case LEADER_KILLED -> {
                leader.kill("for good", false);
                recoverFrom(leader, 500, 15_000);
            }
            case LEADER_CUT -> {
                world.network.cut(Paths.betweenSides(List.of(leader.number)));
                recoverFrom(leader, 7_000, 15_000);
            }
        }
    }

    /// Checks that no node is down, no write fails, no container changes, and new tasks start.
    private void rideOut(Runnable trouble) {
        RunningContainers before = RunningContainers.of(world);
        world.onApplied = applied -> Violation.unless(
                applied.view().nodes().stream().noneMatch(Node::down), "a node is down");
        trouble.run();
        writeFor(LASTS_MS);
        before.requireSame(RunningContainers.of(world));
        startService("later", served.size());
    }

    private void recoverFrom(SimHost lost, long writeMs, long tasksMs) {
        long lostAt = world.ms();
        served.remove(lost);
        await("a write succeeds", lostAt + writeMs, this::writes);
        await("the tasks run elsewhere", lostAt + tasksMs,
                () -> running("web") >= world.hosts().size());
    }

    private void changeSetting() {
        long leaders = world.oracle.leaders();
        for (long ms : List.of(10_000L, 1_000L, 60_000L, 250L, DEFAULT_MS)) {
            setHeartbeat(ms);
            operator.pass(random.nextLong(15_000));
            writeFor(random.nextLong(5_000));
        }
        Violation.unless(world.oracle.leaders() == leaders, "there was an election");
    }

    private void cutFor(List<SimHost> hosts, long ms) {
        hosts.forEach(host -> world.network.cut(Paths.betweenSides(List.of(host.number))));
        world.time.schedule(1000 * ms, world.network::heal);
        operator.pass(Math.max(0, ms - WRITES_BEFORE_RETURN_MS));
    }

    private void slowDisks(long syncMs) {
        served.forEach(host -> host.disk().slowSync(syncMs));
    }

    private void setHeartbeat(long ms) {
        operator.update("/swarm", "", spec -> spec.with("Dispatcher",
                Json.obj().with("HeartbeatPeriod", ms * 1_000_000)));
    }

    private void startService(String name, int replicas) {
        ApiResponse answer = post("/services/create", """
                {"Name":"%s","Mode":{"Replicated":{"Replicas":%d}},
                 "TaskTemplate":{"Networks":[{"Target":"back"}],
                   "ContainerSpec":{"Image":"busybox:lab","Args":["sleep","1000000"]}},
                 "EndpointSpec":{"Ports":[{"TargetPort":80}]}}""".formatted(name, replicas));
        Violation.unless(answer.status() == 201, answer::message);
        await(name + " runs", world.ms() + 2 * LASTS_MS, () -> running(name) == replicas);
    }

    private int running(String service) {
        return served.stream().mapToInt(host -> host.engine.running(service).size()).sum();
    }

    private void writeFor(long ms) {
        long end = world.ms() + ms;
        while (world.ms() < end) {
            Violation.unless(writes(), "a write has failed");
            operator.pass(random.nextLong(3_000));
        }
    }

    private boolean writes() {
        String config = "{\"Name\":\"c" + ++objects + "\",\"Data\":\"eA==\"}";
        return post("/configs/create", config).status() == 201;
    }

    private ApiResponse post(String path, String body) {
        List<ApiResponse> answers = new ArrayList<>();
        world.users.ask(served, "POST", path, body, answers::add);
        while (answers.isEmpty()) {
            operator.pass(20);
        }
        return answers.getFirst();
    }

    private void await(String what, long untilMs, BooleanSupplier holds) {
        while (!holds.getAsBoolean() && world.ms() <= untilMs) {
            operator.pass(50);
        }
        Violation.unless(world.ms() <= untilMs, "not in time: " + what);
    }
}
