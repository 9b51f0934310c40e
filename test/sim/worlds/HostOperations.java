package sim.worlds;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;
import sim.Paths;
import sim.SimHost;
import sim.oracles.ExpectedSlot;
import sim.oracles.MaintenanceOracle;
import sim.oracles.Violation;
import sim.oracles.Workload;
import swarm.core.agent.AgentInput;
import swarm.json.Json;

/// The maintenance and the short faults of the hosts of a [MaintenanceWorld]. Each operation first
/// tells the oracle what it allows, and ends with all hosts up and active.
final class HostOperations {
    /// How long a host is away: just below and above the waits of [Workload#waitMs].
    private static final List<Integer> AWAY_MS =
            List.of(900, 900, 6_400, 6_400, 6_400, 12_400, 12_400, 25_400, 50_400, 50_400, 130_400);
    /// Stands for an absence that lasts until the user is done, and may outlast every wait.
    private static final long LONG_MS = 900_000;
    /// The managers may miss a host for this much longer than it is away.
    private static final long RECONNECT_MS = 2_000;
    /// A silent node is down after three and a half heartbeats. A wait for data begins then.
    private static final long DOWN_MS = 3_500;
    /// How long an update waits for the host of a replica that it has stopped.
    private static final long UPDATE_WAIT_MS = 30_000;
    /// An election, and the time for which a new leader expects further nodes.
    private static final long ELECTION_MS = 3_500;

    enum Kind {
        GAP, GAPS, REBOOT, POWER, DRAIN, DRAIN_ALL, DRAIN_AND_REBOOT, PAUSE_NODE, UNLABEL,
        RESTART_DAEMON, RESTART_ENGINE, LOSE_LEADER, PROMOTE, PAUSE_CONTAINERS, PRUNE
    }

    private final MaintenanceWorld world;
    private final ClusterWorld cluster;
    private final MaintenanceOracle oracle;
    private final RandomGenerator random;
    private final List<Kind> kinds;
    /// Whether no other operation can delay a replacement.
    private boolean alone;
    /// What the user will do while the host is away.
    private Optional<Runnable> meanwhile = Optional.empty();

    HostOperations(MaintenanceWorld world, RandomGenerator random) {
        this.world = world;
        this.cluster = world.cluster;
        this.oracle = world.oracle;
        this.random = random;
        this.kinds = world.some(Kind.values());
    }

    /// Performs an operation, and runs `action` in its middle or, if it is short, after it.
    void performAround(SimHost host, Runnable action) {
        meanwhile = Optional.of(action);
        perform(host, false);
    }

    /// Keeps a host drained, disconnected or switched off until `action` is done.
    void keepAway(SimHost host, Runnable action) {
        Kind kind = world.any(List.of(Kind.DRAIN, Kind.GAP, Kind.POWER));
        world.log("long " + kind + " host " + host.number);
        alone = false;
        for (SimHost each : concernedHosts(kind, host)) {
            oracle.allow(each, slot -> slot.disturbed = true);
        }
        suspendDeadlines();
        meanwhile = Optional.of(action);
        switch (kind) {
            case GAP -> gap(host, LONG_MS);
            case POWER -> reboot(host, false, LONG_MS);
            default -> drain(List.of(host), LONG_MS, () -> stayAway(LONG_MS));
        }
        world.log("end of " + kind);
    }

    private void act() {
        meanwhile.ifPresent(action -> {
            action.run();
            oracle.renewExceptions();
            suspendDeadlines();
        });
        meanwhile = Optional.empty();
    }

    /// The user does not act while a lost leader is being declared down. That moment follows an
    /// election, and so differs a little between the worlds.
    private void stayAway(long ms) {
        long backAt = cluster.ms() + ms;
        if (ms == LONG_MS) {
            world.pass(world.any(List.of(12_400, 12_400, 12_400, 140_400)));
            act();
            return;
        }
        if (ms > 2 * MaintenanceOracle.REACTION_MS + DOWN_MS) {
            long lateMs = ms - 2_000 > DOWN_MS + ELECTION_MS ? ms - 2_000 : 2_200;
            long electedBy = cluster.ms() + ELECTION_MS;
            world.pass(world.any(List.of(2_200L, lateMs)));
            // After a split vote the user could only pick the manager that is cut off.
            while (cluster.leader().isEmpty() && cluster.ms() < electedBy) {
                world.pass(100);
            }
            act();
        }
        world.pass(backAt - cluster.ms());
    }

