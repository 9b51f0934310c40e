package sim.oracles;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import sim.SimHost;
import sim.worlds.ClusterWorld;
import sim.worlds.DataUser;
import swarm.core.engine.EngineCall;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskNetwork;
import swarm.core.store.View;

/// Checks the addresses of a service with data:
/// - No two of its containers run with one address, on whatever hosts.
/// - With a volume and stop-first, a task that starts at its slot's home has the addresses of the
///   last one that has run there.
final class AddressOracle {
    private final ClusterWorld world;
    private final DataUser.Plan plan;
    /// By slot, the last task that has run at the present home.
    private final TreeMap<Long, Task> atHome = new TreeMap<>();

    AddressOracle(ClusterWorld world, DataUser.Plan plan) {
        this.world = world;
        this.plan = plan;
    }

    void check(List<Task> tasks, View view) {
        checkContainers();
        if (plan.mount() == DataUser.Mount.VOLUME && !plan.overlaps()) {
            atHome.values().removeIf(task -> !isAtHome(task, view));
            tasks.stream().filter(task -> task.mayStart() && isAtHome(task, view))
                    .forEach(this::checkKept);
        }
    }

    private void checkContainers() {
        TreeMap<String, String> users = new TreeMap<>();
        for (SimHost host : world.hosts()) {
            for (String name : host.engine.running(plan.name() + ".")) {
                for (EngineCall.Endpoint endpoint
                        : host.engine.byNameOrId(name).orElseThrow().request.networks()) {
                    String other = users.put(endpoint.address(), name);
                    Violation.unless(other == null,
                            () -> other + " and " + name + " run at " + endpoint.address());
                }
            }
        }
    }

    private void checkKept(Task task) {
        Task last = atHome.getOrDefault(task.slot(), task);
        Violation.unless(addresses(last).equals(addresses(task)), () -> task.containerName()
                + " has " + addresses(task) + " at its home, after " + addresses(last));
        if (task.serves()) {
            atHome.put(task.slot(), task);
        }
    }

    private static boolean isAtHome(Task task, View view) {
        Optional<SlotRecord> record = view.slotRecord(SlotRecord.key(task));
        return record.flatMap(SlotRecord::home).equals(task.nodeId());
    }

    private static List<String> addresses(Task task) {
        return task.networks().stream().map(TaskNetwork::address).toList();
    }
}
