package sim.worlds;

import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import sim.SimHost;
import sim.SimManager;
import sim.oracles.DataOracle;
import swarm.core.engine.Container;
import swarm.core.model.Service;
import swarm.core.store.View;
import swarm.json.Json;

/// A user of services whose tasks must not be replaced carelessly. The user updates them, scales
/// them to 0 and back, and sends them away from their data with a constraint until a rollback.
/// - `db` has a volume for each slot, and waits long for a lost node.
/// - `cache` moves after a few seconds. One host at a time rejects its tasks.
/// - `rows` moves as soon, but its program exits on an empty volume.
/// - `files` writes to shared storage.
/// - `slow` has no data, and takes more than a minute to stop.
public final class DataUser {
    private static final long NEXT_US = 12_000_000;
    private static final long POLL_US = 1_000_000;
    /// How long a program runs that does not find its data, at least.
    private static final long EMPTY_US = 2_000_000;
    /// A late rollback comes after the tasks have had the time to prove themselves elsewhere.
    private static final long LATE_ROLLBACK_US = 40_000_000;
    private static final String SLOW_GRACE_NS = "70000000000";

    public enum Mount { VOLUME, SHARE, NONE }

    /// A service. `patienceUs` is the part of its wait that the oracle demands, because the clocks
    /// of hosts leap. It `overlaps` if its order is start-first.
    public record Plan(String name, Mount mount, long patienceUs, boolean overlaps) {
        public boolean needsData() {
            return name.equals("rows");
        }

        long replicas() {
            return mount == Mount.NONE ? 1 : 2;
        }
    }

    private final ClusterWorld world;
    private final Users users;
    private final RandomGenerator random;
    /// Since when each container runs on an empty volume, by host and id, in virtual µs.
    private final TreeMap<String, Long> empty = new TreeMap<>();
    /// The earliest time of the rollback of each service that has a constraint, in virtual µs.
    private final TreeMap<String, Long> rollbacks = new TreeMap<>();

    DataUser(ClusterWorld world, Users users, RandomGenerator random) {
        this.world = world;
        this.users = users;
        this.random = random;
    }

    /// Creates three of the services, to keep a seed short.
    void begin() {
        if (random.nextBoolean()) {
            create("db", Mount.VOLUME, "", 60_000_000);
        } else {
            create("db", Mount.VOLUME, "forever", Long.MAX_VALUE);
        }
        if (random.nextBoolean()) {
            create("cache", Mount.VOLUME, "2s", 0);
            rejectLater();
        } else {
            exitWithoutData(create("rows", Mount.VOLUME, "1s", 0));
        }
        switch (random.nextInt(5)) {
            case 0 -> create("slow", Mount.NONE, "", 0);
            case 1, 2 -> create("files", Mount.SHARE, "forever", Long.MAX_VALUE);
            default -> create("files", Mount.SHARE, "1s", 0);
        }
    }

    private DataOracle create(String name, Mount mount, String wait, long patienceUs) {
        boolean slow = mount == Mount.NONE;
        Plan plan = new Plan(name, mount, patienceUs, !slow && random.nextInt(3) == 0);
        Json.Obj spec = Users.onNetwork(Users.spec(name, Users.replicas(plan.replicas()),
                        slow || random.nextBoolean() ? "stubborn" : "run", "any"), !slow)
                .with("Labels", wait.isEmpty() ? Json.obj()
                        : Json.obj().with("swarm.data-wait", wait))
                .with("UpdateConfig", Users.updateConfig(1, "continue", plan.overlaps()))
                .with("RollbackConfig", Users.updateConfig(1, "continue", plan.overlaps()));
        Json.Obj volume = Json.obj().with("Type", "volume").with("Target", "/data")
                .with("Source", name + "{{.Task.Slot}}").with("VolumeOptions", Json.obj()
                        .with("DriverConfig", Json.obj().with("Options",
                                Json.obj().with("type", mount == Mount.SHARE ? "nfs" : "ext4"))));
        users.askUntilKnown("POST", "/v1.41/services/create", (slow
                ? Users.withContainer(spec, "StopGracePeriod", new Json.Num(SLOW_GRACE_NS))
                : Users.withContainer(spec, "Mounts", new Json.Arr(List.of(volume)))).text(),
                _ -> changeLater(plan));
        world.dataOracles.add(new DataOracle(world, plan));
        return world.dataOracles.getLast();
    }

