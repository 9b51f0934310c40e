package sim.worlds;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import sim.SimManager;
import sim.oracles.Violation;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.model.UpdateStatus;
import swarm.core.model.Version;
import swarm.core.store.View;
import swarm.json.Json;

/// A user who releases versions of a service, some of which do not run, and expects the swarm to
/// roll those back. The user intervenes only if an update has paused, was complete before its
/// failures could be detected, or went back to a version that was no better.
public final class Releases {
    private static final String NAME = "released";
    private static final long NEXT_US = 8_000_000;
    private static final String FAILING = "exit";
    /// If this many tasks of one slot fail, the update must detect a failure.
    private static final int FAILURES_DETECTED = 3;

    private final ClusterWorld world;
    private final Users users;
    private final RandomGenerator random;
    private long version;
    /// The last spec version whose update must not complete.
    private Version failed = Version.NONE;

    Releases(ClusterWorld world, Users users, RandomGenerator random) {
        this.world = world;
        this.users = users;
        this.random = random;
    }

    void begin() {
        Json.Obj spec = Users.spec(NAME, Users.replicas(3), "run", "any").with("UpdateConfig",
                Users.updateConfig(1 + random.nextInt(3), "rollback", !random.nextBoolean()));
        users.askUntilKnown("POST", "/v1.41/services/create", spec.text(), _ -> releaseLater());
        watch();
    }

    private void watch() {
        world.leader().map(SimManager::view).ifPresent(view ->
                view.serviceNamed(NAME).ifPresent(service -> checkUpdate(service, view)));
        world.time.schedule(100_000, this::watch);
    }

    private void checkUpdate(Service service, View view) {
        var state = service.updateStatus().map(UpdateStatus::state);
        if (state.equals(Optional.of(UpdateStatus.State.UPDATING))) {
            TreeMap<Long, Integer> failures = new TreeMap<>();
            view.tasksOf(service.id()).stream().filter(task -> programHasFailed(task)
                    && task.specVersion().equals(service.specVersion()))
                    .forEach(task -> failures.merge(task.slot(), 1, Integer::sum));
            if (failures.values().stream().anyMatch(n -> n >= FAILURES_DETECTED)) {
                failed = service.specVersion();
            }
        }
        Violation.unless(!state.equals(Optional.of(UpdateStatus.State.COMPLETED))
                || !service.specVersion().equals(failed),
                "the update to version " + failed + " is complete, and its tasks fail");
    }

    /// A container that has died with its host says nothing about its version.
    private static boolean programHasFailed(Task task) {
        return task.status().containerStatus().filter(ended -> ended.exitCode() == 1).isPresent()
                && task.state().failure();
    }

    /// Whether the current version of the service can run.
    public static boolean runs(Service service) {
        return !service.spec().taskTemplate().container().args().contains(FAILING);
    }

    private void releaseLater() {
        world.time.schedule(500_000 + random.nextLong(NEXT_US), () ->
                users.ask("GET", "/v1.41/services/" + NAME, "", answer -> {
                    if (answer.status() == 200) {
                        release(Users.json(answer));
                    }
                    releaseLater();
                }));
    }

    private void release(Json.Obj service) {
        String state = service.obj("UpdateStatus").str("State");
        Json.Obj template = service.obj("Spec").obj("TaskTemplate");
        boolean needed = state.endsWith("paused") || state.endsWith("completed")
                && template.obj("ContainerSpec").text().contains(FAILING);
        if (!needed && world.calm) {
            return;
        }
        version++;
        boolean good = needed || random.nextBoolean();
        Json.Obj spec = Users.withContainer(service.obj("Spec"), "Args",
                Users.words(good ? "run" : FAILING + " 1 " + random.nextInt(1_000)));
        spec = Users.withContainer(spec, "Env", Json.arr(List.of("VERSION=" + version)));
        users.ask("POST", Users.target(service), spec.text(), _ -> { });
    }
}
