package swarm.core.orchestrator;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.api.ApiRouter;
import swarm.core.api.DryRun;
import swarm.core.api.Route;
import swarm.core.api.WriteOperation;
import swarm.core.api.WriteResult;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.scheduler.Scheduler;
import swarm.core.store.Change;

/// Leaders with all control loops, in the order in which a leader runs them.
final class LeaderFixtures {
    private LeaderFixtures() { }

    static LeaderFixture all() {
        return new LeaderFixture(() -> {
            Restarter restarter = new Restarter();
            return List.of(new ConstraintEnforcer(), new ReplicatedLoop(restarter),
                    new GlobalLoop(restarter),
                    new JobLoop(restarter), new Updater(restarter), new Rebalancer(),
                    new Scheduler(), new TaskReaper(), new SlotReaper(), new DependencyReaper());
        });
    }

    /// Answers a request of a client. The body has single quotes.
    static ApiResponse ask(LeaderFixture leader, String method, String target, String body) {
        byte[] bytes = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        if (!(ApiRouter.route(ApiRequest.of(method, target, new TreeMap<>()).with(bytes))
                instanceof Route.Write(WriteOperation operation))) {
            return new DryRun(leader.view, leader.moment().random()).answer(method, target, bytes);
        }
        return switch (operation.decide(leader.view, leader.moment())) {
            case WriteResult.Refuse(ApiResponse answer) -> answer;
            case WriteResult.Propose(List<Change> changes, ApiResponse answer) -> {
                leader.write(changes.toArray(Change[]::new));
                yield answer;
            }
        };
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
