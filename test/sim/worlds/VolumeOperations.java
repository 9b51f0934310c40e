package sim.worlds;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import sim.SimHost;
import sim.SimManager;
import sim.SimVolumes;
import sim.oracles.RowsOracle;
import sim.oracles.Violation;
import swarm.core.store.View;
import swarm.json.Json;

/// What the user of a [VolumeWorld] does. Each operation ends with all hosts up and active, and
/// with the database, the web server, the shards and the ledger deployed.
final class VolumeOperations {
    static final String VOLUME = "pg15";
    /// A second volume that the database has in some seeds.
    private static final String WAL = "wal";
    private static final String WEB = "web";
    /// A database that mounts nothing at its image's VOLUME.
    private static final String LEDGER = "ledger";
    /// The number of services that write to one volume name for a while.
    private static final int LOGGERS = 6;
    private static final long GIB = 1L << 30;
    /// Longer than the wait for local data that the label `swarm.data=local` allows.
    private static final long AWAY_MS = 150_000;
    /// Services whose creation is further apart are not of one deployment.
    private static final long DEPLOYMENT_MS = 60_000;

    enum Kind {
        BACKUP, RENAME, RENAME_WITHOUT_PRUNE, CHANGE_VOLUME, READ_ONLY, CHANGE_MODE, REDEPLOY,
        REMOVE_VOLUMES, REBALANCE, MOVE, MOVE_TWICE, MOVE_BY_HAND, FAILED_MOVE, DRAIN, HOST_AWAY,
        RESTORE, UPDATE, RENAME_SHARDS, SCALE_SHARDS, STRAY_COPY, COMMON_LOGS, APP_AND_WORKER,
        IMAGE_VOLUME;

        /// Whether the operator may have to act, before all programs run with their rows.
        boolean needsRemedy(boolean labelled) {
            boolean leavesHost = this == DRAIN || this == HOST_AWAY || this == IMAGE_VOLUME;
            return this == MOVE_BY_HAND || (labelled ? leavesHost : this == RENAME_WITHOUT_PRUNE);
        }
    }

    private final VolumeWorld world;
    private final Operator operator;
    private final RandomGenerator random;
    private final int readers;
    /// The present name of the database's service.
    private String db = "db0";
    /// The present name of a database with several replicas.
    private String shards = "shards0";
    private final int replicas;
    private final boolean hasWal;

    VolumeOperations(VolumeWorld world, RandomGenerator random) {
        this.world = world;
        this.operator = world.operator;
        this.random = random;
        this.readers = 1 + random.nextInt(3);
        this.replicas = 2 + random.nextInt(2);
        this.hasWal = random.nextBoolean();
    }

    void deploy() {
        deployDatabase();
        create(shards(replicas));
        create(ledger(1));
    }

    /// Deploys both services in any order, and sometimes fills their volume first.
    private void deployDatabase() {
        if (random.nextInt(3) == 0) {
            fill(world.any(world.cluster.hosts()), VOLUME);
        }
        createBoth();
    }

    private void createBoth() {
        List<Json.Obj> specs = List.of(database(VOLUME, false), web());
        (random.nextBoolean() ? specs : specs.reversed()).forEach(this::create);
    }

    private void fill(SimHost host, String volume) {
        host.engine.volumes().create(volume, "", new TreeMap<>());
        host.wakeAgent();
        world.oracle.write(host, volume);
        world.settle();
    }

    void perform(Kind kind) {
        switch (kind) {
            case BACKUP -> backUp();
            case RENAME -> rename();
            case RENAME_WITHOUT_PRUNE -> renameWithoutPrune();
            case CHANGE_VOLUME -> changeVolume();
            case READ_ONLY -> mountReadOnly();
            case CHANGE_MODE -> changeMode();
            case REDEPLOY -> {
                List.of(db, WEB).forEach(this::remove);
                createBoth();
            }
            case REMOVE_VOLUMES -> removeVolumes();
            case REBALANCE -> operator.ask("POST", "/swarm/rebalance",
                    operator.read("/swarm/rebalance/plan").asObj());
            case MOVE -> move(1);
            case MOVE_TWICE -> move(2);
            case MOVE_BY_HAND -> moveWithRows();
            case FAILED_MOVE -> failToMove();
            case DRAIN -> drain(hostToLeave());
            case HOST_AWAY -> keepAway(hostToLeave());
            case RESTORE -> restore();
            case UPDATE -> force(world.any(List.of(db, WEB, shards)));
            case RENAME_SHARDS -> {
                remove(shards);
                shards = "shards" + random.nextInt(2);
                create(shards(replicas));
            }
            case SCALE_SHARDS -> {
                update(shards(random.nextInt(replicas)));
                world.settle();
                update(shards(replicas));
            }
            case STRAY_COPY -> renameBesideStrayCopy();
            case COMMON_LOGS -> shareLogs();
            case APP_AND_WORKER -> runAppAndWorker();
            case IMAGE_VOLUME -> troubleLedger();
        }
    }

