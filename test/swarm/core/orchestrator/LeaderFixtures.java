package swarm.core.orchestrator;

import java.util.List;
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
                    new TaskReaper());
        });
    }

    /// Returns the JSON of a container's task template with an image and a restart policy.
    static String template(String image, String restart) {
        return "'ContainerSpec':{'Image':'" + image + "'},'RestartPolicy':{" + restart + "}";
    }
}
