package sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import swarm.json.Json;

/// What the user of a [MaintenanceWorld] does with services. Each operation first tells the oracle
/// what it allows. A spec that cannot run is always rolled back.
final class ServiceOperations {
    private static final long GIB = 1L << 30;

    enum Kind {
        UPDATE, ROLLBACK, BROKEN_UPDATE, UNFIT_UPDATE, OUTGROW_HOME, EXCLUDE_HOST, SCALE, RELABEL,
        RECREATE, MOVE, REBALANCE, CRASH, CRASH_OFTEN
    }

    /// The operations that take long, change a wait, or may be refused while a host is away.
    private static final List<Kind> NEED_REST = List.of(Kind.OUTGROW_HOME, Kind.EXCLUDE_HOST,
            Kind.RELABEL, Kind.MOVE, Kind.REBALANCE, Kind.CRASH_OFTEN);

    private final MaintenanceWorld world;
    private final MaintenanceOracle oracle;
    private final Operator operator;
    private final RandomGenerator random;
    private final List<Kind> kinds;
    private final RandomSpecs specs;
    /// The homes that removed services have left, by the names of service and slot.
    private final TreeMap<String, TreeMap<String, SimHost>> homes = new TreeMap<>();

    ServiceOperations(MaintenanceWorld world, RandomGenerator random) {
        this.world = world;
        this.oracle = world.oracle;
        this.operator = world.operator;
        this.random = random;
        this.kinds = world.some(Kind.values());
        this.specs = new RandomSpecs(random, operator);
    }

    Workload create(String name, Workload.Data data) {
        return create(specs.service(name, data), data);
    }

    private Workload create(Json.Obj spec, Workload.Data data) {
        String id = operator.ask("POST", "/services/create", spec).asObj().str("ID");
        oracle.services.add(new Workload(id, data, spec));
        world.log("create " + oracle.services.getLast());
        return oracle.services.getLast();
    }

    /// Begins an operation on a service, and returns its end. A host may be `away` meanwhile.
    Runnable begin(Workload service, boolean away) {
        List<Kind> suitable = kinds.stream()
                .filter(its -> suits(its, service) && !(away && NEED_REST.contains(its))).toList();
        Kind kind = suitable.isEmpty() ? Kind.UPDATE : world.any(suitable);
        world.log(kind + " " + service.name());
        Json.Obj before = service.spec;
        Runnable rollBack = () -> rollBack(service, before);
        Runnable end = () -> { };
        switch (kind) {
            case UPDATE -> update(service, specs.changed(before), _ -> true);
            case ROLLBACK -> {
                update(service, specs.changed(before), _ -> true);
                end = rollBack;
            }
            case BROKEN_UPDATE -> {
                update(service, broken(before), _ -> true);
                end = rollBack;
            }
            case UNFIT_UPDATE -> {
                update(service, service.global() || random.nextBoolean() ? reserving(before, 9)
                        : constrained(service, "node.labels.zone==none"), _ -> false);
                end = rollBack;
            }
            case OUTGROW_HOME -> end = outgrowHome(service, rollBack);
            case EXCLUDE_HOST -> {
                excludeHost(service);
                end = rollBack;
            }
            case SCALE -> scale(service, random.nextInt(4));
            case RELABEL ->
                update(service, before.with("Labels", specs.labels(service.data)), _ -> false);
            case RECREATE -> recreate(service);
            case MOVE -> move(world.any(world.runsOf(service)).slot(), world.anyHost());
            case REBALANCE -> rebalance();
            case CRASH -> crash(service, 1);
            case CRASH_OFTEN -> crash(service, random.nextInt(2, 5));
        }
        return end;
    }

    private boolean suits(Kind kind, Workload service) {
        boolean runs = !world.runsOf(service).isEmpty();
        return switch (kind) {
            case UPDATE, RECREATE, REBALANCE -> true;
            case CRASH, CRASH_OFTEN -> runs || service.ends();
            case ROLLBACK, BROKEN_UPDATE, UNFIT_UPDATE, EXCLUDE_HOST -> runs;
            case OUTGROW_HOME, MOVE -> runs && service.local();
            case SCALE -> !service.job() && !service.global();
            case RELABEL -> !service.job();
        };
    }

    /// Sends a spec, which may stop the containers of the slots that it `replaces`.
    private void update(Workload service, Json.Obj spec, Predicate<ExpectedSlot> replaces) {
        String version = service.version();
        service.spec = spec;
        for (ExpectedSlot slot : oracle.slotsOf(service)) {
            slot.onUpdate(!version.equals(service.version()));
            slot.updated |= replaces.test(slot);
        }
        oracle.renewExceptions();
        world.log("update " + service);
        operator.update(service.path(), "", _ -> spec);
    }

    /// Rolls an update back after a while, unless it has done so by itself.
    private void rollBack(Workload service, Json.Obj before) {
        world.pass(world.any(List.of(700, 6_700, 50_700)));
        world.log("roll back " + service.name());
        service.spec = before;
        oracle.slotsOf(service).forEach(ExpectedSlot::onRollback);
        if (!world.updateState(service).startsWith("rollback")) {
            operator.update(service.path(), "&rollback=previous", spec -> spec);
        }
    }

