package sim.worlds;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;
import sim.Paths;
import sim.SimDisk;
import sim.SimHost;
import swarm.core.agent.AgentInput;
import swarm.core.engine.Container;
import swarm.core.roles.DirectoryOrigin;

/// The faults of the cluster world: how long each lasts, and how it is repaired.
public final class ClusterFaults extends FaultSchedule<ClusterFaults.Kind> {
    /// The faults, and the operations that are done at a bad moment.
    public enum Kind {
        KILL, KILL_LEADER, KILL_ALL, KILL_AT_OUTPUT, POWER, POWER_ALL, POWER_AT_DISK, PAUSE,
        PAUSE_LEADER, PARTITION, ISOLATE, ONE_WAY, LOSS, DELAY, SLOW_DISK, FAILED_SYNC,
        CLOCK_LEAP, CLOCK_PACE, ENGINE_AWAY, ENGINE_HANGS, ENGINE_LOSSY, CONTAINER_DIES,
        CONTAINER_REMOVED, TRANSFER_LEADERSHIP, LOSE_DISK, LEAVE, FLAP, SLOW, STOP, REBOOT,
        WALL_CLOCK_JUMP, CONTAINER_PAUSED, PRUNE, COPY_STATE
    }

    private final ClusterWorld world;

    ClusterFaults(ClusterWorld world, RandomGenerator random) {
        super(Kind.values(), world, random, new Gap(1, 6));
        this.world = world;
    }

    @Override void heal() {
        world.network.heal();
        for (SimHost host : world.hosts()) {
            host.disk().slowSync(0);
            host.disk().failSyncAfter(-1);
            host.disk().crashAfter(-1);
            host.engine.lossy(0);
            host.manager().ifPresent(manager -> manager.outputsUntilCrash = -1);
            host.changeClock(1_000_000, 0);
            host.resume();
            host.agent().ifPresent(agent -> agent.stall(false));
            host.confirmCopy();
            host.start();
        }
    }

    @Override void inject(Kind kind) {
        List<SimHost> all = world.hosts();
        SimHost victim = all.get(random.nextInt(all.size()));
        Optional<SimHost> leader = world.leader().map(manager -> manager.host);
        SimHost likely = leader.filter(_ -> random.nextInt(3) == 0).orElse(victim);
        long lastsUs = random.nextLong(random.nextBoolean() ? 12 * SECOND_US : SECOND_US);
        likely.note(kind);
        switch (kind) {
            case KILL -> kill(victim, false, lastsUs);
            case KILL_LEADER -> leader.ifPresent(host -> kill(host, false, lastsUs));
            case KILL_ALL -> all.forEach(host -> kill(host, false, lastsUs));
            case STOP -> stopInOrder(likely, lastsUs);
            case REBOOT -> reboot(victim, lastsUs);
            case POWER -> kill(likely, true, lastsUs);
            case POWER_ALL -> all.forEach(host -> kill(host, true, lastsUs));
            case PAUSE -> pause(victim, lastsUs);
            case PAUSE_LEADER -> leader.ifPresent(host -> pause(host, lastsUs));
            case PARTITION -> cut(Paths.betweenSides(randomSide()), lastsUs);
            case ISOLATE -> cut(Paths.betweenSides(List.of(likely.number)), lastsUs);
            case ONE_WAY -> oneWay(likely, lastsUs);
            case LOSS -> degradeNetwork(random.nextDouble(0.3), 0, lastsUs);
            case DELAY -> degradeNetwork(0, random.nextLong(400_000), lastsUs);
            case TRANSFER_LEADERSHIP -> leader.ifPresent(world.membership::transferLeadership);
            case LOSE_DISK -> loseDisk(likely, lastsUs);
            case LEAVE -> leave(likely);
            case COPY_STATE -> copyState(victim, lastsUs);
            case FLAP -> stallAgents(new StallPattern(5 * SECOND_US, 1_500_000), lastsUs);
            case SLOW -> stallAgents(new StallPattern(4 * SECOND_US, 100_000), lastsUs);
            case KILL_AT_OUTPUT, POWER_AT_DISK, SLOW_DISK, FAILED_SYNC, CLOCK_LEAP, CLOCK_PACE,
                    ENGINE_AWAY, ENGINE_HANGS, ENGINE_LOSSY, CONTAINER_DIES, CONTAINER_REMOVED,
                    WALL_CLOCK_JUMP, CONTAINER_PAUSED, PRUNE ->
                injectLocal(kind, likely, lastsUs);
        }
    }

