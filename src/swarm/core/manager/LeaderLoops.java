package swarm.core.manager;

import java.util.List;
import swarm.core.dispatcher.RootRotation;
import swarm.core.orchestrator.ConstraintEnforcer;
import swarm.core.orchestrator.DependencyReaper;
import swarm.core.orchestrator.GlobalLoop;
import swarm.core.orchestrator.JobLoop;
import swarm.core.orchestrator.Rebalancer;
import swarm.core.orchestrator.ReplicatedLoop;
import swarm.core.orchestrator.RestartRate;
import swarm.core.orchestrator.SlotReaper;
import swarm.core.orchestrator.TaskReaper;
import swarm.core.orchestrator.Updater;
import swarm.core.scheduler.DrainMoves;
import swarm.core.scheduler.Scheduler;
import swarm.core.store.ControlLoop;
import swarm.core.volumes.HomeLoop;
import swarm.core.volumes.VolumeLoop;

/// The control loops that decide about services, slots and tasks.
public final class LeaderLoops {
    private LeaderLoops() { }

    /// Returns new loops in the order in which they are asked: first those that decide what should
    /// run, then the scheduler, and clean-up last.
    public static List<ControlLoop> inOrder(VolumeLoop volumes) {
        RestartRate rate = new RestartRate();
        return List.of(volumes, new HomeLoop(), new DrainMoves(), new ConstraintEnforcer(),
                new ReplicatedLoop(rate), new GlobalLoop(rate), new JobLoop(rate),
                new Updater(), new Rebalancer(), new Scheduler(),
                new TaskReaper(), new SlotReaper(), new DependencyReaper(), new RootRotation());
    }
}