    private void troubleLedger() {
        SimHost host = hostOf(LEDGER);
        if (host == databaseHost()) {
            hostToLeave();
        }
        List<Runnable> troubles = List.of(() -> drain(host), () -> keepAway(host),
                () -> moveLedger(host), () -> force(LEDGER),
                () -> changeLedgerForAWhile(ledger(world.any(List.of(0, 3)))),
                () -> changeLedgerForAWhile(ledger(1)
                        .with("UpdateConfig", Json.obj().with("Order", "start-first"))),
                () -> changeLedgerForAWhile(Users.withContainer(ledger(1), "Mounts",
                        new Json.Arr(List.of(Json.obj().with("Type", "volume")
                                .with("Source", "mistake" + world.cluster.ms())
                                .with("Target", SimVolumes.IMAGE_VOLUME))))));
        world.any(troubles).run();
        world.settle();
    }

    private void moveLedger(SimHost from) {
        SimHost to = world.any(world.cluster.hosts().stream().filter(it -> it != from).toList());
        List<String> volumes = world.oracle.openings().stream()
                .filter(each -> each.service().equals(LEDGER)).map(RowsOracle.Opening::volume)
                .toList();
        new MoveOperation(world, random, LEDGER, from, to).perform(volumes);
        world.settle();
    }

    private void changeLedgerForAWhile(Json.Obj spec) {
        update(spec);
        force(LEDGER);
        world.settle();
        update(ledger(1));
    }

    /// Someone looks for the volume with `docker run` on the wrong host, which creates it there.
    private void renameBesideStrayCopy() {
        SimHost host = otherHost();
        host.engine.volumes().create(VOLUME, "", new TreeMap<>());
        host.wakeAgent();
        world.settle();
        rename();
        world.check("STRAY_COPY", !world.labelled);
        removeVolume(host, VOLUME);
    }

    /// Services with different images share one directory, and the operator can see that.
    private void shareLogs() {
        String volume = "logs" + world.cluster.ms();
        List<String> names = IntStream.range(0, LOGGERS).mapToObj(i -> "logger" + i).toList();
        for (String name : names) {
            create(writer(name, name, "run", volume));
            operator.pass(world.any(List.of(0L, 5_000L)));
        }
        world.settle();
        checkTogether(names);
        Violation.unless(world.sharesWith(names.getFirst()).equals(names.subList(1, LOGGERS)),
                "status does not show who shares " + volume);
        names.forEach(this::remove);
    }

    /// Two programs of one image need the same files, also after a drain or an outage.
    private void runAppAndWorker() {
        String volume = "uploads" + world.cluster.ms();
        List<String> names = List.of("app", "worker");
        create(writer("app", "shop", "run", volume));
        operator.pass(world.any(List.of(0L, 5_000L)));
        create(writer("worker", "shop", "stubborn", volume));
        world.settle();
        checkTogether(names);
        SimHost host = hostOf("app");
        world.oracle.write(host, volume);
        force(world.any(names));
        if (!world.labelled) {
            world.<Consumer<SimHost>>any(List.of(this::drain, this::keepAway)).accept(host);
        }
        world.settle();
        world.settle();
        checkTogether(names);
        names.forEach(this::remove);
    }

    private void checkTogether(List<String> services) {
        Violation.unless(services.stream().map(this::hostOf).distinct().count() == 1,
                services + " are apart: " + world.oracle.openings());
    }

    void checkAllRun() {
        List<String> running = running();
        Violation.unless(running.containsAll(List.of(db, LEDGER))
                && Collections.frequency(running, WEB) == readers
                && Collections.frequency(running, shards) == replicas,
                "a replica is missing: " + running);
    }

    private List<String> running() {
        return world.oracle.openings().stream().map(RowsOracle.Opening::service).toList();
    }

    private void backUp() {
        Json.Obj job = Json.obj().with("ReplicatedJob", Json.obj());
        String name = "dump";
        create(mounting(Users.spec(name, job, "exit 0 20000", "none"), random.nextBoolean(),
                List.of(VOLUME)));
        world.check("BACKUP", false);
        world.settle();
        remove(name);
    }

    private void rename() {
        remove(db);
        createUnderOtherName();
    }

