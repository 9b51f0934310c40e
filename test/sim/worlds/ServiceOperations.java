package sim.worlds;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sim.SimHost;
import sim.oracles.ExpectedSlot;
import sim.oracles.MaintenanceOracle;
import sim.oracles.UpdateOracle;
import sim.oracles.Violation;
import sim.oracles.Workload;
import swarm.core.model.Task;
import swarm.json.Json;

/// What the user of a [MaintenanceWorld] does with services. Each operation first tells the oracle
/// what it allows. A spec that cannot run is rolled back at the end of its step.
final class ServiceOperations {
    private static final long GIB = 1L << 30;
    private static final Pattern OFFER =
            Pattern.compile("waiting for a choice: .*?`swarm service move [^`]+ host(\\d+)`");

    enum Kind {
        UPDATE, ROLLBACK, BROKEN_UPDATE, UNFIT_UPDATE, OUTGROW_HOME, EXCLUDE_HOST, SCALE, RELABEL,
        RECREATE, MOVE, REBALANCE, CRASH, CRASH_OFTEN, MISSING_IMAGE, CRASH_WHILE_PAUSED,
        REJECTED_ON_HOST
    }

    /// The operations that take long, change a wait, or may be refused while a host is away.
    private static final List<Kind> NEED_REST = List.of(Kind.OUTGROW_HOME, Kind.EXCLUDE_HOST,
            Kind.RELABEL, Kind.MOVE, Kind.REBALANCE, Kind.CRASH_OFTEN, Kind.CRASH_WHILE_PAUSED,
            Kind.REJECTED_ON_HOST);

    private final MaintenanceWorld world;
    private final MaintenanceOracle oracle;
    private final Operator operator;
    private final RandomGenerator random;
    private final List<Kind> kinds;
    private final RandomSpecs specs;
    /// The slots of removed services, whose homes remain, by the names of service and slot.
    private final TreeMap<String, TreeMap<String, ExpectedSlot>> homes = new TreeMap<>();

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
        world.onCreated(new Workload(id, data, spec));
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
            case UNFIT_UPDATE -> end = updateInVain(service, unfit(service));
            case MISSING_IMAGE ->
                end = updateInVain(service, RandomSpecs.withoutImage(before, anyFailureAction()));
            case CRASH_WHILE_PAUSED -> end = crashWhilePaused(service);
            case REJECTED_ON_HOST -> updateWhileRejected(service);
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

    /// Sends two or three specs while a host is away, and judges the last before the host returns.
    void releaseWithout(Workload service, SimHost away) {
        for (int left = random.nextInt(1, 3); left > 0; left--) {
            update(service, specs.changed(service.spec), _ -> true);
            hesitate();
        }
        update(service, specs.changed(service.spec), _ -> true);
        if (service.canUpdateOn(world.cluster.hosts().size() - 1)) {
            await(() -> world.runsOf(service).stream().allMatch(run -> run.host() == away
                    || run.current() || run.slot().mayStayOutdated && world.isPaused(service)),
                    "the release does not reach all other hosts");
        }
        hesitate();
        boolean hasRun = oracle.events.stream()
                .anyMatch(event -> event.run().slot().service == service && event.run().current());
        boolean isShown = world.updateState(service).equals("completed");
        Violation.unless(hasRun || !isShown || service.slots(1) == 0,
                "the update of " + service.name() + " is completed, and has not run");
    }

    private boolean suits(Kind kind, Workload service) {
        boolean runs = !world.runsOf(service).isEmpty();
        // After a paused update, a rollback may lead to the spec before that one.
        boolean upToDate = !service.paused;
        return switch (kind) {
            case UPDATE, RECREATE, REBALANCE -> true;
            case CRASH, CRASH_OFTEN -> runs || service.ends();
            case ROLLBACK, BROKEN_UPDATE, UNFIT_UPDATE, EXCLUDE_HOST -> runs && upToDate;
            case REJECTED_ON_HOST -> runs && !service.onePerHost();
            case MISSING_IMAGE, CRASH_WHILE_PAUSED ->
                runs && !service.onePerHost() && upToDate;
            case OUTGROW_HOME, MOVE -> runs && upToDate && service.local();
            case SCALE -> !service.job() && !service.global();
            case RELABEL -> !service.job();
        };
    }

    /// Sends a spec, which may stop the containers of the slots that it `replaces`. It also
    /// resumes a paused update.
    private void update(Workload service, Json.Obj spec, Predicate<ExpectedSlot> replaces) {
        String version = service.version();
        service.spec = spec;
        service.update = new UpdateOracle();
        for (ExpectedSlot slot : oracle.slotsOf(service)) {
            slot.updated |= replaces.test(slot) || slot.mayStayOutdated;
            slot.mayStayOutdated = false;
            slot.onUpdate(!version.equals(service.version()));
            oracle.allowReplacement(slot, run -> slot.updated && !run.current());
        }
        oracle.renewExceptions();
        world.log("update " + service);
        operator.update(service.path(), "", _ -> spec);
    }

    private void rollBack(Workload service, Json.Obj before) {
        hesitate();
        service.spec = before;
        service.update = new UpdateOracle();
        for (ExpectedSlot slot : oracle.slotsOf(service)) {
            slot.onRollback();
            oracle.allowReplacement(slot, run -> !run.current());
        }
        world.rollBack(service);
    }

    private void hesitate() {
        world.pass(world.any(List.of(700, 6_700, 50_700)));
    }

