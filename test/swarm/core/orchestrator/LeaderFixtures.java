package swarm.core.orchestrator;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.scheduler.Scheduler;

/// Leaders with all control loops, in the order in which a leader runs them.
final class LeaderFixtures {
    private LeaderFixtures() { }

    static LeaderFixture all() {
        return new LeaderFixture(() -> {
            Restarter restarter = new Restarter();
            return List.of(new ConstraintEnforcer(), new ReplicatedLoop(restarter),
                    new GlobalLoop(restarter),
                    new JobLoop(restarter), new Updater(restarter), new Scheduler(),
                    new TaskReaper(), new SlotReaper());
        });
    }

    /// Groups tasks by slot, oldest first.
    static TreeMap<Slot, List<Task>> bySlot(List<Task> tasks) {
        TreeMap<Slot, List<Task>> slots = new TreeMap<>();
        tasks.stream().sorted(Task.BY_AGE).forEach(task ->
                slots.computeIfAbsent(Slot.of(task), _ -> new ArrayList<>()).add(task));
        return slots;
    }

    /// Returns the JSON of a container's task template with an image and a restart policy.
    static String template(String image, String restart) {
        return "'ContainerSpec':{'Image':'" + image + "'},'RestartPolicy':{" + restart + "}";
    }
}
