package sim.worlds;

import java.util.List;
import java.util.random.RandomGenerator;
import sim.oracles.Workload;
import swarm.json.Json;

/// Operations that fail before they start a container. Only one of a seed's two
/// [MaintenanceWorld]s performs them, and its oracle is not told. So the comparison of the worlds
/// shows if a failed operation changes a later decision.
final class FailedOperations {
    /// Each operation has ended after this time.
    private static final long DURATION_MS = 12_000;
    private static final long FAILING_MS = 7_000;
    /// The one intended effect: new tasks avoid a node that has rejected their spec for this time.
    private static final long AVOIDED_MS = 300_000;

    private final MaintenanceWorld world;
    private final Operator operator;
    private final RandomGenerator random;

    FailedOperations(MaintenanceWorld world, RandomGenerator random) {
        this.world = world;
        this.operator = world.operator;
        this.random = random;
    }

    /// Draws an operation, and lets its time pass. The operation happens only if it is `performed`.
    void play(boolean performed) {
        long endMs = world.cluster.ms() + DURATION_MS;
        List<Workload> services = world.oracle.services.stream().filter(this::suits).toList();
        Json.Obj plan = world.rebalancePlan();
        Runnable operation = () -> { };
        if (!plan.arr("Moves").isEmpty() && random.nextInt(3) == 0) {
            operation = () -> rebalance(plan);
            endMs += AVOIDED_MS;
        } else if (!services.isEmpty()) {
            Workload service = services.get(random.nextInt(services.size()));
            String action = List.of("pause", "rollback", "continue").get(random.nextInt(3));
            operation = () -> update(service, action);
        }
        if (performed) {
            operation.run();
        }
        world.pass(endMs - world.cluster.ms());
    }

    /// Any update runs a job again, resumes a paused update, and ends the avoidance of a node.
    private boolean suits(Workload service) {
        return !service.removed && !service.job() && !service.onePerHost() && !service.paused
                && !service.wasRejected;
    }

    private void rebalance(Json.Obj plan) {
        world.log("a rebalance fails, with " + plan.arr("Moves").size() + " moves");
        List<String> names = world.oracle.services.stream().map(Workload::name).toList();
        world.cluster.hosts().forEach(host -> host.engine.refused.addAll(names));
        operator.ask("POST", "/swarm/rebalance", plan);
        world.pass(FAILING_MS);
        world.cluster.hosts().forEach(host -> host.engine.refused.clear());
    }

    private void update(Workload service, String action) {
        world.log("an update of " + service.name() + " fails, with the action " + action);
        operator.update(service.path(), "", _ -> RandomSpecs.withoutImage(service.spec, action));
        world.pass(FAILING_MS);
        world.rollBack(service);
    }
}
