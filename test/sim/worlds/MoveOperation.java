package sim.worlds;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import sim.SimHost;
import sim.oracles.Violation;
import swarm.json.Json;

/// A move of the database `service` with its volumes, and a fault at any moment of it. The oracle
/// checks that the database has its rows wherever it starts.
record MoveOperation(VolumeWorld world, RandomGenerator random, String service, SimHost from,
        SimHost to) {
    /// About the time of a move, which includes the database's grace period.
    private static final long MOVE_MS = 16_000;
    private static final long AWAY_MS = 20_000;

    private enum Fault {
        NONE, DRAINED_SOURCE, FULL_DISK, TARGET_OFF, SOURCE_OFF, TARGET_RESTARTS, SOURCE_RESTARTS,
        LEADER_RESTARTS, CANCELLED, PRUNE
    }

    /// Plays the move, and returns the host that has the slot afterwards.
    SimHost perform(List<String> volumes) {
        volumes.forEach(this::clearTarget);
        Fault fault = world.any(List.of(Fault.values()));
        world.log("move to host " + to.number + " with " + fault);
        boolean drains = fault == Fault.DRAINED_SOURCE && !world.labelled;
        if (drains) {
            world.operator.updateNode(from, "Availability", new Json.Str("drain"));
            world.operator.pass(random.nextLong(MOVE_MS));
        } else if (fault == Fault.FULL_DISK) {
            world.copies.fullDisks.add(to.number);
        }
        move(to);
        world.operator.pass(random.nextLong(MOVE_MS));
        cause(fault);
        Json.Obj end = awaitEnd();
        world.copies.fullDisks.clear();
        world.operator.updateNode(from, "Availability", new Json.Str("active"));
        boolean arrived = end.str("Home").equals(to.node.text());
        Violation.unless(arrived || fault != Fault.NONE && !drains, "the move fails: " + end);
        Violation.unless(arrived || fault == Fault.CANCELLED || !end.str("Error").isEmpty(),
                "the move is undone without a cause");
        if (!arrived) {
            move(from);
        }
        return arrived ? to : from;
    }

    /// An old copy must end a move. Then the operator removes it, like any other.
    private void clearTarget(String volume) {
        if (world.oracle.newestRow(to, volume).isPresent()) {
            move(to);
            Violation.unless(awaitEnd().str("Error").contains("old copy"), "an old copy is used");
        }
        to.engine.volumes().remove(volume);
        to.wakeAgent();
        world.oracle.onCopied(to, volume, Optional.empty());
        world.settle();
    }

    private void cause(Fault fault) {
        switch (fault) {
            case NONE, DRAINED_SOURCE, FULL_DISK -> { }
            case TARGET_OFF -> switchOff(to);
            case SOURCE_OFF -> switchOff(from);
            case TARGET_RESTARTS -> to.restart();
            case SOURCE_RESTARTS -> from.restart();
            case LEADER_RESTARTS -> world.cluster.leader().orElseThrow().host.restart();
            case CANCELLED -> {
                if (!progress().str("Target").isEmpty()) {
                    world.operator.send("POST", path() + "&node=" + from.node.text(), Json.obj());
                }
            }
            case PRUNE -> to.prune();
        }
        world.settle();
    }

    private void switchOff(SimHost host) {
        host.kill("power", true);
        world.operator.pass(world.any(List.of(2_000L, AWAY_MS)));
        host.start();
    }

    private Json.Obj awaitEnd() {
        world.settle();
        world.settle();
        Json.Obj end = progress();
        Violation.unless(end.str("Target").isEmpty(), "the move does not end: " + end);
        return end;
    }

    private void move(SimHost host) {
        world.operator.ask("POST", path() + "&node=" + host.node.text(), Json.obj());
    }

    private Json.Obj progress() {
        return world.operator.read(path()).asObj();
    }

    private String path() {
        return "/services/" + service + "/move?slot=1";
    }
}
