package swarm.core.orchestrator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.api.ApiResponse;
import swarm.core.api.MemoryApi;
import swarm.core.api.QuorumStatus;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.scheduler.Scheduler;
import swarm.core.slots.NewTask;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.View;
import swarm.core.volumes.HomeLoop;

/// Leaders with all control loops, in the order in which a leader runs them.
public final class LeaderFixtures {
    private LeaderFixtures() { }

    public static LeaderFixture all() {
        return new LeaderFixture(() -> {
            RestartRate rate = new RestartRate();
            return List.of(new HomeLoop(), new ConstraintEnforcer(), new ReplicatedLoop(rate),
                    new GlobalLoop(rate),
                    new JobLoop(rate), new Updater(), new Rebalancer(),
                    new Scheduler(), new TaskReaper(), new SlotReaper(), new DependencyReaper());
        });
    }

    /// Answers a request of a client. The body has single quotes.
    public static ApiResponse ask(LeaderFixture leader, String method, String target, String body) {
        QuorumStatus quorum = new QuorumStatus(new NodeId(""), Optional.empty(), new TreeMap<>(),
                "", leader.wallClock());
        return new MemoryApi(leader.view, quorum, leader.moment(), leader::write)
                .ask(MemoryApi.route(method, target, "", body.replace('\'', '"')));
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

    /// Creates a task without the planner, as an earlier release may have left it.
    static Change.Create task(Slot slot, Service service, TaskState desired, View view,
            Moment moment) {
        return new Change.Create(
                NewTask.like(NewTask.sample(slot, service, view), moment).withDesired(desired));
    }
}
