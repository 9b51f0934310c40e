package swarm.core.engine;

/// An event of one of the swarm's containers, or a sign that events may have been missed. An event
/// is only a reason to inspect the container; it has no state.
public sealed interface EngineEvent {
    /// The container was started, stopped, removed, paused or changed its health.
    record ContainerChanged(String containerId, String containerName) implements EngineEvent { }

    /// A user's container with this [Container#attachment] was removed.
    record AttachedRemoved(String id) implements EngineEvent { }

    /// A user's container was started, stopped or renamed.
    record AttachedChanged() implements EngineEvent { }

    /// A named volume was created or removed.
    record VolumesChanged() implements EngineEvent { }

    /// The engine is connected again. Events may have been missed.
    record Resync() implements EngineEvent { }

    /// The connection to the engine was lost, and why.
    record Disconnected(String message) implements EngineEvent { }
}