    /// Repeats an update that is paused because a host has ended a task that is never restarted.
    void repeatIfInterrupted(Workload service) {
        if (!service.removed && !service.restarts() && world.runsOf(service).stream()
                .anyMatch(run -> !run.current() && run.slot().displaced)
                && world.updateState(service).endsWith("paused")) {
            update(service, specs.nextVersion(service.spec), _ -> true);
        }
    }

    private Json.Obj broken(Json.Obj spec) {
        Json.Obj broken = random.nextInt(3) == 0
                ? Users.withContainer(spec, "Image", new Json.Str("missing"))
                : Users.withContainer(spec, "Args",
                        Users.words(world.any(List.of("broken", "sick 1300"))));
        return RandomSpecs.with(specs.nextVersion(broken), "UpdateConfig.FailureAction",
                new Json.Str(world.any(List.of("pause", "rollback", "continue"))));
    }

    /// A host has 8 GiB.
    private Json.Obj reserving(Json.Obj spec, long gib) {
        return RandomSpecs.with(specs.nextVersion(spec), "TaskTemplate.Resources", Json.obj()
                .with("Reservations", Json.obj().with("MemoryBytes", gib * GIB)));
    }

    private Json.Obj constrained(Workload service, String constraint) {
        List<String> all = new ArrayList<>(service.constraints());
        all.add(constraint);
        return RandomSpecs.with(specs.nextVersion(service.spec), RandomSpecs.CONSTRAINTS,
                Json.arr(all));
    }

    /// Raises a reservation above what the home of a slot has free. Returns the repair.
    private Runnable outgrowHome(Workload service, Runnable rollBack) {
        SimHost full = world.any(world.runsOf(service)).host();
        Workload ballast = create(RandomSpecs.with(
                reserving(Users.spec("ballast", Users.replicas(1), "run", "any"), 7),
                RandomSpecs.CONSTRAINTS, Json.arr(List.of("node.id==" + full.node.text()))),
                Workload.Data.NONE);
        // A host that was often lost takes no new tasks for a while.
        for (long ms = 0; world.runsOf(ballast).isEmpty() || ms == 0;
                ms += MaintenanceOracle.REACTION_MS) {
            Violation.unless(ms < MaintenanceWorld.PATIENCE_MS, "the ballast does not start");
            world.pass(MaintenanceOracle.REACTION_MS);
        }
        update(service, reserving(service.spec, 2), slot -> !slot.home.equals(Optional.of(full)));
        return () -> {
            rollBack.run();
            remove(ballast);
        };
    }

    private void excludeHost(Workload service) {
        SimHost host = world.any(world.runsOf(service)).host();
        boolean pinned = service.pinned(oracle.pinVolumes);
        oracle.slotsOf(service).forEach(slot -> slot.excluded = !pinned && !slot.isAwayOn(host));
        update(service, constrained(service, "node.id!=" + host.node.text()),
                slot -> !pinned || slot.isAwayOn(host));
    }

    private void scale(Workload service, int replicas) {
        boolean down = replicas < service.slots(0);
        update(service, service.spec.with("Mode", Users.replicas(replicas)), slot -> down
                && (service.data == Workload.Data.NONE || slot.number() > replicas));
    }

    private void remove(Workload service) {
        service.removed = true;
        operator.ask("DELETE", service.path(), Json.obj());
    }

    /// Removes a service, and creates one with the same name and volume in any mode.
    private void recreate(Workload old) {
        remove(old);
        TreeMap<String, SimHost> known = homes.computeIfAbsent(old.name(), _ -> new TreeMap<>());
        for (ExpectedSlot slot : oracle.slotsOf(old)) {
            slot.home.ifPresentOrElse(home -> known.put(slot.name, home),
                    () -> known.remove(slot.name));
        }
        Workload service = create(old.name(), old.data);
        if (service.local()) {
            known.forEach((name, home) -> oracle.slot(service, name).home = Optional.of(home));
        }
    }

    private void move(ExpectedSlot slot, SimHost to) {
        world.log("move " + slot.name + " to host " + to.number);
        slot.updated = true;
        slot.onUpdate(false);
        slot.home = Optional.of(to);
        operator.ask("POST", slot.service.path() + "/move?slot=" + slot.number() + "&node="
                + to.node.text(), Json.obj());
    }

    private void rebalance() {
        world.cluster.costs.wholeSwarm = true;
        Json.Obj plan = operator.read("/swarm/rebalance/plan").asObj();
        world.cluster.costs.wholeSwarm = false;
        List<String> moved = plan.arr("Moves").stream().map(move -> move.asObj().str("Name"))
                .toList();
        world.log("rebalance " + moved);
        oracle.slots().forEach(slot -> slot.updated |= moved.contains(slot.name)
                && slot.service.restarts() && !slot.service.local());
        operator.ask("POST", "/swarm/rebalance", plan);
    }

    /// Lets the first slot of a service fail several times. A job is first run again.
    private void crash(Workload service, int times) {
        if (service.ends()) {
            update(service, specs.changed(service.spec), _ -> true);
            world.pass(MaintenanceOracle.REACTION_MS);
        }
        for (int left = times; left > 0; left--) {
            world.runsOf(service).stream().filter(MaintenanceOracle.Run::current).findFirst()
                    .ifPresent(oracle::crash);
            world.pass(left > 1 ? service.restartDelayMs() + 2_000 : 200);
        }
    }
}