    /// The new service must wait while the old one runs. A label would let it start elsewhere.
    private void renameWithoutPrune() {
        if (world.labelled) {
            return;
        }
        operator.pass(DEPLOYMENT_MS);
        createUnderOtherName();
        world.settle();
        Violation.unless(!running().contains(db), db + " runs beside its predecessor");
    }

    /// Names come back, as when a stack file is reverted.
    private void createUnderOtherName() {
        db = world.any(Stream.of("db0", "db1", "db2").filter(name -> !name.equals(db)).toList());
        create(database(VOLUME, false));
    }

    private void changeVolume() {
        update(database("pg16", false));
        world.check("CHANGE_VOLUME", false);
        if (random.nextBoolean()) {
            remove(db);
            create(database(VOLUME, false));
        } else {
            update(database(VOLUME, false));
        }
    }

    private void mountReadOnly() {
        update(database(VOLUME, true));
        world.check("READ_ONLY", false);
        force(db);
        world.check("READ_ONLY", false);
        update(database(VOLUME, false));
    }

    /// The database is for a while a global service of its host, and the web server one of all.
    private void changeMode() {
        Json.Obj global = Json.obj().with("Global", Json.obj());
        Json.Obj bound = on(databaseHost(), database(VOLUME, false));
        List.of(db, WEB).forEach(this::remove);
        create(bound.with("Mode", global));
        create(web().with("Mode", global));
        world.settle();
        world.oracle.writeRows();
        List.of(db, WEB).forEach(this::remove);
        createBoth();
    }

    /// Starts over under a new name.
    private void removeVolumes() {
        List.of(db, WEB).forEach(this::remove);
        world.settle();
        for (SimHost host : world.cluster.hosts()) {
            List.of(VOLUME, WAL).forEach(volume -> removeVolume(host, volume));
        }
        world.settle();
        db = "db" + world.cluster.ms();
        deployDatabase();
    }

    private void removeVolume(SimHost host, String volume) {
        host.engine.volumes().remove(volume);
        host.wakeAgent();
        world.oracle.onRemoved(host, volume);
    }

    /// The web server reads the volume, and sometimes a worker writes to it and to one of its own.
    /// A second move may find what the first one has left.
    private void move(int times) {
        List<String> volumes = new ArrayList<>(volumesWith(VOLUME));
        List<String> group = new ArrayList<>(List.of(db, WEB));
        if (!world.labelled && random.nextBoolean()) {
            String cron = "cron" + world.cluster.ms();
            create(mounting(writer(cron, "cron", "stubborn", cron), false, List.of(cron, VOLUME)));
            world.followRemedies("a worker beside a stray copy", true);
            world.oracle.write(hostOf(cron), cron);
            volumes.add(cron);
            group.add(cron);
        }
        for (int i = 0; i < times; i++) {
            world.settle();
            world.oracle.writeRows();
            SimHost home = new MoveOperation(world, random, db, databaseHost(), otherHost())
                    .perform(volumes);
            world.settle();
            world.settle();
            Violation.unless(databaseHost() == home, db + " is not at its home");
            checkTogether(group);
        }
        group.stream().skip(2).forEach(this::remove);
    }

    /// The operator stops the database, copies its volume, moves it, and starts it.
    private void moveWithRows() {
        SimHost to = otherHost();
        update(database(VOLUME, false).with("Mode", Users.replicas(0)));
        world.settle();
        volumesWith(VOLUME).forEach(volume -> fill(to, volume));
        operator.ask("POST", movePath(to) + "&copy=0", Json.obj());
        update(database(VOLUME, false));
    }

    /// The move cannot work, because the host is full. Later the host has room.
    private void failToMove() {
        SimHost to = otherHost();
        create(on(to, reserving(Users.spec("ballast", Users.replicas(1), "run", "any"), 8)));
        world.settle();
        operator.send("POST", movePath(to), Json.obj());
        world.settle();
        remove("ballast");
    }

    private String movePath(SimHost to) {
        return "/services/" + db + "/move?slot=1&node=" + to.node.text();
    }

    private void drain(SimHost host) {
        operator.updateNode(host, "Availability", new Json.Str("drain"));
        operator.pass(world.any(List.of(5_000L, 50_000L)));
        operator.updateNode(host, "Availability", new Json.Str("active"));
    }

    private void keepAway(SimHost host) {
        host.kill("power", true);
        operator.pass(world.any(List.of(20_000L, AWAY_MS)));
        host.start();
        operator.pass(AWAY_MS / 2);
    }