    /// Sends a spec that gets no container, and returns its rollback. The oracle is told of
    /// neither, so the slots must behave as if nothing had been sent.
    private Runnable updateInVain(Workload service, Json.Obj spec) {
        world.log("update in vain " + new Workload(service.id, service.data, spec));
        operator.update(service.path(), "", _ -> spec);
        return () -> {
            hesitate();
            Violation.unless(!world.updateState(service).equals("completed"),
                    "an update is completed that no node can have run");
            world.rollBack(service);
        };
    }

    private Runnable crashWhilePaused(Workload service) {
        Runnable rollBack = updateInVain(service, RandomSpecs.withoutImage(service.spec, "pause"));
        await(() -> world.isPaused(service), "the update does not pause");
        world.runsOf(service).forEach(oracle::crash);
        world.pass(200);
        return rollBack;
    }

    /// Updates a service while one host cannot create its containers.
    private void updateWhileRejected(Workload service) {
        SimHost host = world.any(world.runsOf(service)).host();
        world.log("host " + host.number + " rejects " + service.name());
        service.wasRejected = true;
        host.engine.refused.add(service.name());
        update(service, specs.changed(service.spec), _ -> true);
        if (!service.restarts() || service.restartPolicy().num("MaxAttempts") > 0) {
            oracle.slotsOf(service).forEach(ExpectedSlot::onUpdateMayFail);
        }
        world.pass(world.any(List.of(700, 6_700)));
        host.engine.refused.clear();
    }

    /// Waits with patience: a host that was often lost takes no new tasks for a while.
    private void await(BooleanSupplier condition, String failure) {
        long endMs = world.cluster.ms() + MaintenanceWorld.PATIENCE_MS;
        do {
            Violation.unless(world.cluster.ms() < endMs, failure);
            world.pass(MaintenanceOracle.REACTION_MS);
        } while (!condition.getAsBoolean());
    }

    private String anyFailureAction() {
        return world.any(List.of("pause", "rollback", "continue"));
    }

    private Json.Obj unfit(Workload service) {
        return service.global() || random.nextBoolean() ? reserving(service.spec, 9)
                : constrained(service, "node.labels.zone==none");
    }

    private Json.Obj broken(Json.Obj spec) {
        Json.Obj broken = Users.withContainer(spec, "Args",
                Users.words(world.any(List.of("broken", "sick 1300"))));
        return RandomSpecs.with(specs.nextVersion(broken), "UpdateConfig.FailureAction",
                new Json.Str(anyFailureAction()));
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
        await(() -> !world.runsOf(ballast).isEmpty(), "the ballast does not start");
        for (ExpectedSlot slot : oracle.slotsOf(service)) {
            slot.homeIsFull = slot.home.equals(Optional.of(full));
        }
        update(service, reserving(service.spec, 2), slot -> !slot.homeIsFull);
        return () -> {
            rollBack.run();
            remove(ballast);
        };
    }

    private void excludeHost(Workload service) {
        SimHost host = world.any(world.runsOf(service)).host();
        boolean pinned = service.pinned();
        oracle.slotsOf(service).forEach(slot -> slot.excluded = Optional.of(host));
        oracle.allow(host, slot -> slot.disturbed |= slot.service == service);
        update(service, constrained(service, "node.id!=" + host.node.text()),
                slot -> !pinned || slot.isAwayOn(host));
    }

    private void scale(Workload service, int replicas) {
        boolean down = replicas < service.slots(0);
        for (ExpectedSlot slot : oracle.slotsOf(service)) {
            slot.surplus = down && (!service.hasDataBySlot() || slot.number() > replicas);
        }
        update(service, service.spec.with("Mode", Users.replicas(replicas)), _ -> false);
    }

    private void remove(Workload service) {
        service.removed = true;
        operator.ask("DELETE", service.path(), Json.obj());
    }

    /// Removes a service, and creates one with the same name and volume in any mode.
    private void recreate(Workload old) {
        remove(old);
        TreeMap<String, ExpectedSlot> known =
                homes.computeIfAbsent(old.name(), _ -> new TreeMap<>());
        if (old.local()) {
            oracle.slotsOf(old).forEach(slot -> known.put(slot.name, slot));
        }
        Workload service = create(old.name(), old.data);
        if (service.local()) {
            known.forEach((name, slot) -> oracle.slot(service, name).inheritHome(slot));
        }
    }

    /// Answers a task that waits for a choice with the first command that it offers.
    void choose(Task task) {
        Matcher offer = OFFER.matcher(task.status().err());
        if (offer.find()) {
            int number = Integer.parseInt(offer.group(1));
            move(oracle.onQuestion(task), world.cluster.hosts().stream()
                    .filter(host -> host.number == number).findFirst().orElseThrow());
        }
    }

    private void move(ExpectedSlot slot, SimHost to) {
        world.log("move " + slot.name + " to host " + to.number);
        oracle.allowReplacement(slot, _ -> true);
        slot.moved = true;
        slot.onUpdate(false);
        slot.settleOn(to);
        // Clients count the slots of a job from 0.
        long number = slot.number() - (slot.service.job() ? 1 : 0);
        operator.ask("POST", slot.service.path() + "/move?copy=0&slot=" + number + "&node="
                + to.node.text(), Json.obj());
    }

    private void rebalance() {
        Json.Obj plan = world.rebalancePlan();
        List<String> moved = plan.arr("Moves").stream().map(move -> move.asObj().str("Name"))
                .toList();
        world.log("rebalance " + moved);
        for (ExpectedSlot slot : oracle.slots()) {
            boolean movable = slot.service.restarts() && !slot.service.local();
            oracle.allowReplacement(slot, _ -> movable && moved.contains(slot.name));
        }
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
