package sim;

import java.util.List;
import java.util.random.RandomGenerator;
import swarm.json.Json;

/// A user of two services with a volume for each slot, who updates them and scales them to 0 and
/// back. One waits long for a lost node, and the other moves after a few seconds.
final class DataUser {
    private static final long NEXT_US = 12_000_000;

    private final ClusterWorld world;
    private final Users users;
    private final RandomGenerator random;

    DataUser(ClusterWorld world, Users users, RandomGenerator random) {
        this.world = world;
        this.users = users;
        this.random = random;
    }

    void begin() {
        if (random.nextBoolean()) {
            create("db", Json.obj(), 60_000_000);
        } else {
            create("db", Json.obj().with("swarm.data-wait", "forever"), Long.MAX_VALUE);
        }
        create("cache", Json.obj().with("swarm.data-wait", "2s"), 0);
    }

    /// `patienceUs` is the part of the wait that the oracle demands: the clocks of hosts leap.
    private void create(String name, Json.Obj labels, long patienceUs) {
        boolean overlaps = random.nextInt(3) == 0;
        Json.Obj spec = Users.spec(name, Users.replicas(2),
                random.nextBoolean() ? "run" : "stubborn", "any").with("Labels", labels);
        Json.Obj volume = Json.obj().with("Type", "volume").with("Target", "/data")
                .with("Source", name + "{{.Task.Slot}}");
        users.askUntilKnown("POST", "/v1.41/services/create",
                Users.withContainer(spec, "Mounts", new Json.Arr(List.of(volume)))
                        .with("UpdateConfig", Users.updateConfig(1, "continue", overlaps)).text(),
                _ -> changeLater(name));
        world.dataOracles.add(new DataOracle(world, name, patienceUs, overlaps));
    }

    private void changeLater(String name) {
        world.time.schedule(1_000_000 + random.nextLong(NEXT_US), () -> {
            if (!world.calm) {
                users.ask("GET", "/v1.41/services/" + name, "", answer -> {
                    if (answer.status() == 200) {
                        change(Users.json(answer));
                    }
                });
            }
            changeLater(name);
        });
    }

    private void change(Json.Obj service) {
        Json.Obj spec = service.obj("Spec");
        Json.Obj template = spec.obj("TaskTemplate");
        boolean none = spec.obj("Mode").obj("Replicated").num("Replicas") == 0;
        Json.Obj changed = none || random.nextInt(3) == 0
                ? spec.with("Mode", Users.replicas(none ? 2 : 0))
                : spec.with("TaskTemplate",
                        template.with("ForceUpdate", template.num("ForceUpdate") + 1));
        users.ask("POST", Users.target(service), changed.text(), _ -> { });
    }
}