    /// The only manager loses its state directory. With several managers, the leader restarts.
    private void restore() {
        SimManager leader = world.cluster.leader().orElseThrow();
        if (world.cluster.membership.managers.size() == 1) {
            leader.host.restore(leader.view());
        } else {
            leader.host.restart();
        }
        operator.pass(AWAY_MS / 2);
        world.followRemedies("RESTORE", false);
    }

    /// The only manager is restored from a backup that is older than the database's move.
    void restoreAfterMove() {
        SimManager leader = world.cluster.leader().orElseThrow();
        View backup = leader.view();
        SimHost home = databaseHost();
        while (databaseHost() == home) {
            move(1);
            world.check("MOVE", false);
        }
        leader.host.restore(backup);
        operator.pass(AWAY_MS / 2);
        world.followRemedies("RESTORE_AFTER_MOVE", true);
    }

    void force(String service) {
        operator.update("/services/" + service, "", spec -> RandomSpecs.with(spec,
                "TaskTemplate.ForceUpdate", Json.Num.of(world.cluster.ms())));
    }

    void remove(String service) {
        world.log("remove " + service);
        operator.ask("DELETE", "/services/" + service, Json.obj());
    }

    private void create(Json.Obj spec) {
        world.log("create " + spec.str("Name"));
        operator.ask("POST", "/services/create", spec);
    }

    private void update(Json.Obj spec) {
        operator.update("/services/" + spec.str("Name"), "", _ -> spec);
    }

    /// Returns the database's host. If that is away, only the label allows an empty volume.
    private SimHost hostToLeave() {
        if (world.labelled) {
            world.oracle.release(volumesWith(VOLUME));
        }
        return databaseHost();
    }

    private SimHost databaseHost() {
        return hostOf(db);
    }

    private SimHost hostOf(String service) {
        return world.oracle.openings().stream().filter(each -> each.service().equals(service))
                .findFirst().orElseThrow(() -> new Violation(service + " does not run")).host();
    }

    private SimHost otherHost() {
        return world.any(
                world.cluster.hosts().stream().filter(host -> host != databaseHost()).toList());
    }

    private Json.Obj database(String volume, boolean readOnly) {
        Json.Obj spec = Users.withContainer(Users.spec(db, Users.replicas(1), "stubborn", "any"),
                "Image", new Json.Str(RowsOracle.DATABASE + ":" + db));
        Json.Obj labels = world.labelled ? Json.obj().with("swarm.data", "local") : Json.obj();
        return mounting(reserving(spec, 1), readOnly, volumesWith(volume)).with("Labels", labels);
    }

    private static Json.Obj writer(String name, String image, String program, String volume) {
        Json.Obj spec = Users.spec(name, Users.replicas(1), program, "any");
        return mounting(Users.withContainer(spec, "Image", new Json.Str(image)), false,
                List.of(volume));
    }

    private List<String> volumesWith(String volume) {
        return hasWal && volume.equals(VOLUME) ? List.of(volume, WAL) : List.of(volume);
    }

    private Json.Obj shards(int count) {
        Json.Obj spec = Users.withContainer(Users.spec(shards, Users.replicas(count), "run", "any"),
                "Image", new Json.Str(RowsOracle.DATABASE + "-shard"));
        return mounting(spec, false, List.of("shard{{.Task.Slot}}"));
    }

    private static Json.Obj ledger(int count) {
        return Users.withContainer(Users.spec(LEDGER, Users.replicas(count), "run", "any"), "Image",
                new Json.Str(SimVolumes.IMAGE_WITH_VOLUME));
    }

    private Json.Obj web() {
        return mounting(Users.spec(WEB, Users.replicas(readers), "run", "any"), true,
                List.of(VOLUME));
    }

    private static Json.Obj mounting(Json.Obj spec, boolean readOnly, List<String> volumes) {
        return Users.withContainer(spec, "Mounts", new Json.Arr(volumes.stream().<Json>map(volume ->
                Json.obj().with("Type", "volume").with("Source", volume).with("ReadOnly", readOnly)
                        .with("Target", "/data" + volumes.indexOf(volume))).toList()));
    }

    /// A host has 8 GiB.
    private static Json.Obj reserving(Json.Obj spec, long gib) {
        return RandomSpecs.with(spec, "TaskTemplate.Resources.Reservations.MemoryBytes",
                Json.Num.of(gib * GIB));
    }

    private static Json.Obj on(SimHost host, Json.Obj spec) {
        return RandomSpecs.with(spec, RandomSpecs.CONSTRAINTS,
                Json.arr(List.of("node.id==" + host.node.text())));
    }
}
