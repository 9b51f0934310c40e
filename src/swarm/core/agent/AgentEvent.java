package swarm.core.agent;

import swarm.core.model.TaskId;
import swarm.core.model.TaskStatus;

/// Events for the agent's log. They request nothing.
public sealed interface AgentEvent {
    /// A task has a new status. `slot` is its name, such as `web.1`.
    record TaskMoved(String slot, TaskId task, TaskStatus status) implements AgentEvent { }

    /// A manager granted a session.
    record SessionGranted(String session) implements AgentEvent { }

    /// A manager refused a session or ended it.
    record SessionRefused(String reason, boolean again) implements AgentEvent { }

    /// No manager answers. From now on the agent restarts tasks by itself.
    record ManagersLost(long silentMs) implements AgentEvent { }

    /// A manager answers again.
    record ManagersBack() implements AgentEvent { }

    /// The managers have stored the daemon's stop and the tasks' statuses, or none answers.
    record ReadyToStop() implements AgentEvent { }

    /// The engine cannot be reached, and why.
    record EngineLost(String why) implements AgentEvent { }

    /// The engine answers.
    record EngineFound(String version) implements AgentEvent { }

    /// A container of this node without an assigned task is being removed.
    record UnassignedContainerFound(String containerName) implements AgentEvent { }

    /// The numbers of the manager's messages have a gap. All assignments are requested again.
    record AssignmentsMissed(long number, long expected) implements AgentEvent { }
}
