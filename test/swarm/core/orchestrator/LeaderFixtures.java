package swarm.core.orchestrator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import swarm.core.api.ApiResponse;
import swarm.core.api.MemoryApi;
import swarm.core.api.QuorumStatus;
import swarm.core.manager.LeaderLoops;
import swarm.core.migration.Migration;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.slots.NewTask;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.View;
import swarm.core.volumes.VolumeLoop;

/// Leaders with all control loops, in the order in which a leader runs them.
public final class LeaderFixtures {
    private LeaderFixtures() { }

    public static LeaderFixture all() {
        return all(VolumeLoop::new);
    }

    public static LeaderFixture all(Supplier<VolumeLoop> volumes) {
        return new LeaderFixture(() -> Stream.concat(Stream.of(new Migration()),
                LeaderLoops.inOrder(volumes.get()).stream()).toList());
    }

    /// Answers a request of a client. The body has single quotes.
    public static ApiResponse ask(LeaderFixture leader, String method, String target, String body) {
        QuorumStatus quorum = new QuorumStatus(new NodeId(""), Optional.empty(), new TreeMap<>(),
                Optional.empty(), leader.wallClock());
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
