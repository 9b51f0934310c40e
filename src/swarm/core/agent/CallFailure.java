package swarm.core.agent;

import swarm.core.engine.EngineAnswer.Cause;
import swarm.core.engine.EngineCall;

/// What the failure of an engine call means for its task.
enum CallFailure {
    /// The call may or may not have had its effect. It is repeated after an inspection.
    RETRY,
    /// The container no longer exists.
    CONTAINER_GONE,
    /// An image or a network was removed, and is prepared again.
    REPAIR,
    /// The task cannot be prepared.
    REJECT,
    /// The engine has refused to start the container.
    START_FAILED;

    /// `mayRepair` is false if the task is to end, or was prepared again too often.
    static CallFailure of(EngineCall made, Cause cause, boolean mayRepair) {
        boolean absent = cause == Cause.NOT_FOUND;
        boolean unknown = cause == Cause.UNAVAILABLE;
        return switch (made) {
            case EngineCall.Inspect _, EngineCall.Stop _, EngineCall.Remove _ ->
                absent ? CONTAINER_GONE : RETRY;
            case EngineCall.EnsureImage _, EngineCall.FetchVolumes _ -> unknown ? RETRY : REJECT;
            case EngineCall.Create _, EngineCall.Start _ when absent && mayRepair -> REPAIR;
            case EngineCall.Create _ -> unknown || cause == Cause.CONFLICT ? RETRY : REJECT;
            case EngineCall.Start _ -> unknown ? RETRY : START_FAILED;
            case EngineCall.Describe _, EngineCall.ListContainers _, EngineCall.FindEnded _,
                    EngineCall.ListVolumes _ -> RETRY;
        };
    }
}
