package sim.worlds;

import java.util.List;
import java.util.random.RandomGenerator;
import sim.SimHost;
import sim.SimManager;
import sim.oracles.DataOracle;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.store.View;
import swarm.json.Json;

/// A user of services whose tasks must not be replaced carelessly. The user updates them, scales
/// them to 0 and back, and excludes one of their hosts with a constraint until a rollback.
/// - `db` has a volume for each slot. It stays with that, or a label lets it leave after long.
/// - `cache` moves after a few seconds. One host at a time rejects its tasks.
/// - `files` writes to shared storage.
/// - `slow` has no data, and takes more than a minute to stop.
public final class DataUser {
    private static final long NEXT_US = 12_000_000;
    private static final long POLL_US = 3_000_000;
    private static final long FOREVER = Long.MAX_VALUE;
    private static final String SLOW_GRACE_NS = "70000000000";

    public enum Mount { VOLUME, SHARE, NONE }

    /// A service. `patienceUs` is the part of its wait that the oracle demands, because the clocks
    /// of hosts leap. It `overlaps` if its order is start-first.
    public record Plan(String name, Mount mount, long patienceUs, boolean overlaps) {
        /// Whether only the user can part a slot from its data.
        public boolean isPinned() {
            return mount == Mount.VOLUME && patienceUs == FOREVER;
        }

        long replicas() {
            return mount == Mount.NONE ? 1 : 2;
        }
    }

    private final ClusterWorld world;
    private final Users users;
    private final RandomGenerator random;

    DataUser(ClusterWorld world, Users users, RandomGenerator random) {
        this.world = world;
        this.users = users;
        this.random = random;
    }

    void begin() {
        if (random.nextInt(3) == 0) {
            create("db", Mount.VOLUME, Json.obj().with("swarm.data", "local"), 60_000_000);
        } else {
            create("db", Mount.VOLUME, random.nextBoolean() ? Json.obj() : waiting("forever"),
                    FOREVER);
            moveLater("db");
        }
        create("cache", Mount.VOLUME, waiting("2s"), 0);
        if (random.nextBoolean()) {
            rejectLater();
        }
        switch (random.nextInt(5)) {
            case 0 -> create("slow", Mount.NONE, Json.obj(), 0);
            case 1, 2 -> create("files", Mount.SHARE, waiting("forever"), FOREVER);
            default -> create("files", Mount.SHARE, waiting("1s"), 0);
        }
    }

    private static Json.Obj waiting(String time) {
        return Json.obj().with("swarm.data-wait", time);
    }

    private void create(String name, Mount mount, Json.Obj labels, long patienceUs) {
        boolean slow = mount == Mount.NONE;
        Plan plan = new Plan(name, mount, patienceUs, !slow && random.nextInt(3) == 0);
        Json.Obj spec = Users.onNetwork(Users.spec(name, Users.replicas(plan.replicas()),
                        slow || random.nextBoolean() ? "stubborn" : "run", "any"), !slow)
                .with("Labels", labels)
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
    }

    /// Lets a host of `cache` reject its tasks, now and then another. A repair does not end that.
    /// But an update keeps the healthy task there, until the user has mended the host.
    private void rejectLater() {
        world.time.schedule(random.nextLong(3 * NEXT_US), () -> {
            if (!world.calm) {
                world.hosts().forEach(host -> host.engine.refused.clear());
                hostOf("cache").engine.refused.add("cache");
            } else {
                world.hosts().stream().filter(host -> !host.engine.running("cache.").isEmpty())
                        .forEach(host -> host.engine.refused.clear());
            }
            rejectLater();
        });
    }

    /// Moves the slots whose home was removed. The user has restored a backup on the new host.
    private void moveLater(String service) {
        View view = world.leader().map(SimManager::view).orElseGet(View::empty);
        for (Task task : view.serviceNamed(service).map(found -> view.tasksOf(found.id()))
                .orElse(List.of())) {
            boolean isHomeless = view.slotRecord(SlotRecord.key(task)).flatMap(SlotRecord::home)
                    .filter(home -> view.node(home).isEmpty()).isPresent();
            if (isHomeless && task.wanted() && task.nodeId().isEmpty()) {
                users.ask("POST", "/v1.41/services/" + service + "/move?slot=" + task.slot()
                        + "&node=" + anyHost().node.text() + "&copy=0", "{}", _ -> { });
            }
        }
        world.time.schedule(POLL_US, () -> moveLater(service));
    }

    private void changeLater(Plan plan) {
        world.time.schedule(1_000_000 + random.nextLong(NEXT_US), () -> {
            if (!world.calm || plan.isPinned()) {
                users.ask("GET", "/v1.41/services/" + plan.name(), "", answer -> {
                    if (answer.status() == 200) {
                        change(plan, Users.json(answer));
                    }
                });
            }
            changeLater(plan);
        });
    }

    /// In a calm, the user only rolls back a service whose constraint may exclude its data.
    private void change(Plan plan, Json.Obj service) {
        Json.Obj spec = service.obj("Spec");
        if (spec.obj("TaskTemplate").obj("Placement").find("Constraints").isPresent()) {
            if (world.calm ? plan.isPinned() : random.nextBoolean()) {
                users.ask("POST", Users.target(service) + "&rollback=previous", spec.text(),
                        _ -> { });
            }
        } else if (!world.calm) {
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
