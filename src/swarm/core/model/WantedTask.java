package swarm.core.model;

// COMPAT(0.16.0): remove, with `Register.tasks`
/// A task that an agent of version 0.14.0 names when it registers. Nothing reads it.
public record WantedTask(String slot, TaskId id, boolean mayStart) { }
