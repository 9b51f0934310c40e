package swarm.core.agent;

import swarm.core.engine.EngineCall;
import swarm.core.model.TaskState;
import swarm.runtime.Invariant;

/// The calls that a task may make in each state, checked before a call leaves the agent. They
/// follow from the machine's own decisions, whatever managers and engine send. A violation is a
/// bug, and the node stops before it starts, stops or removes the wrong container.
final class TaskInvariants {
    private TaskInvariants() { }

    static void checkCall(TaskMachine machine, EngineCall call) {
        TaskState state = machine.status().state();
        boolean wanted = !machine.forgotten() && !machine.task().shouldStop();
        switch (call) {
            case EngineCall.EnsureImage _, EngineCall.FetchVolumes _, EngineCall.Create _ ->
                check(machine, wanted && state == TaskState.PREPARING,
                        "only a wanted task is prepared");
            case EngineCall.Start _ -> {
                check(machine, wanted && state == TaskState.STARTING, "only a wanted task starts");
                check(machine, !machine.awaitsManager(), "after a boot, a start needs a manager");
            }
            case EngineCall.Stop _ -> check(machine, machine.ending(), "only an ending task stops");
            case EngineCall.Remove _ -> check(machine,
                    machine.forgotten() || state == TaskState.PREPARING,
                    "an assigned task keeps its container until its next run");
            case EngineCall.Inspect _, EngineCall.Describe _, EngineCall.ListContainers _,
                    EngineCall.FindEnded _, EngineCall.ListVolumes _ -> { }
        }
    }

    private static void check(TaskMachine machine, boolean holds, String claim) {
        Invariant.check(holds, "{}: task {}, run {}, state {}, desired {}, forgotten {}", claim,
                machine.id(), machine.status().run(), machine.status().state(),
                machine.task().desiredState(), machine.forgotten());
    }
}