    /// Applies a fault that concerns only one host.
    private void injectLocal(Kind kind, SimHost host, long lastsUs) {
        switch (kind) {
            case KILL_AT_OUTPUT -> {
                host.manager().ifPresent(m -> m.outputsUntilCrash = random.nextInt(60));
                later(lastsUs + SECOND_US, host::start);
            }
            case POWER_AT_DISK -> {
                if (host.running()) {
                    host.disk().crashAfter(random.nextInt(100));
                    later(lastsUs + SECOND_US, host::start);
                }
            }
            case FAILED_SYNC -> {
                if (host.running()) {
                    host.disk().failSyncAfter(random.nextInt(20));
                    later(lastsUs + SECOND_US, host::start);
                }
            }
            case SLOW_DISK -> {
                SimDisk disk = host.disk();
                disk.slowSync(random.nextInt(1_500));
                later(lastsUs, () -> disk.slowSync(0));
            }
            case CLOCK_LEAP -> host.changeClock(1_000_000, random.nextLong(20 * SECOND_US));
            case CLOCK_PACE -> host.changeClock(900_000 + random.nextInt(200_000), 0);
            case ENGINE_AWAY -> host.engine.down(world.ms(), lastsUs / 1000, false,
                    random.nextInt(3) == 0);
            case ENGINE_HANGS -> host.engine.down(world.ms(), lastsUs / 1000, true, false);
            case ENGINE_LOSSY -> host.engine.lossy(4 + random.nextInt(20));
            case CONTAINER_DIES -> randomContainer(host).ifPresent(host.engine::kill);
            case CONTAINER_REMOVED -> randomContainer(host).ifPresent(host.engine::removeByHand);
            case WALL_CLOCK_JUMP -> host.setWallClock(random.nextLong(SimHost.CLOCK_OFFSET_MAX_MS));
            case CONTAINER_PAUSED -> randomContainer(host).ifPresent(name -> {
                host.pauseContainer(name, true);
                world.time.schedule(lastsUs, () -> host.pauseContainer(name, false));
            });
            case PRUNE -> host.prune();
            default -> throw new IllegalStateException(kind.toString());
        }
        host.wakeAgent();
    }

    private Optional<String> randomContainer(SimHost host) {
        List<Container> all = host.engine.containers();
        return all.isEmpty() ? Optional.empty()
                : Optional.of(all.get(random.nextInt(all.size())).name());
    }

    private void kill(SimHost host, boolean power, long lastsUs) {
        host.kill(power ? "power" : "killed", power);
        later(random.nextLong(lastsUs + 1), host::start);
    }

    /// Restarts a daemon that announces its stop, whether a manager has stored that or not.
    private void stopInOrder(SimHost host, long lastsUs) {
        host.agent().ifPresent(agent ->
                host.later(0, () -> agent.step(new AgentInput.AnnounceStop())));
        host.later(random.nextLong(SECOND_US / 2), () -> {
            kill(host, false, lastsUs);
            if (world.calm) {
                host.start();
            }
        });
    }

    /// Shuts a host down in order: the daemon, then the engine with its containers. Half of the
    /// hosts return before they can reach a manager.
    private void reboot(SimHost host, long lastsUs) {
        host.kill("to reboot", false);
        host.engine.down(world.ms(), 1, false, true);
        kill(host, true, lastsUs);
        if (random.nextBoolean()) {
            cut(Paths.betweenSides(List.of(host.number)), lastsUs + 6 * SECOND_US);
        }
    }

    private void degradeNetwork(double loss, long late, long lastsUs) {
        world.network.degrade(loss, late);
        later(lastsUs, () -> world.network.degrade(0, 0));
    }

    private TreeSet<Integer> randomSide() {
        TreeSet<Integer> side = new TreeSet<>();
        world.hosts().stream().filter(_ -> random.nextBoolean())
                .forEach(host -> side.add(host.number));
        return side;
    }

    private void oneWay(SimHost host, long lastsUs) {
        boolean in = random.nextBoolean();
        cut((from, to) -> (in ? to : from) == host.number, lastsUs);
    }

    private void cut(BiPredicate<Integer, Integer> path, long lastsUs) {
        world.network.cut(path);
        later(lastsUs, () -> world.network.uncut(path));
    }

    /// For how long an agent gets no turn, and then some, at most.
    private record StallPattern(long stalledUs, long runsUs) { }

    /// Stalls the agents of all hosts, or of some, again and again. Their managers keep running.
    private void stallAgents(StallPattern pattern, long lastsUs) {
        long untilUs = world.time.nowUs() + 2 * lastsUs + 10 * SECOND_US;
        boolean all = random.nextBoolean();
        world.hosts().stream().filter(_ -> all || random.nextBoolean())
                .forEach(host -> stall(host, pattern, untilUs));
    }

    private void stall(SimHost host, StallPattern pattern, long untilUs) {
        host.agent().ifPresent(agent -> agent.stall(true));
        later(pattern.stalledUs - random.nextLong(pattern.stalledUs / 2), () -> {
            host.agent().ifPresent(agent -> host.later(0, () -> agent.stall(false)));
            if (world.time.nowUs() < untilUs) {
                later(random.nextLong(pattern.runsUs), () -> stall(host, pattern, untilUs));
            }
        });
    }

    /// Replaces a host's disk by an empty one. If the key is lost too, the host is a new
    /// node at the old address.
    private void loseDisk(SimHost host, long lastsUs) {
        if (host.inSwarm && (host.raftId.isEmpty() || world.membership.canLoseManager())) {
            host.kill("its disk is lost", true);
            host.engine.containers().forEach(c -> host.engine.removeByHand(c.name()));
            if (random.nextBoolean()) {
                host.replaceDisk();
            } else {
                host.clearState();
            }
            later(lastsUs, host::start);
        }
    }

    /// Replaces a node's state directory by a copy. Half of these nodes leave after their start.
    private void copyState(SimHost host, long lastsUs) {
        if (!host.inSwarm) {
            return;
        }
        host.kill("its state directory is copied", false);
        host.origin = DirectoryOrigin.ofCopy(random.nextBoolean(), random.nextBoolean(), true);
        boolean leaves = random.nextBoolean();
        later(lastsUs, () -> {
            host.start();
            if (leaves) {
                leave(host);
            }
        });
    }

    private void leave(SimHost host) {
        if (host.inSwarm && (host.raftId.isEmpty() || world.membership.canLoseManager())) {
            world.membership.leave(host);
        }
    }
}