    void perform(SimHost host, boolean atRest) {
        Kind kind = world.any(kinds);
        int awayMs = world.any(AWAY_MS);
        int shortMs = Math.min(awayMs, 6_400);
        boolean leads = cluster.leader().filter(leader -> leader.host == host).isPresent();
        world.log(kind + " host " + host.number + (leads ? ", the leader" : ""));
        alone = atRest;
        for (SimHost each : concernedHosts(kind, host)) {
            oracle.allow(each, slot -> slot.disturbed = true);
        }
        suspendDeadlines();
        switch (kind) {
            case GAP -> gap(host, awayMs);
            case GAPS -> {
                for (int i = 0; i < 3; i++) {
                    gap(host, 6_400);
                    world.pass(7_000);
                }
            }
            case REBOOT, POWER -> reboot(host, kind == Kind.REBOOT, awayMs);
            case DRAIN -> drain(List.of(host), awayMs, () -> awaitMoves(host, awayMs));
            case DRAIN_ALL -> drain(shuffledHosts(), shortMs, () -> stayAway(shortMs));
            case DRAIN_AND_REBOOT -> drain(List.of(host), 12_400 + awayMs + RECONNECT_MS, () -> {
                awaitMoves(host, 12_400);
                reboot(host, true, awayMs);
            });
            case PAUSE_NODE -> setForAWhile(host, "Availability", "pause", "active");
            case UNLABEL -> unlabel(host, awayMs);
            case RESTART_DAEMON -> restartDaemon(host, shortMs);
            case RESTART_ENGINE -> restartEngine(host, shortMs);
            case LOSE_LEADER -> loseLeader();
            case PROMOTE -> setForAWhile(cluster.hosts().getLast(), "Role", "manager", "worker");
            case PAUSE_CONTAINERS -> pauseContainers(host, shortMs);
            case PRUNE -> cluster.hosts().forEach(SimHost::prune);
        }
        world.log("end of " + kind);
        act();
        oracle.slots().forEach(slot -> slot.resumeDeadline(cluster.ms() + ELECTION_MS));
    }

    /// Returns the hosts on which an operation may delay a start. All of them need the leader.
    private List<SimHost> concernedHosts(Kind kind, SimHost host) {
        return switch (kind) {
            case PRUNE, PROMOTE -> List.of();
            case DRAIN, PAUSE_NODE, RESTART_ENGINE, PAUSE_CONTAINERS -> List.of(host);
            case DRAIN_ALL, UNLABEL, LOSE_LEADER -> cluster.hosts();
            case GAP, GAPS, REBOOT, POWER, DRAIN_AND_REBOOT, RESTART_DAEMON ->
                cluster.leader().orElseThrow().host == host ? cluster.hosts() : List.of(host);
        };
    }

    private void suspendDeadlines() {
        oracle.slots().stream().filter(slot -> slot.disturbed)
                .forEach(ExpectedSlot::suspendDeadline);
    }

    /// Allows the replacement of the tasks that do not wait for a host as long as it is away.
    private void allowLoss(SimHost host, long awayMs) {
        long nowMs = cluster.ms();
        oracle.allow(host, slot -> {
            long waitMs = slot.service.waitMs();
            slot.longAway |= awayMs + RECONNECT_MS > UPDATE_WAIT_MS;
            if (awayMs > DOWN_MS) {
                slot.onHostDown(host);
            }
            if (awayMs + RECONNECT_MS > waitMs) {
                slot.displace(host);
                slot.lost = true;
                if (!slot.service.pinned()) {
                    slot.release(nowMs + awayMs + RECONNECT_MS);
                }
            }
        });
    }

    /// Returns the slots on a host that must be replaced when they lose it.
    private List<ExpectedSlot> movable(SimHost host) {
        return oracle.running().stream().filter(run -> alone && run.host() == host)
                .map(MaintenanceOracle.Run::slot).filter(slot -> slot.service.restarts()
                        && !slot.service.global() && !slot.service.pinned())
                .toList();
    }

    private void expectReplacements(SimHost host, long awayMs) {
        for (ExpectedSlot slot : movable(host)) {
            long waitMs = slot.service.waitMs();
            long noticeMs = (slot.service.data == Workload.Data.NONE ? 0 : DOWN_MS)
                    + (cluster.leader().orElseThrow().host == host ? ELECTION_MS : 0)
                    + MaintenanceOracle.REACTION_MS;
            boolean replaced = oracle.running().stream()
                    .anyMatch(run -> run.slot() == slot && run.host() != host);
            if (!replaced && waitMs < awayMs - noticeMs) {
                slot.startBy = cluster.ms() + waitMs + noticeMs;
            }
        }
    }

    private void gap(SimHost host, long awayMs) {
        allowLoss(host, awayMs);
        expectReplacements(host, awayMs);
        BiPredicate<Integer, Integer> paths = Paths.betweenSides(List.of(host.number));
        cluster.network.cut(paths);
        stayAway(awayMs);
        cluster.network.uncut(paths);
        world.pass(RECONNECT_MS);
    }