    /// Lets a host of `cache` reject its tasks, now and then another. A repair does not end that.
    /// But an update keeps the healthy task there, and a rollback insists on the data there, until
    /// the user has mended the host. The user learns of that host only from a task's error.
    private void rejectLater() {
        world.time.schedule(random.nextLong(3 * NEXT_US), () -> {
            if (!world.calm) {
                world.hosts().forEach(host -> host.engine.refused.clear());
                hostOf("cache").engine.refused.add("cache");
            } else {
                world.hosts().stream().filter(this::blocksCache)
                        .forEach(host -> host.engine.refused.clear());
            }
            rejectLater();
        });
    }

    private boolean blocksCache(SimHost host) {
        View view = world.leader().map(SimManager::view).orElseGet(View::empty);
        boolean rollsBack = view.serviceNamed("cache").filter(Service::rollingBack).isPresent();
        boolean isHome = view.slotRecordsOn(host.node).stream()
                .anyMatch(slot -> slot.serviceName().equals("cache"));
        boolean isReported = view.tasksOn(host.node).stream().anyMatch(task ->
                task.serviceName().equals("cache") && !task.status().err().isEmpty());
        return rollsBack && isHome && isReported || !host.engine.running("cache.").isEmpty();
    }

    /// Ends the containers of `rows` that have run on an empty volume for a moment.
    private void exitWithoutData(DataOracle oracle) {
        long nowUs = world.time.nowUs();
        for (SimHost host : world.hosts()) {
            for (Container container : host.engine.containers()) {
                String[] name = container.name().split("\\.");
                if (container.alive() && name[0].equals("rows")
                        && !oracle.findsData(Long.parseLong(name[1]), host.node)
                        && nowUs - empty.computeIfAbsent(host.number + container.id(), _ -> nowUs)
                                >= EMPTY_US) {
                    host.engine.kill(container.name());
                    host.wakeAgent();
                }
            }
        }
        world.time.schedule(POLL_US, () -> exitWithoutData(oracle));
    }

    private void changeLater(Plan plan) {
        world.time.schedule(1_000_000 + random.nextLong(NEXT_US), () -> {
            if (!world.calm || plan.needsData()) {
                users.ask("GET", "/v1.41/services/" + plan.name(), "", answer -> {
                    if (answer.status() == 200) {
                        change(plan, Users.json(answer));
                    }
                });
            }
            changeLater(plan);
        });
    }

    /// In a calm, the user only rolls back a service that cannot run under its constraint.
    private void change(Plan plan, Json.Obj service) {
        Json.Obj spec = service.obj("Spec");
        if (spec.obj("TaskTemplate").obj("Placement").find("Constraints").isPresent()) {
            long dueUs = rollbacks.computeIfAbsent(plan.name(), _ -> world.time.nowUs()
                    + (plan.needsData() || random.nextBoolean() ? 0 : LATE_ROLLBACK_US));
            if (world.calm ? plan.needsData()
                    : world.time.nowUs() >= dueUs && random.nextBoolean()) {
                users.ask("POST", Users.target(service) + "&rollback=previous", spec.text(),
                        _ -> { });
            }
        } else if (!world.calm) {
            rollbacks.remove(plan.name());
            users.ask("POST", Users.target(service), changed(plan, spec).text(), _ -> { });
        }
    }

    private Json.Obj changed(Plan plan, Json.Obj spec) {
        boolean none = spec.obj("Mode").obj("Replicated").num("Replicas") == 0;
        if (none || plan.mount() != Mount.NONE && random.nextInt(4) == 0) {
            return spec.with("Mode", Users.replicas(none ? plan.replicas() : 0));
        }
        Json.Obj template = spec.obj("TaskTemplate");
        Json.Obj forced = template.with("ForceUpdate", template.num("ForceUpdate") + 1);
        return spec.with("TaskTemplate", plan.mount() != Mount.VOLUME || random.nextBoolean()
                ? forced : forced.with("Placement", Json.obj().with("Constraints",
                        Json.arr(List.of("node.id!=" + hostOf(plan.name()).node.text())))));
    }

    /// Returns a host on which the service runs, or any.
    private SimHost hostOf(String service) {
        return world.hosts().stream().filter(host -> !host.engine.running(service + ".").isEmpty())
                .findFirst().orElseGet(this::anyHost);
    }

    private SimHost anyHost() {
        return world.hosts().get(random.nextInt(world.hosts().size()));
    }
}