    private void reboot(SimHost host, boolean inOrder, long awayMs) {
        allowLoss(host, awayMs);
        expectReplacements(host, awayMs);
        oracle.allow(host, slot -> slot.displace(host));
        if (inOrder) {
            host.kill("to reboot", false);
            host.engine.down(cluster.ms(), 1, false, true);
        }
        host.kill("power", true);
        oracle.observe(host);
        start(host, awayMs);
    }

    private void start(SimHost host, long afterMs) {
        stayAway(afterMs);
        host.start();
        world.pass(RECONNECT_MS);
    }

    /// Drains hosts one after the other, and later makes them active in the same order.
    private void drain(List<SimHost> hosts, long drainedMs, Runnable whileDrained) {
        int pauseMs = world.any(List.of(0, 300));
        for (SimHost host : hosts) {
            long nowMs = cluster.ms();
            oracle.allow(host,
                    slot -> sendAway(slot, host, nowMs, drainedMs + hosts.size() * pauseMs));
            world.operator.updateNode(host, "Availability", new Json.Str("drain"));
            world.pass(pauseMs);
        }
        whileDrained.run();
        for (SimHost host : hosts) {
            world.log("activate host " + host.number);
            world.operator.updateNode(host, "Availability", new Json.Str("active"));
            world.pass(pauseMs);
        }
    }

    private void sendAway(ExpectedSlot slot, SimHost host, long fromMs, long forMs) {
        slot.displace(host);
        boolean waitEnds = forMs + MaintenanceOracle.REACTION_MS > slot.service.waitMs();
        if (slot.service.leavesAtOnce() || !slot.service.pinned() && waitEnds) {
            slot.release(fromMs + forMs + MaintenanceOracle.REACTION_MS);
        }
    }

    private void awaitMoves(SimHost host, long drainedMs) {
        stayAway(drainedMs);
        for (ExpectedSlot slot : movable(host)) {
            Violation.unless(drainedMs < slot.service.graceMs() + DOWN_MS,
                    slot.name + " stays on a drained host");
        }
    }

    private List<SimHost> shuffledHosts() {
        List<SimHost> hosts = new ArrayList<>(cluster.hosts());
        Collections.shuffle(hosts, random);
        return hosts;
    }

    private void setForAWhile(SimHost host, String field, String value, String usual) {
        world.operator.updateNode(host, field, new Json.Str(value));
        stayAway(6_400);
        world.operator.updateNode(host, field, new Json.Str(usual));
    }

    /// Removes the labels of a host, and perhaps first those of all others. Then no node can take
    /// its tasks, and those with data keep running.
    private void unlabel(SimHost last, long awayMs) {
        long nowMs = cluster.ms();
        boolean all = random.nextBoolean();
        List<SimHost> hosts = shuffledHosts();
        hosts.removeIf(host -> !all || host == last);
        hosts.add(last);
        for (SimHost host : hosts) {
            world.log("unlabel host " + host.number);
            oracle.allow(host, slot -> {
                Workload service = slot.service;
                boolean stays = all && host == last || service.pinned();
                if (!service.constraints().contains(RandomSpecs.LABELLED)) {
                    return;
                }
                if (service.global() || service.data == Workload.Data.NONE || !stays) {
                    sendAway(slot, host, nowMs, awayMs);
                } else {
                    slot.onHostClosed(host);
                }
            });
            world.operator.updateNode(host, "Labels", Json.obj());
        }
        stayAway(awayMs);
        hosts.reversed().forEach(this::label);
    }

    void label(SimHost host) {
        world.operator.updateNode(host, "Labels",
                Json.obj().with("ok", "yes").with("zone", "z" + host.number % 2));
    }

    /// Restarts a daemon as an upgrade does. Its engine may be slow to answer the new one.
    private void restartDaemon(SimHost host, long awayMs) {
        host.agent().orElseThrow().step(new AgentInput.AnnounceStop());
        world.pass(200);
        host.kill("to be restarted", false);
        if (random.nextBoolean()) {
            host.engine.down(cluster.ms(), awayMs + 800, true, false);
        }
        start(host, awayMs);
    }

    /// Restarts an engine whose containers keep running.
    private void restartEngine(SimHost host, long awayMs) {
        allowLoss(host, awayMs);
        host.engine.down(cluster.ms(), awayMs, false, false);
        host.wakeAgent();
        stayAway(awayMs);
        world.pass(RECONNECT_MS);
    }

    private void loseLeader() {
        SimHost leader = cluster.leader().orElseThrow().host;
        leader.kill("to change the leader", false);
        start(leader, AWAY_MS.getFirst());
    }

    /// Pauses the containers of a host, as a backup does.
    private void pauseContainers(SimHost host, long pausedMs) {
        List<String> names = host.engine.running("");
        names.forEach(name -> host.pauseContainer(name, true));
        stayAway(pausedMs);
        names.forEach(name -> host.pauseContainer(name, false));
    }
}
